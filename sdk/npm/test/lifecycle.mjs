import { DynamoDB } from '@aws-sdk/client-dynamodb';
import assert from 'node:assert/strict';
import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, existsSync, mkdtempSync, writeFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { before, describe, test } from 'node:test';
import { setTimeout } from 'node:timers/promises';
import { start } from 'stillpoint';

const TableName = 'Notes';
const put = (server, id) => new DynamoDB(server.clientConfig).putItem({ TableName, Item: { id: { S: id } } });

async function ids(server) {
  const { Items } = await new DynamoDB(server.clientConfig).scan({ TableName });
  return Items.map((item) => item.id.S).sort();
}

function copySeed() {
  const folder = mkdtempSync('a seed ');
  cpSync('seed', folder, { recursive: true });
  return folder;
}

function runCommand(...args) {
  const env = { ...process.env, STILLPOINT_DATABASE: undefined };
  const { stdout, stderr } = spawnSync('node_modules/.bin/stillpoint', args, { env, encoding: 'utf8', timeout: 120_000 });
  return stdout + stderr;
}

const damage = (seed) => writeFileSync(`${seed}/Notes.json`, '[{"no": "key"}]');

describe('two servers', () => {
  const seed = copySeed();
  const withTemplate = {
    seed: [new URL('seed', import.meta.url), 'template.yaml'],
    parameters: { Stage: 'test', 'AWS::StackName': 'shop' },
  };
  let first, second, data;

  before(async () => {
    process.env.STILLPOINT_DATABASE = 'postgres://meant-for@127.0.0.1:1/another-server';
    const log = (line) => (data ??= / {2}data +(\S+)/.exec(line)?.[1]);
    [first, second] = await Promise.all([start({ seed }), start({ ...withTemplate, log })]);
  });

  test('keep their parameters across a reset', async () => {
    await second.reset();
    assert.deepEqual((await new DynamoDB(second.clientConfig).listTables()).TableNames, ['Notes', 'shop-test']);
  });

  test("have a link that signs in to the console", async () => {
    const { origin, hash } = new URL(second.consoleUrl);
    const response = await fetch(`${origin}/api/sign-in`, {
      method: 'POST',
      headers: { 'Content-Type': 'application/json', Origin: origin },
      body: JSON.stringify({ token: hash.replace('#sign-in=', '') }),
    });
    assert.equal(response.status, 200, await response.text());
  });

  test('explain what the package leaves out', () => {
    for (const command of [
      'instance:add pg --backend postgres host=127.0.0.1',
      'backend:install mvn:org.example/backend/1',
      'migration:start Orders --from http://127.0.0.1:1',
      `contract:run ${data}/report`,
    ]) {
      assert.match(runCommand('--data', data, ...command.split(' ')), /the npm package leaves out/);
    }
    const database = '--database=postgres://app@127.0.0.1:1/tables';
    assert.match(runCommand('--data=on-postgres', '--port=0', '--admin-port=0', database), /the npm package leaves out/);
  });

  test('reset separately', async () => {
    await Promise.all([put(first, 'a'), put(second, 'b')]);
    await first.reset();
    assert.deepEqual([await ids(first), await ids(second)], [['seeded'], ['b', 'seeded']]);
  });

  test('report a failed reset', async () => {
    damage(seed);
    await assert.rejects(first.reset(), /Cannot reset Stillpoint: [^{]*Notes\.json/);
  });

  test('stop separately', async () => {
    await first.stop();
    await assert.rejects(fetch(first.endpoint));
    await assert.rejects(first.reset(), /has stopped/);
    await second.reset();
    await Promise.all([first.stop(), second.stop()]);
  });
});

test("a failed start has the server's reason", async () => {
  const seed = copySeed();
  damage(seed);
  await assert.rejects(start({ seed }), /Notes\.json/);
  await assert.rejects(start({ seed: 'missing.yaml' }), /missing\.yaml/);
});

test('a start has a time limit', () => assert.rejects(start({ timeout: 1 }), /not ready within 1 ms/));

test('mistaken options are refused', async () => {
  for (const options of ['seed', ['seed'], { seeds: 'seed' }, { seed: [undefined] }, { timeout: 0 }, { log: true }]) {
    await assert.rejects(start(options), TypeError);
  }
  await assert.rejects(start({ parameters: { Stage: undefined } }), TypeError);
  for (const triggers of [{ Notes() {} }, [{ table: 'Notes' }], [{ table: 'Notes', handler() {}, filter: {} }]]) {
    await assert.rejects(start({ triggers }), TypeError);
  }
});

test('a server with much output starts, and ends with its killed parent', async () => {
  const script = `
    let data;
    require('stillpoint').start({ log: (line) => data ??= / {2}data +(\\S+)/.exec(line)?.[1] })
      .then(({ endpoint }) => process.on('message', () => {}).send({ endpoint, data }));`;
  const parent = spawn(process.execPath, ['-e', script], {
    env: { ...process.env, STILLPOINT_JAVA_OPTS: '-Xlog:class+load:stderr' },
    stdio: ['ignore', 'inherit', 'inherit', 'ipc'],
  });
  const [{ endpoint, data }] = await once(parent, 'message');
  await assertEndsWith(parent, endpoint, data);
});

test("the command's server ends with a killed npx", async () => {
  const npx = spawn('npx', ['--no', '--', 'stillpoint', '--dev', '--port=0', '--admin-port=0'], {
    env: { ...process.env, STILLPOINT_DATABASE: undefined },
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  const banner = {};
  for await (const line of createInterface({ input: npx.stdout })) {
    const [name, value] = line.trim().split(/ +/);
    banner[name] = value;
    if (banner.endpoint && banner.data) {
      break;
    }
  }
  await assertEndsWith(npx, banner.endpoint, banner.data);
});

async function assertEndsWith(parent, endpoint, data) {
  assert.ok(existsSync(data));
  parent.kill('SIGKILL');
  // Deleting its folder is the server's last step.
  const signal = AbortSignal.timeout(60_000);
  while (existsSync(data)) {
    await setTimeout(50, undefined, { signal });
  }
  await assert.rejects(fetch(endpoint));
}
