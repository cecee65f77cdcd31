jest.useFakeTimers();
const { start } = require('stillpoint');

test('leaves its server running', async () => {
  const server = await start();
  await server.reset();
}, 180_000);
