// The poller's activity and what it is waiting for.

import * as format from './format.js';
import { badge, card, chip, el, empty, facts, notice, table, withData } from './ui.js';

const WAKE_REASONS = {
  due: 'Scheduled table or index change',
  instance: 'Backend instance changed',
  operator: 'poller:wake command',
  start: 'Server startup',
  table: 'Unfinished table operation',
  timer: 'Periodic check',
};

const TABLE_COLUMNS = { Table: (row) => el('strong', row.table), Instance: (row) => chip(row.instance) };

function drops(rows) {
  if (rows.length === 0) {
    return empty('No drop is blocked', 'A deleted table appears here while a database session holds a lock on it.');
  }
  return table(rows, {
    ...TABLE_COLUMNS,
    'Waiting since': (row) => format.time(row.since),
    'Lock holder': (row) => [
      row.session || 'Unknown; see the log',
      row.heldSince && el('.caption', `Transaction began ${format.time(row.heldSince)}`),
    ],
    Lock: (row) => [row.lockMode, el('.caption', row.object)],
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

export const PollerPage = () => withData('poller', (status) => el('.stack',
  el('.columns',
    card('Status', badge(status.state), facts([
      ['Checks since startup', format.count(status.passes)],
      ['Last check', format.time(status.lastPass)],
      ['Last check duration', format.duration(status.lastPassDurationMillis / 1000)],
      ['Next check', status.nextWake ? format.time(status.nextWake) : 'Within 10 s'],
    ])),
    card('Triggered by', null, facts(Object.entries(status.wakes)
      .map(([reason, times]) => [WAKE_REASONS[reason] ?? format.words(reason), format.count(times)])))),
  card('Deferred drops', null, drops(status.drops)),
  card('Pending operations', null, status.problem ? notice('bad', status.problem) : operations(status.operations))));
