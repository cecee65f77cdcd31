import { DynamoDB } from '@aws-sdk/client-dynamodb';
import assert from 'node:assert/strict';
import { subscribe } from 'node:diagnostics_channel';
import { after, before, beforeEach, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { start } from 'stillpoint';

const seed = 'streams.yaml';
const idsOf = (event) => event.Records.map((record) => record.dynamodb.Keys.id.S);

async function until(condition) {
  const signal = AbortSignal.timeout(60_000);
  while (!(await condition())) {
    await setTimeout(20, undefined, { signal });
  }
}

/** The latest request that an HTTP server of this process has received. */
let received;
subscribe('http.server.request.start', ({ request, server }) => {
  received = { server, address: server.address(), path: request.url, authorization: request.headers.authorization };
});

describe('functions as triggers', () => {
  const output = [];
  let server, client, seen, onOrder;
  const put = (id, TableName = 'Orders') => client.putItem({ TableName, Item: { id: { S: id } } });
  const failures = async () => (await client.scan({ TableName: 'Failures' })).Items;

  function record(event) {
    seen.push(...idsOf(event));
    return onOrder(event);
  }

  function refuse() {
    throw new RangeError('too large');
  }

  before(async () => {
    const filters = [{ dynamodb: { Keys: { id: { S: [{ prefix: "it's $bad" }] } } } }];
    const triggers = [
      { table: 'Orders', handler: record },
      { table: 'Orders', handler: refuse, filters, batchSize: 1, deadLetterTable: 'Failures', retries: 0 },
    ];
    server = await start({ seed, triggers, log: (line) => output.push(line) });
    client = new DynamoDB(server.clientConfig);
  });

  beforeEach(async () => {
    await server.reset();
    seen = [];
    onOrder = () => {};
  });

  after(() => server.stop());

  test('get a record again after a rejection, or if they name it as failed', async () => {
    const answers = [
      () => Promise.reject('no Error'),
      (event) => ({ batchItemFailures: [{ itemIdentifier: event.Records[0].dynamodb.SequenceNumber }] }),
    ];
    onOrder = (event) => answers.shift()?.(event);
    await put('a');
    await until(() => seen.length === 3);
    await put('b');
    await until(() => seen.includes('b'));
    assert.deepEqual(seen, ['a', 'a', 'a', 'b']);
    assert.match(output.join('\n'), /no Error/);
  });

  test('have filters and dead letters', async () => {
    await put('good');
    await put("it's $bad");
    await until(async () => (await failures()).length > 0);
    const [{ errorType, errorMessage, event }] = await failures();
    assert.deepEqual([errorType.S, errorMessage.S, idsOf(JSON.parse(event.S))], ['RangeError', 'too large', ["it's $bad"]]);
  });

  test('end before a reset, which drops their backlog', async () => {
    let finish, written, writtenBeforeReset;
    subscribe('http.client.request.start', ({ request }) => {
      if (request.getHeader('X-Amz-Target') === 'Stillpoint.Reset') {
        writtenBeforeReset = written;
      }
    });
    onOrder = async () => {
      await new Promise((resolve) => (finish = resolve));
      written = await put('late', 'Failures');
    };
    await put('running');
    await until(() => finish);
    await put('backlog');
    const reset = server.reset();
    onOrder = () => {};
    finish();
    await reset;
    assert.ok(writtenBeforeReset);
    assert.deepEqual(await failures(), []);
    await put('next');
    await until(() => seen.includes('next'));
    assert.deepEqual(seen, ['running', 'next']);
  });

  test('can be called only from this machine, with the secret', async () => {
    await put('a');
    await until(() => seen.length > 0);
    const { address, path, authorization } = received;
    assert.equal(address.address, '127.0.0.1');
    const body = JSON.stringify({ Records: [{ dynamodb: { Keys: { id: { S: 'forged' } } } }] });
    for (const headers of [{}, { authorization: authorization.replace(/.$/, '!') }]) {
      assert.equal((await fetch(`http://127.0.0.1:${address.port}${path}`, { method: 'POST', headers, body })).status, 403);
    }
    assert.deepEqual(seen, ['a']);
    assert.ok(!output.join('\n').includes(authorization.replace('Bearer ', '')));
  });

  test('leave nothing open after a stop, even if one hangs', async () => {
    onOrder = () => new Promise(() => {});
    await put('a');
    await until(() => seen.length > 0);
    await server.stop();
    assert.equal(received.server.listening, false);
    assert.equal(await new Promise((resolve) => received.server.getConnections((_, count) => resolve(count))), 0);
  });
});

test('a trigger on a table without a stream fails the start, and ends the server', async () => {
  let endpoint;
  const log = (line) => (endpoint ??= / {2}endpoint +(\S+)/.exec(line)?.[1]);
  await assert.rejects(start({ seed, triggers: [{ table: 'Failures', handler() {} }], log }), /'Failures' has no stream/);
  await assert.rejects(fetch(endpoint));
});
