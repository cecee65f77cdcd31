// Swaps and other background jobs.

import { swapButton } from './dialogs.js';
import * as format from './format.js';
import { cancelButton } from './recovery-dialogs.js';
import { may, now, use } from './store.js';
import { badge, bar, caption, card, chip, el, empty, paged, problem, table, tableLink, when, withData } from './ui.js';

const PAGE_SIZE = 20;
const RECENT_MILLIS = 600_000;

const stateOf = (job) => {
  if (job.stalled) return badge('STALLED');
  return badge(job.stage === 'COMPLETED' && job.problemCode !== 'NONE' ? 'WARNING' : job.state);
};
const isRollout = (job) => job.kind === 'rollout';
const withoutTable = (job) => (isRollout(job) ? 'All servers' : 'No table');
const nameOf = (job) => el('strong', job.table === '' ? withoutTable(job) : tableLink(job.account, job.table));
const amount = (job) => format.plural(job.progress.done, isRollout(job) ? 'server' : 'item');

const STAGE_ORDER = ['HALTED', 'RUNNING', 'QUEUED', 'CONTINUOUS'];

/** A schedule can queue a backup of every table at once. Swaps have rows of their own, which show their route. */
const runningFirst = (jobs) => jobs.filter((job) => !job.finished && job.kind !== 'swap')
  .sort((a, b) => STAGE_ORDER.indexOf(a.stage) - STAGE_ORDER.indexOf(b.stage));

export function progressBar(label, { done, total, perSecond, secondsLeft }) {
  const fraction = total > 0 ? Math.min(1, done / total) : null;
  return [
    bar('progressbar', label, fraction),
    caption(
      label,
      fraction != null && `${Math.floor(100 * fraction)}%`,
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
  const stalled = use('jobs').data?.some((job) => job.kind === 'swap' && job.stalled
    && job.account === swap.account && job.table === swap.table);
  const state = stalled ? 'STALLED' : swap.state;
  return el('.task', { key: swap.id + swap.table },
    el('div',
      nameOf(swap),
      el('.caption', route, members.length > 1 && ` with ${format.plural(members.length - 1, 'other')}`)),
    badge(swap.needsRecovery ? 'NEEDS_RECOVERY' : state),
    el('div', swapProgress(swap), problem(swap.problem)),
    el('.actions', swap.actions.filter((action) => may('ADMINISTER', action === 'BACK' ? 'MOVE_TABLES' : 'VIEW'))
      .map((action) => swapButton(action.toLowerCase(), members))));
}

function jobRow(job) {
  return el('.task', { key: job.id },
    el('div', nameOf(job), caption(job.title)),
    stateOf(job),
    el('div',
      job.finished || ['CONTINUOUS', 'HALTED'].includes(job.stage)
        ? caption(amount(job), ['Started ', when(job.startedAt)])
        : progressBar(format.words(job.state), job.progress),
      problem(job.problem)),
    el('.actions', job.actions.includes('CANCEL') && may('ADMINISTER') && cancelButton(job)));
}

/** Returns a row for each open swap and job that passes a test, and for the last ended job if it is recent or failed. */
export function jobRows(test) {
  const isRoutine = (job) => job.stage === 'CONTINUOUS' && !job.problem;
  const jobs = use('jobs').data?.filter((job) => test(job) && !isRoutine(job)) ?? [];
  const last = jobs.findLast((job) => job.finished && job.kind !== 'swap');
  const matters = last && (last.stage === 'FAILED' || now() - Date.parse(last.startedAt) < RECENT_MILLIS);
  const swaps = use('swaps').data ?? [];
  return [
    ...swaps.filter((swap) => swap.state !== 'ENDED' && test(swap)).map((swap) => swapRow(swap, swaps)),
    ...[...runningFirst(jobs), ...(matters ? [last] : [])].map(jobRow),
  ];
}

/** Shows the jobRows in a card, or returns null if there are none. */
export function recentJobs(test) {
  const rows = jobRows(test);
  return rows.length === 0 ? null : card('Jobs', el('a', { href: '#jobs' }, 'All jobs'),
    withData('jobs', () => paged('recent', rows, PAGE_SIZE / 4, (page) => page)));
}

/** Lists the open swaps and the unfinished jobs. */
export function activity() {
  return card('Swaps and jobs', null, withData(['swaps', 'jobs'], (swaps, jobs) => {
    const rows = [
      ...swaps.filter((swap) => swap.state !== 'ENDED').map((swap) => swapRow(swap, swaps)),
      ...runningFirst(jobs).map(jobRow),
    ];
    return rows.length > 0 ? paged('activity', rows, PAGE_SIZE, (page) => page) : empty('Nothing is running',
      'Swaps, backups, restores, index backfills and other jobs appear here. Start a swap under ',
      el('a', { href: '#tables' }, 'Tables'), '.');
  }));
}

function endedSwaps(swaps) {
  const ended = swaps.filter((swap) => swap.state === 'ENDED');
  return ended.length === 0 ? empty('No swap ended in the last day') : table(ended, {
    Table: (swap) => [nameOf(swap), problem(swap.problem)],
    Outcome: (swap) => (swap.cutovers === 0 ? 'Aborted' : `Finished after ${format.plural(swap.cutovers, 'cutover')}`),
    'Served by': (swap) => chip(swap.servingInstance),
    '#Started': (swap) => when(swap.startedAt),
    '#Ended': (swap) => when(swap.updatedAt),
  });
}

function endedJobs(jobs) {
  const ended = jobs.filter((job) => job.finished && job.kind !== 'swap').reverse();
  if (ended.length === 0) return empty('No job ended in the last day');
  return paged('ended', ended, PAGE_SIZE, (page) => table(page, {
    Table: (job) => [nameOf(job), problem(job.problem)],
    Job: (job) => job.title,
    Outcome: stateOf,
    '#Items': (job) => !isRollout(job) && format.count(job.progress.done),
    '#Size': (job) => job.bytes > 0 && format.bytes(job.bytes),
    '#Started': (job) => when(job.startedAt),
  }));
}

export const JobsPage = () => [
  activity(),
  card('Ended swaps', 'Last 24 hours', withData('swaps', endedSwaps)),
  card('Ended jobs', 'Last 24 hours', withData('jobs', endedJobs)),
];

/** Shows the running rollout and the last one, if there is either. */
export const rollouts = () => recentJobs(isRollout);
