'use strict';
// index.d.ts documents this module. It is CommonJS, so that both import and require can load it.

const { once } = require('node:events');
const http = require('node:http');
const { text } = require('node:stream/consumers');
const { fileURLToPath } = require('node:url');
const { ServerProcess } = require('./server-process.js');
const { TriggerListener, TRIGGER_FLAGS } = require('./triggers.js');

/** Allows for many parallel starts on a slow machine. */
const DEFAULT_TIMEOUT_MS = 300_000;
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

async function start(options = {}) {
  const { args, triggers, timeout, log } = parseOptions(options);
  const listener = new TriggerListener(triggers);
  const server = new ServerProcess(args, listener.environment, log);
  const { endpoint, consoleUrl } = await server.awaitBanner(timeout);
  const stop = () => server.stop().then(() => listener.close());
  try {
    await listener.open((command) => server.run(command, timeout));
  } catch (cause) {
    await stop();
    throw new Error(`Cannot start Stillpoint: ${cause.message}`, { cause });
  }
  return {
    endpoint,
    consoleUrl,
    clientConfig: { endpoint, region: 'us-east-1', credentials: { accessKeyId: 'local', secretAccessKey: 'local' } },
    async reset() {
      try {
        await listener.pauseDuring(() => {
          // Another server may have taken the port of one that has ended.
          server.requireRunning();
          return requestReset(endpoint, timeout);
        });
      } catch (cause) {
        throw new Error(`Cannot reset Stillpoint: ${cause.message}`, { cause });
      }
    },
    stop,
  };
}

function parseOptions(options) {
  check(isObject(options), "expected options, as in { seed: 'template.yaml' }");
  const { seed = [], parameters = {}, triggers = [], port = 0, timeout = DEFAULT_TIMEOUT_MS, log } = options;
  checkNames(options, ['seed', 'parameters', 'triggers', 'port', 'timeout', 'log']);
  check(Number.isInteger(timeout) && timeout > 0 && timeout <= MAX_TIMEOUT_MS, `timeout takes 1 to ${MAX_TIMEOUT_MS} ms`);
  check(log === undefined || typeof log === 'function', 'log takes a function');
  const paths = [seed].flat().map((each) => (each?.href ? fileURLToPath(each.href) : each));
  check(paths.every((path) => typeof path === 'string' && path !== ''), 'seed takes paths or file URLs');
  check(isObject(parameters) && Object.values(parameters).every(isScalar), "parameters takes values, as in { Stage: 'dev' }");
  check(Array.isArray(triggers) && triggers.every(isTrigger), "triggers takes a list, as in [{ table: 'Orders', handler }]");
  for (const trigger of triggers) {
    checkNames(trigger, ['table', 'handler', ...Object.keys(TRIGGER_FLAGS)]);
  }
  const args = [
    '--dev',
    `--port=${port}`,
    '--admin-port=0',
    ...paths.map((path) => `--seed=${path}`),
    ...Object.entries(parameters).map(([name, value]) => `--seed-parameter=${name}=${value}`),
  ];
  return { args, triggers, timeout, log };
}

function checkNames(options, names) {
  const unknown = Object.keys(options).find((name) => !names.includes(name));
  check(unknown === undefined, `unknown option '${unknown}'. The options are ${names.join(', ')}`);
}

function isTrigger(value) {
  return isObject(value) && typeof value.table === 'string' && typeof value.handler === 'function';
}

function isObject(value) {
  return Object.prototype.toString.call(value) === '[object Object]';
}

function isScalar(value) {
  return ['string', 'number', 'boolean'].includes(typeof value);
}

function check(condition, problem) {
  if (!condition) {
    throw new TypeError(`Cannot start Stillpoint: ${problem}.`);
  }
}

/** Avoids fetch, which tests often replace, and which leaves its connection open. */
async function requestReset(endpoint, timeout) {
  const headers = { 'Content-Type': 'application/x-amz-json-1.0', 'X-Amz-Target': 'Stillpoint.Reset' };
  const request = http.request(endpoint, { method: 'POST', headers, agent: false, timeout });
  request.on('timeout', () => request.destroy(new Error(`no answer within ${timeout} ms.`)));
  const [response] = await once(request.end('{}'), 'response');
  request.on('error', (error) => response.destroy(error));
  const body = await text(response);
  if (response.statusCode !== 200) {
    throw new Error(JSON.parse(body).message ?? body);
  }
}

module.exports = { start };
