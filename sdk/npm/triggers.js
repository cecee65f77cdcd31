'use strict';

const { randomBytes, timingSafeEqual } = require('node:crypto');
const { once } = require('node:events');
const http = require('node:http');
const { json } = require('node:stream/consumers');
const { inspect, types } = require('node:util');

/** Passes the secret to the server. Other users could read it on a command line. */
const SECRET_VARIABLE = 'NPM_TRIGGER_SECRET';

/** Turns each option of a trigger into arguments of trigger:create, which validates them. */
const TRIGGER_FLAGS = {
  filters: (patterns) => [patterns].flat().map((pattern) => `--filter=${JSON.stringify(pattern)}`),
  batchSize: (records) => [`--batch-size=${records}`],
  deadLetterTable: (table) => [`--dead-letter-table=${table}`],
  retries: (count) => [`--retries=${count}`],
};

/** Receives the events of the server's HTTP triggers on a loopback port, and passes them to functions. */
class TriggerListener {
  /** By the path of their URL. */
  #triggers;
  #secret = randomBytes(32).toString('hex');
  #http = http.createServer((request, response) => this.#receive(request, response));
  /** A promise for each call, which ends with the handler's answer or the trigger's timeout. */
  #calls = new Set();
  #pauses = new Set();

  constructor(triggers) {
    this.#triggers = new Map(triggers.map((trigger, index) => [`/${index}`, trigger]));
  }

  /** The variables that the server needs. */
  get environment() {
    return { [SECRET_VARIABLE]: this.#secret };
  }

  /** Listens, and creates the triggers with a function that runs a shell command. Without triggers, opens no port. */
  async open(run) {
    if (this.#triggers.size === 0) {
      return;
    }
    // A test run that never calls stop() must still end.
    this.#http.unref().on('connection', (socket) => socket.unref());
    await once(this.#http.listen(0, '127.0.0.1'), 'listening');
    const { port } = /** @type {import('node:net').AddressInfo} */ (this.#http.address());
    for (const [path, trigger] of this.#triggers) {
      const target = [`--url=http://127.0.0.1:${port}${path}`, `--secret=env:${SECRET_VARIABLE}`];
      const flags = Object.entries(TRIGGER_FLAGS).flatMap(([name, toFlags]) =>
        trigger[name] === undefined ? [] : toFlags(trigger[name]));
      await run(['trigger:create', trigger.table, ...target, ...flags]).catch((cause) => {
        throw new Error(`the trigger on '${trigger.table}' was not created. ${cause.message}`, { cause });
      });
    }
  }

  /** Runs an action while no handler runs, so that the handlers of one test do not write to the tables of the next. */
  async pauseDuring(action) {
    await track(this.#pauses, Promise.allSettled(this.#calls).then(action));
  }

  async close() {
    const closed = new Promise((resolve) => this.#http.close(resolve));
    this.#http.closeAllConnections();
    await closed;
  }

  async #receive(request, response) {
    response.setHeader('Connection', 'close');
    const trigger = this.#triggers.get(request.url);
    if (!this.#hasSecret(request) || !trigger) {
      response.writeHead(403).end();
    } else if (this.#pauses.size > 0) {
      // The server sends the event again, unless a reset has dropped it. An earlier answer would make the server warn.
      await Promise.allSettled(this.#pauses);
      response.writeHead(503).end();
    } else {
      // Keeps Node.js running while a reset waits for this call.
      request.socket.ref();
      track(this.#calls, new Promise((resolve) => response.on('close', resolve)));
      const { status, body } = await invoke(trigger.handler, request);
      response.writeHead(status).end(body);
    }
  }

  #hasSecret(request) {
    const given = Buffer.from(request.headers.authorization ?? '');
    const expected = Buffer.from(`Bearer ${this.#secret}`);
    return given.length === expected.length && timingSafeEqual(given, expected);
  }
}

/** Keeps a promise in a set until it settles. */
function track(set, promise) {
  set.add(promise);
  return promise.finally(() => set.delete(promise));
}

/** Returns the response for the handler's result or error. An error has the form that Lambda's runtimes use. */
async function invoke(handler, request) {
  try {
    return { status: 200, body: JSON.stringify(await handler(await json(request))) };
  } catch (error) {
    const [errorType, errorMessage] = types.isNativeError(error) ? [error.name, error.message] : ['Error', inspect(error)];
    return { status: 500, body: JSON.stringify({ errorType, errorMessage }) };
  }
}

module.exports = { TriggerListener, TRIGGER_FLAGS };
