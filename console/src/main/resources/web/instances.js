// Backend instances: their tables, what holds their permits and slots, and what their drops wait for.

import { isServing, moveButton } from './dialogs.js';
import * as format from './format.js';
import { addButton, instanceButtons } from './instance-dialogs.js';
import { jobRows, rollouts } from './jobs.js';
import { dropRows, isDropGauge } from './poller.js';
import { closeSnapshotButton, exportButton } from './recovery-dialogs.js';
import { resources, traffic, use } from './store.js';
import {
  badge, bar, caption, card, el, empty, facts, notice, paged, problem, table, tableLink, when, withData,
} from './ui.js';

const PAGE_SIZE = 5;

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

export function instanceTable(instances) {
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

const part = (title, aside, rows, none) => el('section.part',
  el('header', el('h3', title), aside),
  rows.length === 0 ? el('p.caption', none) : paged(title, rows, PAGE_SIZE, (page) => page));

const tableRow = (row) => el('.holder', { key: `${row.account}/${row.name}` },
  el('strong', tableLink(row.account, row.name)),
  el('div', row.status === 'ACTIVE' ? caption(row.items != null && format.plural(row.items, 'item')) : badge(row.status)),
  el('.actions', isServing(row.status) && exportButton(row.account, row.name), moveButton([row])));

const snapshotRow = (snapshot) => el('.holder', { key: snapshot.id },
  el('div', el('strong', `Snapshot ${snapshot.id}`), caption(format.tableName(snapshot.account, snapshot.table))),
  el('div', snapshot.purpose, caption(['Opened ', when(snapshot.openedAt)], `${format.plural(snapshot.items, 'item')} read`)),
  closeSnapshotButton(snapshot));

const slotRow = (role) => (work) =>
  el('.holder', el('strong', role), el('div', work), el('a.button', { href: '#jobs' }, 'Jobs'));

/** Shows the state of an instance first, and keeps its fixed properties and gauges folded. */
function instanceCard(instance, forms) {
  const { summary, details } = instance;
  const own = (rows) => rows?.filter((row) => row.instance === summary.instance) ?? [];
  const tables = own(use('tables').data);
  const drops = own(use('poller').data?.drops);
  const names = new Set(tables.map((row) => `${row.account}/${row.name}`));
  const jobs = jobRows((job) => names.has(`${job.account}/${job.table}`));
  const definition = forms?.instances.find((each) => each.name === summary.instance);
  const slots = details ? [...details.slotHolders.map(slotRow('Holds')), ...details.slotWaiters.map(slotRow('Waits'))] : [];
  return card([name(summary), ' ', el('span.caption', summary.bundle)],
    [forms && instanceButtons(forms, summary.instance), status(summary)],
    summary.reason && notice('bad', summary.reason),
    ...(details?.warnings ?? []).map((warning) => notice('warn', warning)),
    el('.parts',
      part('Tables', caption(format.count(tables.length)), tables.map(tableRow), 'No table is on this instance.'),
      el('div',
        part('Snapshot permits', METERS['Snapshot permits used'](instance), own(use('snapshots').data).map(snapshotRow),
          'This server has no open snapshot.'),
        part('Slots', METERS['Slots used'](instance), slots, 'No long job holds a slot.'))),
    drops.length > 0 && part('Deferred drops', null, dropRows(drops)),
    jobs.length > 0 && part('Jobs', null, jobs),
    el('details', el('summary', 'Limits and gauges'),
      facts([['Owner', owners(definition)]]),
      details && facts([
        ...(details.primary ? [['Primary', details.primary]] : []),
        ['Calls in flight', METERS['Calls in flight'](instance)],
        ['Storage contract', details.contract],
        ['Durable', summary.durable ? 'Yes' : 'No, in memory'],
        ['Largest batch', `${format.count(details.maxBatchEntries)} entries, ${format.bytes(details.maxBatchBytes)}`],
        ...details.gauges
          .filter((gauge) => !isDropGauge(gauge))
          .map((gauge) => [gauge.description, format.measurement(gauge)]),
      ])));
}

export function InstancesPage() {
  const forms = use('instances').data;
  // A failed read must not look like an empty list.
  const errors = new Set(['tables', 'snapshots', 'poller'].map((each) => use(each).error).filter(Boolean));
  const cards = (instances) => el('.stack', instances.map((instance) => instanceCard(instance, forms)),
    forms?.instances.filter((each) => !each.inEffect).map(unopenedCard), forms && settingsCard(forms.settings));
  return [
    el('.toolbar', caption('Permits, slots and snapshots are those of this server.'), forms && addButton(forms)),
    rollouts(),
    !resources.session.error && [...errors].map((error) => notice('bad', error)),
    withData('backends', (instances) => (instances.length === 0 ? none() : cards(instances))),
  ];
}
