// The dialogs that change plugins. They close as soon as a change begins, and the page shows its steps.

import { Form, close } from './dialogs.js';
import * as format from './format.js';
import { may, post, resources, showDialog, upload } from './store.js';
import { Component, bar, button, el, facts, h } from './ui.js';

/** Holds the `error` of the latest action from this page, and the `subject`: its bundle or instance. */
export const lastAction = {};

/** Shortens the path of an uploaded jar in a message to its name. */
export const withoutUploadFolder = (message) => message.replaceAll(/\S*\/upload\/[\w-]+\//g, '');

export function signers(plugin) {
  if (!plugin.signers) return 'Signature not verified yet';
  return plugin.signers.length === 0 ? 'Not signed' : plugin.signers.map(({ subject, sha256 }) =>
    el('div', { title: `SHA-256 ${sha256}` }, `Signed by ${subject} (${sha256.slice(0, 16)}…)`));
}

const ROLLED_OUT = ['install', 'update', 'rollback', 'uninstall'];
const FLAGS = ['discard', 'yes', 'upgrade-schema', 'local'];

const box = (name, text, required = true) => el('label.check', el('input', { type: 'checkbox', name, required }), text);

function begin(action, subject, request, fields) {
  Object.assign(lastAction, { subject, error: null });
  close();
  const flags = Object.fromEntries(FLAGS.map((flag) => [flag, fields.has(flag)]));
  post(`plugins/${action}`, { ...request, ...flags, 'no-wait': ROLLED_OUT.includes(action) })
    .catch((error) => Object.assign(lastAction, { subject, error: withoutUploadFolder(error.message) }));
}

/** Asks for the confirmations that the shell takes as --discard and --yes. */
function confirmations(instances, stopsServing) {
  const inMemory = instances.filter((row) => !row.durable && row.status !== 'ABSENT').map((row) => row.instance);
  const home = stopsServing && instances.find((row) => row.home);
  return [
    inMemory.length > 0 && box('discard', `Accept that the in-memory tables of ${inMemory.join(', ')} are lost`),
    home && box('yes', `Accept that no table can be created, deleted or listed without ${home.instance}`),
  ];
}

const ACTIONS = {
  start: ['Start', 'On this server, its instances connect to their databases and serve again.'],
  stop: ['Stop', 'On this server, its tables return 503 until you start it or the server restarts.'],
  uninstall: ['Uninstall', 'All servers remove it. Its databases are kept, but its tables return 503 until you install it again.'],
  rollback: ['Roll back', 'All servers return to the version before the last update. Requests pause briefly.'],
  shipped: ['Use shipped', 'Each server returns to the bundle of its own distribution. Requests pause briefly.'],
  lift: ['Lift quarantine of', 'The instance serves again at once, and its violations are forgotten.'],
  clear: ['Clear violations of', 'The instance keeps serving, and its violations are forgotten.'],
};

/** Returns a button that asks before it applies an action to the bundle or instance `name`. */
export function actionButton(action, name, label, instances) {
  const [phrase, effect] = ACTIONS[action];
  const verb = phrase.replace(/ of$/, '');
  const danger = ['stop', 'uninstall'].includes(action);
  const shipped = action === 'shipped';
  const command = { clear: 'lift', shipped: 'rollback' }[action] ?? action;
  const submit = (fields) => begin(command, name, { name, shipped }, fields);
  const ask = () => showDialog(h(Form, { title: `${phrase} ${label}?`, action: verb, danger, submit },
    el('p', effect),
    shipped && box('local', 'Pin it on this server only', false),
    (danger || command === 'rollback') && confirmations(instances, action === 'stop')));
  const allowed = ROLLED_OUT.includes(command) ? may('ADMINISTER', 'INSTALL_CODE') : may('ADMINISTER');
  return allowed && button(verb, ask, 'plain', { key: action, 'aria-label': `${phrase} ${label}` });
}

/** Uploads a jar, shows what it is, and then installs it or updates its bundle, which must be any `expected` one. */
export class UploadJar extends Component {
  async send(file) {
    const { expected } = this.props;
    try {
      const id = await upload(file, (sent) => this.setState({ step: 'Uploading', sent }));
      this.setState({ step: 'Verifying', sent: null });
      const { jar, sha256 } = await post('plugins/inspect', { upload: id });
      if (expected && jar.bundle !== expected.bundle) {
        throw new Error(`This jar contains ${jar.bundle}, not ${expected.bundle}. Nothing was changed.`);
      }
      this.setState({ id, jar, sha256 });
    } catch (error) {
      throw new Error(withoutUploadFolder(error.message), { cause: error });
    } finally {
      this.setState({ step: null });
    }
  }

  review({ id, jar, sha256 }) {
    const old = resources.plugins.data.installed.find((plugin) => plugin.bundle === jar.bundle);
    const instances = resources.backends.data.map(({ summary }) => summary)
      .filter(({ bundle }) => bundle.split(' ')[0] === jar.bundle);
    const verb = old ? 'Update' : 'Install';
    const submit = (fields) => begin(verb.toLowerCase(), old?.bundle, { upload: id }, fields);
    return h(Form, { key: 'review', title: `${verb} ${jar.backend}?`, action: `${verb} now`, submit },
      el('p', 'This changes all servers. ', old
        ? 'Requests pause briefly, and open snapshots end. If the new version does not serve, the old one is restored.'
        : 'Nothing else restarts.', ' A plugin can do everything that the server can.'),
      facts([
        ['Bundle', jar.bundle],
        ['Version', old ? `${old.version} → ${jar.version}` : jar.version],
        ['Signature', signers(jar)],
        ['SHA-256', el('span.digest', sha256)],
      ]),
      old && jar.schema > old.schema && box('upgrade-schema', 'Accept a schema upgrade, which cannot be rolled back'),
      old && confirmations(instances, false));
  }

  render({ expected }, state) {
    if (state.jar) return this.review(state);
    const title = expected ? `Update ${expected.backend}` : 'Install a plugin';
    return h(Form, { title, action: 'Upload', submit: (fields) => this.send(fields.get('jar')) },
      el('p', 'The server verifies the jar first. Nothing changes until you confirm.'),
      el('label.field', 'Jar file', el('input', { name: 'jar', type: 'file', accept: '.jar', required: true })),
      state.step && el('div',
        bar('progressbar', state.step, state.sent),
        el('.caption', state.step, state.sent != null && ` · ${format.count(100 * state.sent)}%`)));
  }
}
