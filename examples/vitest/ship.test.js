import { DynamoDBClient } from '@aws-sdk/client-dynamodb';
import { start } from 'stillpoint';
import { afterAll, beforeEach, expect, test } from 'vitest';
import { ship } from './ship.js';

const server = await start({ seed: ['template.yaml', 'items.json'] });
const client = new DynamoDBClient(server.clientConfig);

beforeEach(() => server.reset());
afterAll(() => server.stop());

test('ships a paid order', async () => {
  expect(await ship(client, 'orders-dev', '1001')).toEqual({ id: '1001', progress: 'shipped' });
});

test('ships an order only once', async () => {
  await ship(client, 'orders-dev', '1001');
  await expect(ship(client, 'orders-dev', '1001')).rejects.toThrow('conditional request failed');
});
