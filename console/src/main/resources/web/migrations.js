// Migrations from other DynamoDB endpoints. The shell starts and ends them.

import * as format from './format.js';
import { progressBar } from './jobs.js';
import { use } from './store.js';
import { badge, bar, caption, card, chip, el, empty, paged, problem, tableLink, when, withData } from './ui.js';

const PAGE_SIZE = 20;

const NEXT_STEPS = {
  FINISH: 'Read-only. Stop writing to the source, and then run migration:finish.',
  RESYNC: 'The copy has missed changes. Run migration:resync.',
};
const ADVICE = {
  FINISHING: 'Keep the writers of the source stopped.',
  FINISHED: 'The table is writable, and no longer follows the source.',
};

const pause = ({ actions, comparisonTimeMillis }) => actions.includes('FINISH') && comparisonTimeMillis > 0 &&
  caption(`Finishing compares again, which takes about ${format.duration(comparisonTimeMillis / 1000)}.`);

function progress({ state, progress: scanned, compared, differences }) {
  if (state === 'FINISHING' && scanned.elapsedMillis > 0) return progressBar('Final comparison', scanned);
  if (['COPYING', 'COMPARING'].includes(state)) return progressBar(format.words(state), scanned);
  return [
    bar('progressbar', 'Copy', 1, ['STOPPED', 'UNAVAILABLE', 'UNSIGNED'].includes(state) ? 'bad' : 'good'),
    compared ? caption(['Compared ', when(compared)], `${format.plural(differences, 'item')} repaired`)
      : caption('Not compared yet'),
  ];
}

const migrationRow = (migration) => el('.task', { key: `${migration.account}/${migration.table}` },
  el('div',
    el('strong', tableLink(migration.account, migration.table)),
    el('.caption', migration.source, ' → ', chip(migration.instance))),
  badge(migration.actions.includes('RESYNC') ? 'NEEDS_RESYNC' : migration.state),
  el('div',
    progress(migration),
    caption(ADVICE[migration.state], ...migration.actions.map((action) => NEXT_STEPS[action])),
    pause(migration),
    migration.notes.map((note) => caption(note)),
    problem(migration.problem)),
  el('.actions', migration.state !== 'FINISHED' &&
    [el('span.caption', 'Lag'), el('strong', format.duration(migration.lagMillis / 1000))]));

/** Shows the migrations that pass a test. Null without any. */
export function migrationsOf(test) {
  const found = use('migrations').data?.filter(test) ?? [];
  return found.length === 0 ? null : card('Migration', null, withData('migrations', () => found.map(migrationRow)));
}

export const MigrationsPage = () => card('Migrations', 'Open, or finished in the last 24 hours',
  withData('migrations', (migrations) => (migrations.length === 0
    ? empty('No table is being migrated', 'Copy a live table from DynamoDB with migration:start.')
    : paged('all', migrations, PAGE_SIZE, (page) => page.map(migrationRow)))));
