// The installed backend bundles, and the changes to them.

import * as format from './format.js';
import { rollouts } from './jobs.js';
import { UploadJar, actionButton, lastAction, signers, withoutUploadFolder } from './plugin-dialogs.js';
import { may, showDialog } from './store.js';
import { badge, button, card, chip, el, empty, h, notice, problem, when, withData } from './ui.js';

// RequestSuspensions.DEFAULT_TIMEOUT
const MAX_WAIT_MILLIS = 25_000;

const STEPS = {
  VERIFY: 'Verify', STAGE: 'Stage', DRAIN: 'Drain requests', STOP: 'Stop', START: 'Start',
  WAIT: 'Wait for instances', PROBE: 'Probe', ROLL_BACK: 'Roll back', RESUME: 'Resume requests', COMMIT: 'Save',
};

const TRUST = {
  any: 'Any jar may be installed',
  pinned: 'Only pinned jars may be installed',
  signed: 'Only jars from trusted signers may be installed',
  invalid: 'The trust policy is invalid, so no jar may be installed',
};

const OWNERS = {
  DISTRIBUTION: 'Shipped with the server', DEPLOYMENT: 'Owned by the deployment', PIN: 'Pinned on this server',
};

const owner = (plugin) => OWNERS[plugin.owner] ?? `Owned by ${plugin.files.join(', ')}`;

/** Shows the failure of the latest action on a bundle or instance. An installation has no subject. */
const failureOf = (subject) => lastAction.subject === subject && lastAction.error && notice('bad', lastAction.error);

const mayUpload = (status) => status.mayUpload && may('ADMINISTER', 'INSTALL_CODE');

function pluginRow(plugin, status, instances) {
  const own = instances.map(({ summary }) => summary).filter(({ bundle }) => bundle.split(' ')[0] === plugin.bundle);
  const action = (name) => actionButton(name, plugin.bundle, plugin.backend, own);
  const update = () => showDialog(h(UploadJar, { expected: plugin }));
  const changeable = plugin.files.length === 0;
  return el('.task.wide', { key: plugin.bundle + plugin.backend },
    el('div', el('strong', plugin.backend), ' ', plugin.version, el('.caption', plugin.bundle)),
    badge(plugin.state),
    el('div',
      own.length === 0 ? 'No instances' : own.map(({ instance }) => [chip(instance), ' ']),
      el('.caption', signers(plugin)),
      el('.caption', owner(plugin)),
      plugin.notes.map((note) => el('.caption', note)),
      failureOf(plugin.bundle)),
    el('.actions',
      changeable && mayUpload(status) &&
        button('Update', update, 'plain', { 'aria-label': `Update ${plugin.backend}` }),
      action(plugin.state === 'ACTIVE' ? 'stop' : 'start'),
      changeable && plugin.hasPrevious && action('rollback'),
      plugin.shipped && (plugin.owner !== 'DISTRIBUTION' || plugin.notes.length > 0) && action('shipped'),
      changeable && !own.some((row) => row.home) && action('uninstall')));
}

function installed(status, instances) {
  const install = mayUpload(status) && button('Install', () => showDialog(h(UploadJar, null)), 'primary');
  return card('Installed', [TRUST[status.trust], install],
    failureOf(undefined),
    status.installed.length === 0
      ? empty('No backend is installed')
      : status.installed.map((plugin) => pluginRow(plugin, status, instances)),
    !status.mayUpload && el('p.footnote.caption',
      'Uploads are off. Use the shell commands backend:install and backend:update, or set ', chip('pluginUpload=true'),
      ' in etc/io.stillpoint.admin.cfg. With ', chip('trust=signed'), ' they are on by default.'));
}

function stepTone({ steps, outcome }, index) {
  if (steps[index + 1] === 'ROLL_BACK') return 'bad';
  if (index === steps.length - 1 && outcome === 'RUNNING') return 'busy';
  if (index === steps.length - 1 && ['REJECTED', 'FAILED'].includes(outcome)) return 'bad';
  return steps[index] === 'ROLL_BACK' ? 'warn' : 'good';
}

function pause({ pauseMillis, callsParked, callsAborted, steps }) {
  if (pauseMillis === 0) return null;
  const resumed = steps.includes('RESUME');
  return el('p',
    resumed ? 'Clients saw a pause of ' : 'Requests were suspended for ',
    el('strong', format.duration(pauseMillis / 1000)),
    `: ${format.plural(callsParked, 'request')} waited, and `,
    callsAborted === 0 ? 'none in flight was cut off.' : `${format.count(callsAborted)} in flight timed out.`,
    pauseMillis > MAX_WAIT_MILLIS &&
      ` Requests wait at most ${format.duration(MAX_WAIT_MILLIS / 1000)}, so some may have received a 503.`);
}

function changeRow(change) {
  const tone = { ROLLED_BACK: 'warn', DEGRADED: 'warn', REJECTED: 'bad', FAILED: 'bad' }[change.outcome];
  const message = withoutUploadFolder(change.message);
  return el('.task.wide.change', { key: change.startedAt },
    el('div', el('strong', change.title), el('.caption', when(change.startedAt))),
    badge(change.outcome),
    el('.details',
      el('ol.steps', change.steps.map((step, index) => el(`li.${stepTone(change, index)}`, STEPS[step]))),
      message && el(tone ? `p.notice.${tone}` : 'p', message),
      pause(change)));
}

function faultRow({ instance, failures, cause, remainingMillis }) {
  return el('.task.wide', { key: instance },
    el('div', el('strong', instance), el('.caption', format.plural(failures, 'violation'))),
    badge(remainingMillis > 0 ? 'QUARANTINED' : 'MONITORED'),
    el('div',
      `The instance ${cause}.`,
      remainingMillis > 0 && el('.caption', `Its tables return 503 for ${format.duration(remainingMillis / 1000)}`),
      failureOf(instance)),
    el('.actions', actionButton(remainingMillis > 0 ? 'lift' : 'clear', instance, instance, [])));
}

const rejectedRow = (file) => el('.task.wide', { key: file.name },
  el('strong', `deploy/${file.name}`), badge('REJECTED'), problem(file.reason));

export const PluginsPage = () => withData(['plugins', 'backends'], (status, instances) => {
  const faults = [...status.quarantine.map(faultRow), ...status.rejectedFiles.map(rejectedRow)];
  return el('.stack',
    status.warnings.map((warning) => notice('warn', warning)),
    faults.length > 0 && card('Quarantine', 'Contract violations and rejected files', faults),
    installed(status, instances),
    rollouts(),
    card('Changes', 'The latest on this server',
      status.activity.length > 0 ? status.activity.map(changeRow) : empty(
        'No plugin has changed since the server started', 'Changes from the shell and deploy/ appear here too.')));
});
