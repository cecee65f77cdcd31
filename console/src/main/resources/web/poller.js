// The poller's activity and what it is waiting for.

import { Form, close } from './dialogs.js';
import * as format from './format.js';
import { currentUser, post, showDialog } from './store.js';
import { badge, button, card, chip, el, empty, facts, h, notice, table, withData } from './ui.js';

const WAKE_REASONS = {
  due: 'Scheduled table or index change',
  instance: 'Backend instance changed',
  operator: 'Operator request',
  start: 'Server startup',
  table: 'Unfinished table operation',
  timer: 'Periodic check',
};

const TABLE_COLUMNS = { Table: (row) => el('strong', row.table), Instance: (row) => chip(row.instance) };

function lockHolder({ session, snapshot, heldSince }) {
  return [
    snapshot ? `Snapshot ${snapshot.id}: ${snapshot.purpose}` : session,
    el('.caption', snapshot ? `${session}; end it with snapshot:close ${snapshot.id}` : 'Not a snapshot of this server'),
    heldSince && el('.caption', `Transaction began ${format.time(heldSince)}`),
  ];
}

function drops(deferred) {
  const rows = deferred.flatMap((drop) => (
    drop.holders.length === 0 ? [drop] : drop.holders.map((holder) => ({ ...drop, holder }))));
  if (rows.length === 0) {
    return empty('No drop is blocked', 'A deleted table appears here while a database session holds a lock on it.');
  }
  return table(rows, {
    ...TABLE_COLUMNS,
    'Waiting since': (row) => format.time(row.since),
    'Lock holder': ({ holder }) => (holder ? lockHolder(holder) : 'Unknown; see the log'),
    Locks: ({ holder }) => holder && [holder.lockModes.join(', '), el('.caption', format.plural(holder.objects.length, 'object'))],
  });
}

function operations(rows) {
  return rows.length === 0 ? empty('No table is being created or deleted') : table(rows, {
    ...TABLE_COLUMNS,
    Operation: (row) => row.name,
    '#Scheduled for': (row) => format.time(row.due),
    Problem: (row) => row.problem,
  });
}

/** Selects the gauges in which a backend reports its drop poller. */
export const isDropGauge = ({ name }) => name === 'deferred_drops' || name.startsWith('poller_');

function dropPoller({ summary, details }) {
  const value = (name) => details.gauges.find((gauge) => gauge.name === name)?.value;
  const [last, next] = [value('poller_last_pass_age_ms'), value('poller_next_pass_ms')];
  const seconds = (millis) => format.duration(Math.max(1, Math.round(millis / 1000)));
  const waiting = value('deferred_drops');
  const wakes = details.gauges
    .filter((gauge) => gauge.name.startsWith('poller_wakes_'))
    .sort((a, b) => b.value - a.value || a.name.localeCompare(b.name))
    .map((gauge) => `${gauge.description.replace(/^.*: /, '')} (${format.count(gauge.value)})`);
  return el('.task.wide', { key: summary.instance },
    el('div', el('strong', summary.instance), el('.caption', summary.backend)),
    badge(value('poller_active') ? 'RETRYING' : 'IDLE'),
    el('div',
      waiting > 0 ? `${format.plural(waiting, 'table')} cannot be dropped yet. ` : 'No drop is blocked. ',
      last != null && `Checked ${seconds(last)} ago. `,
      next == null ? 'Checking now.' : `Next check in ${seconds(next)}.`,
      el('.caption', `${format.plural(value('poller_passes'), 'check')}, triggered by: ${wakes.join(', ')}`)));
}

function dropPollers(instances) {
  const polling = instances.filter(({ details }) => details?.gauges.some((gauge) => gauge.name === 'poller_passes'));
  return polling.length > 0 ? polling.map(dropPoller) : empty('No instance drops tables in the background');
}

/** Wakes the pollers at once. The dialog appears only to sign in first, or to show a failure. */
async function wake() {
  const form = { title: 'Wake the poller?', action: 'Wake', submit: () => post('poller/wake').then(close) };
  const ask = (text) => showDialog(h(Form, form, el('p', text)));
  if (currentUser()) await post('poller/wake').catch((error) => ask(error.message));
  else ask('It checks for pending work now, and each instance retries its deferred drops.');
}

export const PollerPage = () => withData('poller', (status) => el('.stack',
  el('.columns.even',
    card('Status', [badge(status.state), button('Wake now', wake)], facts([
      ['Checks since startup', format.count(status.passes)],
      ['Last check', format.time(status.lastPass)],
      ['Last check duration', format.duration(status.lastPassDurationMillis / 1000)],
      ['Next check', status.nextWake ? format.time(status.nextWake) : 'Within 10 s'],
    ])),
    card('Triggered by', null, facts(Object.entries(status.wakes)
      .map(([reason, times]) => [WAKE_REASONS[reason] ?? format.words(reason), format.count(times)])))),
  card('Drop pollers', 'Remove the data of deleted tables', withData('backends', dropPollers)),
  card('Deferred drops', null, drops(status.drops)),
  card('Pending operations', null, status.problem ? notice('bad', status.problem) : operations(status.operations))));
