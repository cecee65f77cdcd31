'use strict';

const { execFile, spawn } = require('node:child_process');
const path = require('node:path');
const { createInterface } = require('node:readline');
// Tests may replace the global timers with fake ones.
const { clearTimeout, setTimeout } = require('node:timers');

const LAUNCHER = path.join(__dirname, 'bin', 'stillpoint');
/** Lines of the server's banner, which it prints once the seed is loaded. */
const BANNER_LINES = {
  endpoint: /^ {2}endpoint +(http\S+)$/,
  data: /^ {2}data +(.+) \(temporary;/,
  consoleUrl: /^ {2}(http\S+#sign-in=\S+)$/,
};
/** Longer than the server's own limit for stopping. */
const STOP_TIMEOUT_MS = 30_000;
const KEPT_LINES = 50;

/** A server that runs until its standard input closes. The system closes that pipe however this process ends. */
class ServerProcess {
  #child;
  #lastLines = [];
  /** @type {Record<string, string>} */
  #banner = {};
  /** Resolves once the banner is complete. */
  #ready;
  /** Resolves with the reason, once the process has ended and its output has been read. */
  #ended;

  constructor(args, variables, log) {
    const child = spawn(LAUNCHER, args, { env: { ...environment(), ...variables } });
    this.#child = child;
    this.#ended = new Promise((resolve) => {
      child.on('error', (error) => resolve(error.message));
      child.on('close', (status, signal) => resolve(`it ended with ${signal ?? `status ${status}`}`));
    });
    this.#ready = new Promise((resolve) => {
      this.#read(child.stdout, (line) => {
        for (const [name, pattern] of Object.entries(BANNER_LINES)) {
          const match = pattern.exec(line);
          if (match) {
            this.#banner[name] ??= match[1];
          }
        }
        if (Object.keys(BANNER_LINES).every((name) => name in this.#banner)) {
          resolve(undefined);
        }
        log?.(line);
      });
    });
    this.#read(child.stderr, log ?? ((line) => process.stderr.write(`${line}\n`)));
  }

  /** Returns the banner's values once the server is ready. Otherwise ends the server, and throws. */
  async awaitBanner(timeout) {
    let timer;
    const late = new Promise((resolve) => {
      timer = setTimeout(resolve, timeout, `it was not ready within ${timeout} ms`);
    });
    const failure = await Promise.race([this.#ready, this.#ended, late]);
    clearTimeout(timer);
    if (failure) {
      const error = new Error([`Cannot start Stillpoint: ${failure}.`, ...this.#lastLines].join('\n'));
      await this.stop();
      throw error;
    }
    // A test run that never calls stop() must still end.
    for (const handle of [this.#child, ...this.#child.stdio]) {
      handle.unref();
    }
    return this.#banner;
  }

  /** Runs a command of the server's shell, or rejects with its error. */
  run(command, timeout) {
    return new Promise((resolve, reject) => {
      execFile(LAUNCHER, [`--data=${this.#banner.data}`, ...command], { env: environment(), timeout }, (error, out, err) =>
        error ? reject(new Error(err.trim() || error.message)) : resolve(out));
    });
  }

  requireRunning() {
    // Node.js also closes the pipe when the server exits by itself.
    if (this.#child.stdin.destroyed) {
      throw new Error('the server has stopped.');
    }
  }

  async stop() {
    this.#child.stdin.destroy();
    // This timer also keeps Node.js running during the wait.
    const timer = setTimeout(() => this.#child.kill('SIGKILL'), STOP_TIMEOUT_MS);
    await this.#ended;
    clearTimeout(timer);
  }

  /** Reads for as long as the server runs, so that the pipe does not fill up. */
  #read(input, onLine) {
    createInterface({ input }).on('line', (line) => {
      this.#lastLines = [...this.#lastLines, line].slice(-KEPT_LINES);
      onLine(line);
    });
  }
}

/** Leaves out the databases, access keys and Java agents that are meant for other processes. */
function environment() {
  const foreign = /^STILLPOINT_(?!JAVA_OPTS$|CLASS_CACHE$)|JAVA_.*OPTIONS$/;
  const inherited = Object.entries(process.env).filter(([name]) => !foreign.test(name));
  return {
    ...Object.fromEntries(inherited),
    STILLPOINT_STOP_WITH_STDIN: 'true',
    // Progress, and errors that the test's own client receives, would bury the results of a test run.
    STILLPOINT_ROUTINE_TO_STDOUT: 'true',
  };
}

module.exports = { ServerProcess };
