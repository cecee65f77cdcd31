import * as format from './format.js';
import { resources } from './store.js';
import { badge, card, el, notice, withData } from './ui.js';

const SEVERITIES = ['FAILED', 'WARNING', 'OK'];

/** Checks whose failure makes others fail too. */
const ROOT_CAUSES = ['engine', 'instances'];

const rank = (result) => 2 * SEVERITIES.indexOf(result.status) + (ROOT_CAUSES.includes(result.check) ? 0 : 1);
const worstFirst = (results) => [...results].sort((a, b) => rank(a) - rank(b));
const problems = () => worstFirst(resources.health.data ?? []).filter((result) => !result.ok);
/** @returns {import('./ui.js').Tone} */
const toneOf = (result) => (result.status === 'FAILED' ? 'bad' : 'warn');

/** Summarizes the checks in a link to the health page. */
export function healthBadge() {
  const link = (tone, text) => el(`a.badge.${tone}`, { href: '#health' }, text);
  const found = problems();
  if (resources.session.error) return link('bad', 'Disconnected');
  if (resources.health.error) return link('warn', 'Health unknown');
  if (!resources.health.data) return link('plain', 'Checking');
  return found.length === 0 ? link('good', 'Healthy') : link(toneOf(found[0]), format.plural(found.length, 'problem'));
}

/** Shows the most severe problem, if there is one. */
export function healthBanner() {
  const [worst, ...others] = problems();
  return worst && notice(toneOf(worst), el('strong', `${format.words(worst.check)}: `), worst.detail, ' ',
    others.length > 0 && el('a', { href: '#health' }, `See ${others.length} more`));
}

const checkRow = (result) =>
  el('.task.wide', el('strong', format.words(result.check)), badge(result.status), el('div', result.detail));

export const HealthPage = () =>
  card('Checks', 'Run about every 10 seconds', withData('health', (results) => worstFirst(results).map(checkRow)));
