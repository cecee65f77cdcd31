// The plan of the command recover. The page only shows it, because some remedies need a shell on the server's machine.

import { currentUser } from './store.js';
import { card, el, notice, paged, withData } from './ui.js';

const PAGE_SIZE = 10;

const command = (text) => el('pre.json', `stillpoint ${text}`);

function label(remedy) {
  if (remedy.selected) return el('span.badge.good', 'Planned');
  if (remedy.consent === 'DISCARDS_WRITES') return el('span.badge.bad', 'Discards writes');
  return el('span.badge.warn', 'Choice');
}

const findingRow = (finding) => el('.finding', { key: finding.subject },
  el('strong', finding.subject),
  el('p', finding.problem),
  finding.remedies.map((remedy) => [
    el('p', label(remedy), ' ', remedy.effect),
    !remedy.selected && command(remedy.command),
  ]));

function planView({ findings, unexamined, command: confirmation }) {
  if (findings.length === 0 && unexamined.length === 0) return el('p.finding', 'Nothing needs recovery.');
  return [
    unexamined.map((sentence) => notice('warn', sentence)),
    paged('findings', findings, PAGE_SIZE, (page) => page.map(findingRow)),
    confirmation && el('.finding', el('strong', 'To apply what is planned'), command(confirmation)),
  ];
}

export const RecoveryPage = () =>
  card('Recovery plan', 'For a restored, cloned or lost database',
    currentUser() ? withData('recovery', planView) : el('p.finding', 'Sign in to see the plan.'));
