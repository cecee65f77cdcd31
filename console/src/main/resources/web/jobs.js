// Swaps and other background jobs.

import { swapButton } from './dialogs.js';
import * as format from './format.js';
import { cancelButton } from './recovery-dialogs.js';
import { use } from './store.js';
import { badge, bar, caption, card, chip, el, empty, paged, problem, table, tableLink, withData } from './ui.js';

const PAGE_SIZE = 20;
const RECENT_MILLIS = 600_000;
const CANCELABLE = ['backup', 'restore', 'import', 'export', 'verify'];
const ACTIONS_BY_STATE = { MOVING: ['abort'], CUT_OVER: ['back', 'finish'] };

const KINDS = { delete: 'Backup deletion', backfill: 'Index backfill', ttl: 'TTL deletion', verify: 'Verification' };

const kindOf = (job) => KINDS[job.kind] ?? format.words(job.kind);
const stateOf = (job) => badge(job.state === 'COMPLETED' && job.problem ? 'WARNING' : job.state);
const nameOf = ({ account, table: name }) => el('strong', tableLink(account, name));

/** A schedule can queue a backup of every table at once. */
const runningFirst = (jobs) =>
  jobs.filter((job) => !job.finished).sort((a, b) => (a.state === 'QUEUED') - (b.state === 'QUEUED'));

export function progressBar(label, { done, total, perSecond, secondsLeft }) {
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
  const actions = members.some((member) => member.needsRecovery) ? [] : ACTIONS_BY_STATE[swap.state];
  return el('.task', { key: swap.id + swap.table },
    el('div',
      nameOf(swap),
      el('.caption', route, members.length > 1 && ` with ${format.plural(members.length - 1, 'other')}`)),
    badge(swap.needsRecovery ? 'NEEDS_RECOVERY' : swap.state),
    el('div', swapProgress(swap), problem(swap.problem)),
    el('.actions', actions?.map((action) => swapButton(action, members))));
}

function jobRow(job) {
  return el('.task', { key: job.id },
    el('div', nameOf(job), caption(kindOf(job))),
    stateOf(job),
    el('div',
      job.finished
        ? caption(format.plural(job.progress.done, 'item'), `Started ${format.time(job.startedAt)}`)
        : progressBar(format.words(job.state), job.progress),
      problem(job.problem)),
    el('.actions', !job.finished && job.state !== 'STOPPING' && CANCELABLE.includes(job.kind) && cancelButton(job)));
}

/** Lists the open swaps and jobs that pass a test, and the last ended job if it is recent or failed. May be null. */
export function recentJobs(test) {
  const jobs = use('jobs').data?.filter(test) ?? [];
  const last = jobs.findLast((job) => job.finished);
  const matters = last && (last.state === 'FAILED' || Date.now() - Date.parse(last.startedAt) < RECENT_MILLIS);
  const swaps = use('swaps').data ?? [];
  const rows = [
    ...swaps.filter((swap) => swap.state !== 'ENDED' && test(swap)).map((swap) => swapRow(swap, swaps)),
    ...[...runningFirst(jobs), ...(matters ? [last] : [])].map(jobRow),
  ];
  return rows.length === 0 ? null : card('Jobs', el('a', { href: '#jobs' }, 'All jobs'),
    withData('jobs', () => paged('recent', rows, PAGE_SIZE / 4, (page) => page)));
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
      ...runningFirst(jobs).map(jobRow),
      // A backfill with a problem is also a job, on every server.
      ...poller.backfills
        .filter((backfill) => !jobs.some((job) => job.kind === 'backfill' && job.table === backfill.table))
        .map(backfillRow),
    ];
    return rows.length > 0 ? paged('activity', rows, PAGE_SIZE, (page) => page) : empty('Nothing is running',
      'Swaps, backups, restores and index backfills appear here. Start a swap under ',
      el('a', { href: '#tables' }, 'Tables'), '.');
  }));
}

function endedSwaps(swaps) {
  const ended = swaps.filter((swap) => swap.state === 'ENDED');
  return ended.length === 0 ? empty('No swap ended in the last day') : table(ended, {
    Table: (swap) => [nameOf(swap), problem(swap.problem)],
    Outcome: (swap) => (swap.cutovers === 0 ? 'Aborted' : `Finished after ${format.plural(swap.cutovers, 'cutover')}`),
    'Served by': (swap) => chip(swap.servingInstance),
    '#Started': (swap) => format.time(swap.startedAt),
    '#Ended': (swap) => format.time(swap.updatedAt),
  });
}

function endedJobs(jobs) {
  const ended = jobs.filter((job) => job.finished).reverse();
  if (ended.length === 0) return empty('No job ended in the last day');
  return paged('ended', ended, PAGE_SIZE, (page) => table(page, {
    Table: (job) => [nameOf(job), problem(job.problem)],
    Job: kindOf,
    Outcome: stateOf,
    '#Items': (job) => format.count(job.progress.done),
    '#Size': (job) => job.kind !== 'verify' && format.bytes(job.bytes),
    '#Started': (job) => format.time(job.startedAt),
  }));
}

export const JobsPage = () => [
  activity(),
  card('Ended swaps', 'Last 24 hours', withData('swaps', endedSwaps)),
  card('Ended jobs', 'Last 24 hours', withData('jobs', endedJobs)),
];
