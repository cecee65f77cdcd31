// The entry point: navigation, the frame around each page, and the polling loop.

import { BackendsPage } from './backends.js';
import { Modal, SignIn, showSignIn } from './dialogs.js';
import { HealthPage, healthBadge, healthBanner } from './health.js';
import { JobsPage } from './jobs.js';
import { OverviewPage } from './overview.js';
import { PluginsPage } from './plugins.js';
import { PollerPage } from './poller.js';
import { currentUser, dialog, onChange, poll, resources, signOut } from './store.js';
import { TablesPage } from './tables.js';
import { button, el, h, notice, render, withData } from './ui.js';

const TICK_MILLIS = 100;

/** Each page lists the resources to poll while it is visible. */
const PAGES = [
  { title: 'Overview', view: OverviewPage, reads: ['backends', 'swaps', 'jobs', 'poller'] },
  { title: 'Tables', view: TablesPage, reads: ['tables', 'backends', 'metrics'] },
  { title: 'Backends', view: BackendsPage, reads: ['backends'] },
  { title: 'Plugins', view: PluginsPage, reads: ['plugins', 'backends'] },
  { title: 'Jobs', view: JobsPage, reads: ['swaps', 'jobs', 'poller'] },
  { title: 'Poller', view: PollerPage, reads: ['poller', 'backends'] },
  { title: 'Health', view: HealthPage, reads: [] },
];

const hashOf = (page) => `#${page.title.toLowerCase()}`;
const currentPage = () => PAGES.find((page) => hashOf(page) === location.hash) ?? PAGES[0];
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

function frame(page) {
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
      el('.title', el('h1', page.title), el('span.caption', location.host), healthBadge()),
      banner,
      h(page.view)),
    dialog && h(Modal, null, dialog),
  ];
}

/** A hidden tab reads only the request counts, which touch no database. */
const pollVisible = () => poll(['requests', ...(document.hidden ? [] : [...currentPage().reads, 'health'])]);

function update() {
  document.title = `${currentPage().title} · Stillpoint`;
  render(frame(currentPage()), document.getElementById('app'));
  pollVisible();
}

onChange(update);
addEventListener('hashchange', update);
setInterval(pollVisible, TICK_MILLIS);
update();
