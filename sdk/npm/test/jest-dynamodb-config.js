const table = require('./seed/Notes.table.json');

module.exports = {
  port: Number(process.env.PORT),
  tables: ['Notes', 'Drafts', 'Archive'].map((TableName) => ({ TableName, ...table })),
};
