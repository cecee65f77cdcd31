jest.useFakeTimers();
const { start } = require('stillpoint');

test('leaves its server running', async () => {
  const server = await start({ seed: 'streams.yaml', triggers: [{ table: 'Orders', handler() {} }] });
  await server.reset();
}, 180_000);
