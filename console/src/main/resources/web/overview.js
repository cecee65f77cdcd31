import { Chart } from './chart.js';
import * as format from './format.js';
import { instanceTable } from './instances.js';
import { activity } from './jobs.js';
import { traffic, use } from './store.js';
import { badge, card, chip, el, empty, h, notice, table, tile, withData } from './ui.js';

const THROUGHPUT = {
  label: 'Throughput',
  format: format.rate,
  minScale: 4,
  series: [
    { key: 'requests', label: 'All', color: '--accent' },
    { key: 'clientErrors', label: '4xx', color: '--amber' },
    { key: 'serverErrors', label: '5xx', color: '--bad' },
  ],
};

const LATENCY = {
  label: 'Latency',
  format: format.duration,
  minScale: 0.001,
  series: [
    { key: 'p99', label: 'p99', color: '--busy' },
    { key: 'p50', label: 'Median', color: '--accent' },
  ],
};

function chart(options, unit) {
  // A canvas does not follow the style sheet, so a new color scheme needs a new chart.
  const key = matchMedia('(prefers-color-scheme: dark)').matches;
  return card(options.label, unit, withData('requests', () => h(Chart, { ...options, key, points: traffic.points })));
}

function operations({ counts }) {
  if (counts.length === 0) return empty('No requests yet', 'Point an AWS SDK or the AWS CLI at the endpoint.');
  const rows = counts
    .map(({ operation, instance }) => ({
      operation,
      instance,
      ...traffic.recent((row) => row.operation === operation && row.instance === instance),
    }))
    .sort((a, b) => a.operation.localeCompare(b.operation) || a.instance.localeCompare(b.instance));
  return table(rows, {
    Operation: (row) => el('strong', row.operation),
    Instance: (row) => (row.instance ? chip(row.instance) : format.UNKNOWN),
    '#Requests/s': (row) => format.rate(row.requests),
    '#4xx/s': (row) => format.rate(row.clientErrors),
    '#5xx/s': (row) => format.rate(row.serverErrors),
    '#Median': (row) => format.duration(row.p50),
    '#p99': (row) => format.duration(row.p99),
    '#Since start': (row) => format.count(row.total),
  });
}

/** Compares the servers, those with problems first. A lone server needs no list. */
function servers() {
  const { servers: all = [], problem } = use('servers').data ?? {};
  const rate = (server) => (['UNREACHABLE', 'UNKNOWN'].includes(server.health) ? null : server.activity.requestsPerSecond);
  const total = all.reduce((sum, server) => sum + (rate(server) ?? 0), 0);
  const rows = [...all].sort((a, b) => Number(a.health === 'OK') - Number(b.health === 'OK'));
  return all.length > 1 && card('Servers', `${format.rate(total)} requests per second to tables`,
    problem && notice('warn', problem),
    table(rows, {
      Server: (server) => [el('strong', server.host), ` ${server.id}`, server.self && el('span.tag', 'shown below')],
      Health: (server) => badge(server.health),
      '#Requests/s': (server) => format.rate(rate(server)),
    }));
}

export function OverviewPage() {
  const recent = traffic.recent();
  return [
    activity(),
    servers(),
    el('.tiles', { title: 'Last 10 seconds, on this server' },
      tile('Requests per second', format.rate(recent.requests)),
      tile('Median latency', format.duration(recent.p50)),
      tile('p99 latency', format.duration(recent.p99)),
      tile('Server errors per second', format.rate(recent.serverErrors), recent.serverErrors ? 'bad' : 'plain')),
    el('.columns', chart(THROUGHPUT, 'Requests per second'), chart(LATENCY, 'Time in the engine')),
    card('Instances', el('a', { href: '#instances' }, 'Details'), withData('backends', instanceTable)),
    card('Operations', 'Last 10 seconds', withData('requests', operations)),
  ];
}
