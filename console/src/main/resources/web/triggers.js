// The stream triggers of a table. The shell creates and deletes them.

import * as format from './format.js';
import { currentUser } from './store.js';
import { badge, caption, card, chip, el, empty, problem, when, withData } from './ui.js';

const settings = ({ batchSize, batchingWindowMillis, concurrency, deadLetterTable }) => caption(
  `Up to ${format.plural(batchSize, 'record')} per call`,
  batchingWindowMillis > 0 && `Batching window ${format.duration(batchingWindowMillis / 1000)}`,
  concurrency && `${format.plural(concurrency, 'call')} at a time`,
  deadLetterTable && `Dead letters go to ${deadLetterTable}`);

const counts = ({ definition, delivered, filtered, deadLetters }) => caption(
  `${format.count(delivered)} delivered`,
  definition.filters.length > 0 && `${format.count(filtered)} filtered out`,
  definition.deadLetterTable && format.plural(deadLetters, 'dead letter'));

const quote = (label, text) => el('div', caption(label), el('pre', format.visible(text)));

const triggerRow = (trigger) => el('.task.wide.change', { key: trigger.id },
  el('div', el('strong', trigger.id), counts(trigger), caption(`Lag ${format.duration(trigger.lagMillis / 1000)}`)),
  badge(trigger.state),
  el('.details',
    el('div', trigger.definition.url, settings(trigger.definition), problem(trigger.problem)),
    trigger.definition.filters.map((pattern, index) => quote(index === 0 ? 'Filter' : 'or', pattern)),
    trigger.lastError && quote(['Last error, ', when(trigger.lastError.time)], trigger.lastError.text)));

const triggerList = (triggers) => (triggers.length === 0
  ? empty('This table has no trigger', 'Send its stream to a function with ', chip('trigger:create'), '.')
  : triggers.map(triggerRow));

/** Shows the triggers whose definitions pass a test. */
export const triggersOf = (test) => card('Triggers', null, currentUser()
  ? withData('triggers', (triggers) => triggerList(triggers.filter(({ definition }) => test(definition))))
  : empty('Sign in to see triggers'));
