// The entry point: navigation, the frame around each page, and the polling loop.

import { AccessPage } from './access.js';
import { BackendsPage } from './backends.js';
import { Modal, SignIn, showSignIn } from './dialogs.js';
import * as format from './format.js';
import { HealthPage, healthBadge, healthBanner } from './health.js';
import { ItemsPage } from './items.js';
import { JobsPage } from './jobs.js';
import { MigrationsPage } from './migrations.js';
import { OverviewPage } from './overview.js';
import { PluginsPage } from './plugins.js';
import { PollerPage } from './poller.js';
import { RecoveryPage } from './recovery.js';
import { ServersPage } from './servers.js';
import { currentUser, dialog, onChange, poll, resources, showDialog, signIn, signOut, trackUse, used } from './store.js';
import { TablePage } from './table.js';
import { TablesPage } from './tables.js';
import { button, el, h, notice, render, withData } from './ui.js';

const TICK_MILLIS = 100;

const root = /** @type {HTMLElement} */ (document.getElementById('app'));

/** A page polls the resources that it shows, and those in `reads`. An `ofTable` view serves #page/ACCOUNT/TABLE. */
const PAGES = [
  { title: 'Overview', view: OverviewPage },
  { title: 'Tables', view: TablesPage, ofTable: TablePage, reads: ['backends', 'metrics'] },
  { title: 'Items', view: ItemsPage, ofTable: ItemsPage },
  { title: 'Access', view: AccessPage },
  { title: 'Recovery', view: RecoveryPage, reads: ['tables', 'backends'] },
  { title: 'Migrations', view: MigrationsPage },
  { title: 'Jobs', view: JobsPage },
  { title: 'Servers', view: ServersPage },
  { title: 'Backends', view: BackendsPage },
  { title: 'Plugins', view: PluginsPage },
  { title: 'Poller', view: PollerPage },
  { title: 'Health', view: HealthPage },
];

const hashOf = (page) => `#${page.title.toLowerCase()}`;

function currentRoute() {
  const [, hash, account, name] = /^(#\w+)(?:\/(\d{12})\/([\w.-]{3,255}))?$/.exec(location.hash) ?? [];
  const page = PAGES.find((each) => hashOf(each) === hash) ?? PAGES[0];
  const view = (name && page.ofTable) || page.view;
  return { page, view, account, name, title: view === TablePage ? format.tableName(account, name) : page.title };
}

const brand = () => el('.brand', el('img', { src: 'logo.svg', alt: '' }), 'Stillpoint');

function topBar(current) {
  const link = (page) => el('a', { href: hashOf(page), 'aria-current': page === current ? 'page' : null }, page.title);
  return el('header.top',
    brand(),
    el('nav', PAGES.map(link)),
    el('.account',
      el('span', currentUser() ? `Signed in as ${currentUser()}` : 'Read-only'),
      currentUser() ? button('Sign out', signOut) : button('Sign in', showSignIn)));
}

function frame({ page, view, account, name, title }) {
  const { data, error } = resources.session;
  if (!data?.mayRead) {
    return el('main.entry', brand(), el('.card', withData('session', () => h(SignIn, { cancel: null }))));
  }
  const banner = error
    ? notice('bad', el('strong', error), ' Showing the last known state while the console reconnects.')
    : page.view !== HealthPage && healthBanner();
  return [
    topBar(page),
    el('main.stack',
      el('.title', el('h1', { tabindex: -1 }, title), el('span.caption', location.host), healthBadge()),
      banner,
      h(view, { key: location.hash, account, name })),
    dialog && h(Modal, null, dialog),
  ];
}

/** A hidden tab reads only the request counts, which touch no database. */
const pollVisible = () =>
  poll(['requests', ...(document.hidden ? [] : [...used, ...(currentRoute().page.reads ?? []), 'health'])]);

function update() {
  document.title = `${currentRoute().title} · Stillpoint`;
  trackUse(() => render(frame(currentRoute()), root));
  pollVisible();
}

/** Signs in with the link that --dev prints, and takes its token out of the address bar. */
function followSignInLink() {
  const [, token] = /^#sign-in=([\w-]+)$/.exec(location.hash) ?? [];
  if (!token) return;
  history.replaceState(null, '', '#items');
  signIn(token).catch(showSignIn);
}

onChange(update);
followSignInLink();
addEventListener('hashchange', () => {
  followSignInLink();
  showDialog(null);
  // The Tab key continues in the new page, and a screen reader announces it.
  setTimeout(() => document.querySelector('h1')?.focus({ preventScroll: true }));
  scrollTo(0, 0);
});
setInterval(pollVisible, TICK_MILLIS);
update();
