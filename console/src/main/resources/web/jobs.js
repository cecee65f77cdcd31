// Swaps and other background jobs.

import { swapButton } from './dialogs.js';
import * as format from './format.js';
import { badge, bar, card, chip, el, empty, problem, table, withData } from './ui.js';

const MAX_ENDED_JOBS = 100;
const ACTIONS_BY_STATE = { MOVING: ['abort'], CUT_OVER: ['back', 'finish'] };

const KINDS = { delete: 'Backup deletion', backfill: 'Index backfill', ttl: 'TTL deletion' };

const kindOf = (job) => KINDS[job.kind] ?? format.words(job.kind);
const caption = (...parts) => el('.caption', parts.filter(Boolean).join(' · '));

function progressBar(label, { done, total, perSecond, secondsLeft }) {
  const fraction = total > 0 ? Math.min(1, done / total) : null;
  return [
    bar('progressbar', label, fraction),
    caption(
      label,
      total > 0 && `${Math.floor(100 * fraction)}%`,
      total > done ? `${format.count(done)} of ${format.count(total)}` : done > 0 && `${format.count(done)} so far`,
      perSecond > 0 && `${format.count(perSecond)}/s`,
      secondsLeft > 0 && `${format.duration(secondsLeft)} left`),
  ];
}

function swapProgress(swap) {
  if (swap.state !== 'CUT_OVER') return progressBar(format.words(swap.phase), swap.progress);
  return [
    bar('progressbar', 'Cut over', 1, 'good'),
    caption(
      `Cutover paused writes for ${format.duration(swap.pauseMillis / 1000)}`,
      swap.changedKeys != null && `${format.plural(swap.changedKeys, 'key')} changed since`),
  ];
}

function swapRow(swap, swaps) {
  const route = [chip(swap.servingInstance), ' → ', chip(swap.otherInstance)];
  if (['CUT_OVER', 'FINISHING'].includes(swap.state)) route.reverse();
  const members = swaps.filter((other) => other.id === swap.id);
  return el('.task', { key: swap.id + swap.table },
    el('div',
      el('strong', format.tableName(swap.account, swap.table)),
      el('.caption', route, members.length > 1 && ` with ${format.plural(members.length - 1, 'other')}`)),
    badge(swap.state),
    el('div', swapProgress(swap), problem(swap.problem)),
    el('.actions', ACTIONS_BY_STATE[swap.state]?.map((action) => swapButton(action, members))));
}

function jobRow(job) {
  return el('.task', { key: job.id },
    el('div', el('strong', format.tableName(job.account, job.table)), caption(kindOf(job))),
    badge(job.state),
    el('div', progressBar(format.words(job.state), job.progress), problem(job.problem)));
}

function backfillRow(backfill) {
  return el('.task',
    el('div', el('strong', backfill.table), caption(`Index ${backfill.index}`)),
    badge(backfill.state),
    el('div', progressBar('Scanning', { done: backfill.items }), problem(backfill.problem)));
}

/** Lists the open swaps and the unfinished jobs. */
export function activity() {
  return card('Swaps and jobs', null, withData(['swaps', 'jobs', 'poller'], (swaps, jobs, poller) => {
    const rows = [
      ...swaps.filter((swap) => swap.state !== 'ENDED').map((swap) => swapRow(swap, swaps)),
      ...jobs.filter((job) => !job.finished).map(jobRow),
      // A backfill with a problem is also a job, on every server.
      ...poller.backfills
        .filter((backfill) => !jobs.some((job) => job.kind === 'backfill' && job.table === backfill.table))
        .map(backfillRow),
    ];
    return rows.length > 0 ? rows : empty('Nothing is running',
      'Swaps, backups, restores and index backfills appear here. Start a swap under ',
      el('a', { href: '#tables' }, 'Tables'), '.');
  }));
}

function endedSwaps(swaps) {
  const ended = swaps.filter((swap) => swap.state === 'ENDED');
  return ended.length === 0 ? empty('No swap ended in the last day') : table(ended, {
    Table: (swap) => [el('strong', format.tableName(swap.account, swap.table)), problem(swap.problem)],
    Outcome: (swap) => (swap.cutovers === 0 ? 'Aborted' : `Finished after ${format.plural(swap.cutovers, 'cutover')}`),
    'Served by': (swap) => chip(swap.servingInstance),
    '#Started': (swap) => format.time(swap.startedAt),
    '#Ended': (swap) => format.time(swap.updatedAt),
  });
}

function endedJobs(jobs) {
  const ended = jobs.filter((job) => job.finished).slice(-MAX_ENDED_JOBS).reverse();
  return ended.length === 0 ? empty('No job ended in the last day') : table(ended, {
    Table: (job) => [el('strong', format.tableName(job.account, job.table)), problem(job.problem)],
    Job: kindOf,
    Outcome: (job) => badge(job.state),
    '#Items': (job) => format.count(job.progress.done),
    '#Size': (job) => format.bytes(job.bytes),
    '#Started': (job) => format.time(job.startedAt),
  });
}

export const JobsPage = () => [
  activity(),
  card('Ended swaps', 'Last 24 hours', withData('swaps', endedSwaps)),
  card('Ended jobs', `Last 24 hours, up to ${MAX_ENDED_JOBS}`, withData('jobs', endedJobs)),
];
