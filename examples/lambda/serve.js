// Passes each request's body to the emulator as an event, as Lambda's Invoke API does.
// The emulator's own --watch would wrap it in an event of API Gateway.
const { createServer } = require('node:http');
const { json } = require('node:stream/consumers');
const emulator = require('lambda-local');

const server = createServer(async (request, response) => {
  try {
    const invocation = { event: await json(request), lambdaPath: `${__dirname}/handler.js`, verboseLevel: -1 };
    response.end(JSON.stringify(await emulator.execute(invocation)));
  } catch (error) {
    console.error(error);
    response.writeHead(200, { 'X-Amz-Function-Error': 'Unhandled' }).end(JSON.stringify(error));
  }
});
server.listen(process.env.PORT ?? 9000, '127.0.0.1', () => console.log(`Listening on port ${server.address().port}`));
