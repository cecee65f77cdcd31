// Holds the page's state and keeps it current by polling the server.

import { Traffic } from './traffic.js';

const SESSION_KEY = 'stillpoint.session';
const READ_TIMEOUT_MILLIS = 15_000;
const ACTION_TIMEOUT_MILLIS = 120_000;
const NOT_RESPONDING = 'The server is not responding.';
const UPLOAD_PART_BYTES = 256 * 1024;

/**
 * The pause between two reads of a resource under /api/, in seconds. A name may continue after a colon. Resources that
 * are not listed have the default, and exist only once a page has asked for them.
 */
const INTERVALS = {
  session: 3, requests: 1, swaps: 1, jobs: 1, backends: 2, poller: 2, health: 3, tables: 5, metrics: 5, plugins: 0.3,
  snapshots: 1, 'recent-requests': 1, table: 2, archives: 5, migrations: 1, instances: 2, recovery: 10,
  triggers: 2,
};
const DEFAULT_INTERVAL = 3;

/**
 * @typedef {object} Resource
 * @property {any} [data] the last response that was read
 * @property {?string} [error] why the latest read failed
 * @property {?Promise<unknown>} [pending] the read in progress
 * @property {number} [due] when to read again, on the clock of performance.now()
 */

/** @type {Record<string, Resource>} */
export const resources = Object.fromEntries(Object.keys(INTERVALS).map((name) => [name, {}]));
export const traffic = new Traffic();

let changed = () => {};

/** The names of the resources that the page has asked for since it was last drawn. */
export const used = new Set();

/** Returns a resource, and has it polled for as long as the page asks for it. */
export function use(name) {
  used.add(name);
  return (resources[name] ??= {});
}

/** Draws the page, and then forgets the tables and searches that it no longer shows. */
export function trackUse(draw) {
  used.clear();
  draw();
  for (const name of Object.keys(resources)) {
    if (name.includes(':') && !used.has(name)) delete resources[name];
  }
}

async function call(path, options, timeoutMillis, unreachable) {
  const session = sessionStorage.getItem(SESSION_KEY);
  const type = options.body instanceof Blob ? 'application/octet-stream' : 'application/json';
  const headers = { 'Content-Type': type, ...(session && { Authorization: `Bearer ${session}` }) };
  let response;
  let body;
  try {
    response = await fetch(`api/${path}`, { ...options, headers, signal: AbortSignal.timeout(timeoutMillis) });
    body = await response.json();
  } catch {
    throw new Error(unreachable);
  }
  if (!response.ok) throw new Error(body.message);
  return body;
}

/** Sends an action, and then has every resource read again. Never retries. */
export async function post(path, body = {}) {
  const unknown = 'The server did not respond. The action may or may not have taken effect.';
  try {
    return await call(path, { method: 'POST', body: JSON.stringify(body) }, ACTION_TIMEOUT_MILLIS, unknown);
  } finally {
    Object.values(resources).forEach((resource) => (resource.due = 0));
  }
}

/** Sends one of many requests about items. Unlike an action, it has no resource read again. */
export const ask = (path, body, unreachable = NOT_RESPONDING) =>
  call(path, { method: 'POST', body: JSON.stringify(body) }, ACTION_TIMEOUT_MILLIS, unreachable);

/** Reads a resource once. */
export const get = (name) => call(name, {}, READ_TIMEOUT_MILLIS, NOT_RESPONDING);

/** Uploads a jar in parts, reporting the fraction sent, and returns the upload's ID. */
export async function upload(file, onProgress) {
  const { upload: id } = await post('plugins/upload', { name: file.name, size: file.size });
  for (let start = 0; start < file.size; start += UPLOAD_PART_BYTES) {
    onProgress(start / file.size);
    const part = { method: 'POST', body: file.slice(start, start + UPLOAD_PART_BYTES) };
    await call(`plugins/upload/${id}`, part, ACTION_TIMEOUT_MILLIS, 'The upload was interrupted. Nothing was changed.');
  }
  return id;
}

async function read(name) {
  const resource = resources[name];
  const pending = get(name);
  resource.pending = pending;
  /** @type {Resource} */
  const outcome = await pending.then((data) => ({ data, error: null }), (error) => ({ error: error.message }));
  // Signing in or out starts a newer read, which must win.
  if (resource.pending !== pending) return;
  const due = performance.now() + (INTERVALS[name.split(':')[0]] ?? DEFAULT_INTERVAL) * 1000;
  Object.assign(resource, outcome, { pending: null, due });
  if (name === 'requests') {
    if (outcome.error) traffic.interrupt();
    else traffic.add(outcome.data);
  }
  changed();
}

/** Reads those of the named resources that are due. */
export function poll(names) {
  for (const name of ['session', ...(resources.session.data?.mayRead ? names : [])]) {
    const { pending, due = 0 } = (resources[name] ??= {});
    if (!pending && due <= performance.now()) read(name);
  }
}

export function onChange(listener) {
  changed = listener;
}

export const redraw = () => changed();

export const currentUser = () => resources.session.data?.user;

/** Returns whether to offer an action that needs permissions. A visitor is asked to sign in when choosing it. */
export const may = (...permissions) =>
  !currentUser() || permissions.every((permission) => resources.session.data.permissions.includes(permission));

/** Returns the server's time in milliseconds, as of the latest poll. The browser's clock may be wrong. */
export const now = () => resources.requests.data?.epochMillis ?? Date.now();

export let exactTimes = false;

export function toggleExactTimes() {
  exactTimes = !exactTimes;
  changed();
}

export async function signIn(token) {
  sessionStorage.setItem(SESSION_KEY, (await post('sign-in', { token })).secret);
  await read('session');
}

export async function signOut() {
  // Forget the session even if the server is unreachable.
  await Promise.allSettled([post('sign-out')]);
  sessionStorage.removeItem(SESSION_KEY);
  await read('session');
}

/** @type {() => ?import('preact').VNode<any>} Returns the open dialog. */
export let dialog = () => null;

/** Shows a dialog that follows the resources. `build` must return a new node each time, or Preact does not draw it. */
export function showLiveDialog(build) {
  dialog = build;
  changed();
}

/** Shows a dialog that polling does not change. */
export const showDialog = (node) => showLiveDialog(() => node);
