// The dialogs that create, verify and restore backups, verify and export tables, and end jobs and snapshots.

import { Form, close, showOutput } from './dialogs.js';
import * as format from './format.js';
import { may, post, resources, showDialog } from './store.js';
import { Component, button, caption, el, facts, h, notice } from './ui.js';

const LATEST = 'latest';
const TIME_SYNTAX = String.raw`latest|\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d{1,3})?Z`;
const NOT_RESTORED = 'A restore creates a new table with the same keys and indexes, but without tags, a stream, TTL, '
  + 'deletion protection or point-in-time recovery.';
const SEVERAL_PERIODS = 'The table was re-created, or its recovery interrupted. "latest" uses the last period.';

/** Runs a shell command with operands and options. */
const run = (command, operands, options) => post(`recovery/${command}`, { operands, ...options }).then(close);

/** Returns a button that opens a dialog. The `subject` tells it apart from the same button in other rows. */
const opener = (label, subject, dialog) =>
  button(label, () => showDialog(dialog()), 'plain', { 'aria-label': `${label} ${subject}`.trim() });

const nameField = (label, defaultValue) => el('label.field', label, el('input', {
  name: 'name',
  defaultValue,
  required: true,
  autocomplete: 'off',
  pattern: String.raw`[\w.\-]{3,255}`,
  title: '3 to 255 letters, digits, hyphens, underscores and periods',
}));

/** Returns a button that backs up one of `tables`. */
export function backUpButton(tables) {
  const submit = (fields) => {
    const { account, name } = tables[fields.get('table')];
    return run('backup:create', [name], { account, name: fields.get('name') });
  };
  const ask = () => showDialog(h(Form, { title: 'Back up a table', action: 'Start backup', submit },
    el('p', 'Requests continue during the backup.'),
    el('label.field', 'Table', el('select', { name: 'table' },
      tables.map((row, index) => el('option', { value: index }, format.tableName(row.account, row.name))))),
    nameField('Backup name', `manual-${format.time(Date.now()).replaceAll(':', '')}`)));
  return tables.length > 0 && may('ADMINISTER') && button('Back up', ask, 'primary');
}

export function verifyBackupButton(backup) {
  const submit = () => run('backup:verify', [backup.id]);
  const form = { title: `Verify ${backup.name}?`, action: 'Verify backup', submit };
  return opener('Verify', backup.name, () => h(Form, form,
    el('p', 'This server reads the whole backup, and checks its checksums and items. Nothing changes.')));
}

export function verifyTableButton(account, name, hasArchive) {
  const submit = (fields) => run('table:verify', [name], { account, archive: fields.has('archive') });
  const form = { title: `Verify ${name}?`, action: 'Start verification', submit };
  return may('ADMINISTER', 'READ_ITEMS') && opener('Verify table', '', () => h(Form, form,
    el('p', 'A job checks the items and their index entries while the table serves. Nothing changes.'),
    hasArchive && el('label.check', el('input', { type: 'checkbox', name: 'archive' }), 'Also check its archive')));
}

export function exportButton(account, name) {
  const submit = async (fields) => {
    const options = { account, rate: fields.get('rate'), 'force-snapshot': fields.has('force') };
    const { output } = await post('recovery/snapshot:export', { operands: [name], ...options });
    showOutput(`Export of ${name}`, output);
  };
  const form = { title: `Export ${name}?`, action: 'Start export', submit };
  return may('ADMINISTER', 'READ_ITEMS') && opener('Export', format.tableName(account, name), () => h(Form, form,
    el('p', 'This server writes all items as of one instant to a new file in exports/ of its data folder.'),
    el('label.field', 'Items per second', el('input', { name: 'rate', type: 'number', min: 1, placeholder: 'No limit' })),
    el('label.check', el('input', { type: 'checkbox', name: 'force' }),
      'Keep one snapshot open even for a long export. This can slow down writers.')));
}

export function closeSnapshotButton({ id, purpose }) {
  const submit = () => run('snapshot:close', [String(id)]);
  const form = { title: `Close snapshot ${id}?`, action: 'Close snapshot', dismiss: 'Keep it open', danger: true, submit };
  return may('ADMINISTER') && opener('Close', `snapshot ${id}`, () => h(Form, form,
    el('p', `This cancels the ${purpose}, and deletes what it has written.`)));
}

export function cancelButton(job) {
  const subject = job.table === '' ? job.kind : `${job.kind} of ${job.table}`;
  const effect = job.kind === 'rollout'
    ? 'No further server changes. The others revert, unless the change is a schema upgrade or a rollback.'
    : 'The job stops and removes its partial files or table. If it is already complete, the result is kept.';
  const submit = () => run('job:cancel', [job.id]);
  const form = { title: `Cancel the ${subject}?`, action: 'Cancel job', dismiss: 'Keep running', danger: true, submit };
  return opener('Cancel', subject, () => h(Form, form, el('p', effect)));
}

/** Asks where a restore of `source` goes, starts it, and shows the jobs. */
function restoreForm(title, table, source, options, ...content) {
  const submit = async (fields) => {
    await run('backup:restore', [source, fields.get('name')], { ...options, on: fields.get('on') });
    location.hash = 'jobs';
  };
  return h(Form, { title, action: 'Start restore', submit },
    el('p', NOT_RESTORED),
    ...content,
    el('.columns',
      nameField('New table', `${table}-restored`),
      el('label.field', 'Instance', el('select', { name: 'on' },
        el('option', { value: '' }, 'As for a new table'),
        resources.backends.data?.map(({ summary }) =>
          el('option', { value: summary.instance }, `${summary.instance} (${summary.backend})`))))));
}

export const restoreButton = (backup) => may('MOVE_TABLES') && opener('Restore', backup.name, () =>
  restoreForm(`Restore ${backup.name}`, backup.table, backup.id, {}, facts([
    ['Table', format.tableName(backup.account, backup.table)],
    ['Time', format.time(backup.time)],
    ['Size', `${format.plural(backup.items, 'item')}, ${format.bytes(backup.bytes)}`],
  ])));

/** Returns the restorable periods of archives, in milliseconds and oldest first. */
export const windowsOf = (archives) => archives
  .filter((archive) => !archive.problem)
  .map((archive) => ({ from: Date.parse(archive.earliest), to: Date.parse(archive.latest) }))
  .sort((a, b) => a.from - b.from);

/** Draws the restorable periods on a line from the first to the last. */
export function timeline(windows, slider) {
  const [start, end] = [windows[0].from, Math.max(...windows.map(({ to }) => to))];
  const percent = (millis) => `${(100 * millis) / Math.max(1, end - start)}%`;
  return el('.timeline',
    el('.track', windows.map(({ from, to }) =>
      el('i', { style: { left: percent(from - start), width: end > start ? percent(to - from) : '100%' } }))),
    slider,
    el('.caption', el('span', format.time(start)), el('span', format.time(end))));
}

/** Restores to a time chosen with a slider, whose steps are seconds and whose right end is the latest time. */
class RestoreToTime extends Component {
  state = { time: LATEST };

  render({ account, name, windows }, { time }) {
    const min = Math.ceil(windows[0].from / 1000);
    const max = Math.max(min, ...windows.map(({ to }) => Math.floor(to / 1000) + 1));
    const millis = new RegExp(`^(${TIME_SYNTAX})$`).test(time) ? Date.parse(time) : NaN;
    const slider = el('input', {
      type: 'range',
      min,
      max,
      value: Number.isNaN(millis) ? max : Math.floor(millis / 1000),
      'aria-label': 'Timeline',
      'aria-valuetext': time,
      onInput: ({ target }) =>
        this.setState({ time: target.valueAsNumber === max ? LATEST : format.time(target.valueAsNumber * 1000) }),
    });
    // The server decides, because the archive has grown since the dialog opened.
    const outside = !Number.isNaN(millis) && !windows.some(({ from, to }) => from <= millis && millis <= to);
    return restoreForm(`Restore ${name} to a time`, name, name, { account, time },
      timeline(windows, slider),
      // On a line of 35 days, a gap of minutes is invisible.
      windows.length > 1 && el('div', notice('warn', SEVERAL_PERIODS),
        windows.map(({ from, to }) => caption(`${format.time(from + 999)} to ${format.time(to)}`))),
      el('label.field', 'Time in UTC', el('input', {
        name: 'time',
        value: time,
        required: true,
        autocomplete: 'off',
        pattern: TIME_SYNTAX,
        title: 'latest, or a time such as 2026-12-24T09:30:00Z',
        onInput: (event) => this.setState({ time: event.target.value.trim() }),
      })),
      outside && notice('warn', 'This time is outside the restorable periods shown above.'));
  }
}

export const restoreToTimeButton = (account, name, windows) => windows.length > 0 && may('ADMINISTER', 'MOVE_TABLES') &&
  button('Restore to a time', () => showDialog(h(RestoreToTime, { account, name, windows })), 'plain',
    { 'aria-label': `Restore to a time: ${name}` });
