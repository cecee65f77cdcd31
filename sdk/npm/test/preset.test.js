const { DynamoDB } = require('@aws-sdk/client-dynamodb');

test('gets an empty table from @shelf/jest-dynamodb', async () => {
  const client = new DynamoDB({
    endpoint: `http://localhost:${process.env.PORT}`,
    region: 'anywhere',
    credentials: { accessKeyId: 'a', secretAccessKey: 'b' },
  });
  const Item = { id: { S: 'new' } };
  await client.putItem({ TableName: 'Notes', Item, ConditionExpression: 'attribute_not_exists(id)' });
  expect((await client.scan({ TableName: 'Notes' })).Items).toEqual([Item]);
}, 60_000);
