// Backend instances with their limits and load.

import * as format from './format.js';
import { addButton, instanceButtons } from './instance-dialogs.js';
import { rollouts } from './jobs.js';
import { isDropGauge } from './poller.js';
import { traffic, use } from './store.js';
import { badge, bar, card, el, empty, facts, notice, problem, table, withData } from './ui.js';

function meter(label, used, limit) {
  if (used == null || !limit) return format.UNKNOWN;
  return el('.meter', bar('meter', label, used / limit, used < limit ? 'good' : 'warn'), `${used} of ${limit}`);
}

const inUse = (label, limit, free) => meter(label, free == null ? null : limit - free, limit);

const METERS = {
  'Calls in flight': ({ details }) => meter('Calls', details?.callsInFlight, details?.concurrency),
  'Snapshot permits used': ({ details }) => inUse('Permits', details?.permits, details?.freePermits),
  'Slots used': ({ details }) => inUse('Slots', details?.slots, details?.freeSlots),
};

const status = (summary) => badge(summary.status === 'SERVING' && summary.reason ? 'DEGRADED' : summary.status);
const name = (summary) => [el('strong', summary.instance), summary.home && el('span.tag', 'home')];
const version = (summary) => [summary.backend, ' ', el('span.caption', summary.bundle.split(' ')[1])];
const none = () => empty('No backend instances', 'Configure one in a file such as etc/io.stillpoint.sqlite-local.cfg.');

export function backendTable(instances) {
  return instances.length === 0 ? none() : table(instances, {
    Instance: ({ summary, details }) => [name(summary), problem(summary.reason ?? details?.warnings?.[0])],
    Backend: ({ summary }) => version(summary),
    Status: ({ summary }) => status(summary),
    ...METERS,
    '#Requests/s': ({ summary }) => format.rate(traffic.recent((row) => row.instance === summary.instance).requests),
  });
}

const owners = (thing) => thing?.owners.map((owner) => owner.name).join(' and ') ?? format.UNKNOWN;

const unopenedCard = (instance) => card(el('strong', instance.name), null,
  notice('bad', 'This server has not opened the instance. See the health checks.'),
  facts([['Owner', owners(instance)]]));

const settingsCard = (settings) => settings.length > 0 && card('Settings', null, table(settings, {
  Setting: (setting) => setting.key,
  Owner: owners,
  Value: (setting) => setting.value ?? 'Not in effect',
}));

function backendCard(instance, forms) {
  const { summary, details } = instance;
  const definition = forms?.instances.find((each) => each.name === summary.instance);
  return card(name(summary), [forms && instanceButtons(forms, summary.instance), status(summary)],
    summary.reason && notice('bad', summary.reason),
    ...(details?.warnings ?? []).map((warning) => notice('warn', warning)),
    facts([['Bundle', summary.bundle || format.UNKNOWN], ['Owner', owners(definition)]]),
    details && facts([
      ...(details.primary ? [['Primary', details.primary]] : []),
      ...Object.entries(METERS).map(([label, view]) => [label, view(instance)]),
      ...details.slotHolders.map((holder) => ['Holds a slot', holder]),
      ...details.slotWaiters.map((waiter) => ['Waits for a slot', waiter]),
      ['Storage contract', details.contract],
      ['Durable', summary.durable ? 'Yes' : 'No, in memory'],
      ['Largest batch', `${format.count(details.maxBatchEntries)} entries, ${format.bytes(details.maxBatchBytes)}`],
      ...details.gauges
        .filter((gauge) => !isDropGauge(gauge))
        .map((gauge) => [gauge.description, format.measurement(gauge)]),
    ]));
}

export function BackendsPage() {
  const forms = use('instances').data;
  const cards = (instances) => el('.columns', instances.map((instance) => backendCard(instance, forms)),
    forms?.instances.filter((each) => !each.inEffect).map(unopenedCard), forms && settingsCard(forms.settings));
  return [
    forms && el('.actions', addButton(forms)),
    rollouts(),
    withData('backends', (instances) => (instances.length === 0 ? none() : cards(instances))),
  ];
}
