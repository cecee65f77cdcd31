// The servers of the deployment, as each last reported itself.

import * as format from './format.js';
import { badge, caption, card, el, facts, notice, problem, when, withData } from './ui.js';

const serverRow = (server) => el('.task.wide', { key: server.id },
  el('div', el('strong', server.host), server.self && el('span.tag', 'this server'), caption(server.id)),
  badge(server.health),
  el('div',
    `Version ${server.version}`,
    caption(server.address || 'No endpoint'),
    caption(['Last contact ', when(server.lastContact)]),
    server.health === 'UNREACHABLE' ? problem('It has stopped reporting.')
      : server.activity.findings.map(finding => problem(`${finding.check}: ${finding.detail}`))));

/** Compares the bundles of the servers, and lists first those that differ. */
function bundles(servers) {
  const differs = (name) => servers.some((server) => server.bundles[name] !== servers[0].bundles[name]);
  const names = [...new Set(servers.flatMap((server) => Object.keys(server.bundles)))]
    .sort((a, b) => differs(b) - differs(a) || a.localeCompare(b));
  const different = names.filter(differs).length;
  const summary = different > 0 ? el('span.badge.warn', `${different} of ${names.length} differ`)
    : servers.length > 1 && 'The same on every server';
  const version = (name) => (server) =>
    el('div', el('span.caption', `${server.host} ${server.id} `), server.bundles[name] ?? 'Missing');
  const versions = (name) => (differs(name) ? servers.map(version(name)) : servers[0].bundles[name]);
  return card('Bundles', summary,
    facts(names.map((name) => [[name, differs(name) && el('span.tag.differs', 'differs')], versions(name)])));
}

export const ServersPage = () => withData('servers', ({ servers, problem: incomplete }) => el('.stack',
  card(incomplete && servers.length === 1 ? 'This server' : format.plural(servers.length, 'server'), 'Each reports every 10 seconds',
    incomplete && notice('bad', incomplete), servers.map(serverRow)),
  bundles(servers)));
