// Runs one query and pages through its results. Each run has its own component, so a late response changes nothing.

import * as format from './format.js';
import { mayEdit, showAdd, showDelete, showDuplicate } from './item-dialogs.js';
import { showDownload, showImport } from './item-files.js';
import { ItemList, columnsOf, showColumns } from './item-list.js';
import { ask, use } from './store.js';
import { Component, button, el, empty, h, loading, notice, pager } from './ui.js';

/**
 * @import { Item } from './item-json.js'
 * @typedef {{account: string, statement: string, parameters?: object[]}} Query
 * @typedef {{page: number, view: string, columns: string[]}} Display
 * @typedef {Display & {query: Query, outcome: string, onDisplay: (change: Partial<Display>) => void, onImported: () => void}} Props
 * @typedef {object} State
 * @property {Item[][]} pages
 * @property {Item[]} selected
 * @property {string} [nextToken]
 * @property {string} [source] the table that the statement names
 * @property {{requests: number, matches: number} | null} [reading]
 * @property {string} [error]
 * @property {string} [outcome] what the last edit did
 */

const PAGE_SIZE = 50;

/** A filter may drop most items, so later requests for one page read more. */
const SCAN_LIMIT = 1000;
const ENOUGH_CHARACTERS = 500_000;

/**
 * Returns a table's description once it is known. A table that is being deleted has no schema, and so has none.
 * @type {(account: string, name: string) => any}
 */
export function describe(account, name) {
  const description = use(`table:${account}:${name}`).data?.description;
  return description?.KeySchema && description;
}

/**
 * Reads on from a position until a page is full, the table ends, or `keepGoing` returns false for the number of matches.
 * Returns at least one page, which may be empty, the next position and the name of the table.
 * @param {Query} query
 * @param {string | undefined} position
 * @param {(matches: number) => boolean} keepGoing
 */
async function readPages(query, position, keepGoing) {
  const items = [];
  let nextToken = position;
  let limit = PAGE_SIZE;
  let full;
  let source;
  do {
    const response = await ask('items', { ...query, limit, nextToken });
    items.push(...response.Items);
    nextToken = response.NextToken;
    source = response.TableName;
    limit = SCAN_LIMIT;
    full = items.length >= PAGE_SIZE || JSON.stringify(items).length > ENOUGH_CHARACTERS;
  } while (nextToken && !full && keepGoing(items.length));
  const pages = Array.from({ length: Math.max(1, Math.ceil(items.length / PAGE_SIZE)) },
    (_, index) => items.slice(index * PAGE_SIZE, (index + 1) * PAGE_SIZE));
  return { pages, nextToken, source };
}

/** @extends {Component<Props, State>} */
export class Results extends Component {
  /** @type {State} */
  state = { pages: [], selected: [], outcome: this.props.outcome };

  stopped = false;
  removed = false;

  componentDidMount() {
    this.turnTo(this.props.page);
  }

  componentWillUnmount() {
    this.removed = true;
  }

  /**
   * Shows a page, after reading up to it if necessary.
   * @param {number} page
   */
  async turnTo(page) {
    let { pages, nextToken } = this.state;
    let requests = 0;
    const keepGoing = (matches) => {
      this.setState({ reading: { requests: requests++, matches } });
      return !this.stopped && !this.removed;
    };
    this.stopped = false;
    this.setState({ error: '', selected: [] });
    try {
      while (page >= pages.length && (nextToken || pages.length === 0) && keepGoing(0)) {
        const more = await readPages(this.props.query, nextToken, keepGoing);
        pages = [...pages, ...more.pages];
        nextToken = more.nextToken;
        // An earlier page may have been edited in the meantime.
        this.setState((state) => ({ ...more, pages: [...state.pages, ...more.pages] }));
      }
      if (!this.removed) this.props.onDisplay({ page: Math.min(page, pages.length - 1) });
    } catch (error) {
      this.setState({ error: error.message });
    }
    this.setState({ reading: null });
  }

  get page() {
    return Math.min(this.props.page, this.state.pages.length - 1);
  }

  /**
   * Shows an edit in place. Running the query again could move the item to another page, or hide it.
   * @type {import('./item-dialogs.js').EditableTable['onChanged']}
   */
  showChange = (before, after) => {
    const replacement = after ? [after] : [];
    const pages = before.length > 0
      ? this.state.pages.map((items) => items.flatMap((item) => (before.includes(item) ? replacement : item)))
      : this.state.pages.with(this.page, [...replacement, ...this.state.pages[this.page]]);
    const changed = after ? 'Item saved.' : `${format.plural(before.length, 'item')} deleted.`;
    const outcome = before.length > 0 ? changed : 'Item added. It is shown first until the next run.';
    this.setState({ pages, outcome, selected: [] });
    // The dialog returns the focus to its button, which is gone with the selection.
    setTimeout(() => {
      if (document.activeElement !== document.body) return;
      const buttons = [.../** @type {Element} */ (this.base).querySelectorAll('button')];
      (buttons.find((each) => each.matches('[tabindex="0"]')) ?? buttons[0]).focus();
    });
  };

  list(keys, table) {
    const { page, props: { view, columns }, state: { pages, nextToken, reading, selected } } = this;
    const items = pages[page];
    const first = pages.slice(0, page).flat().length + 1;
    const more = page < pages.length - 1 || nextToken;
    const turn = (step) => !reading && (() => {
      this.setState({ outcome: '' });
      this.turnTo(page + step);
    });
    const range = items.length > 0 ? `Items ${format.count(first)} to ${format.count(first + items.length - 1)}` : '';
    const onSelect = (chosen) => this.setState({ selected: chosen });
    return [
      items.length > 0 && h(ItemList, { key: page, items, first, view, keys, columns, table, selected, onSelect }),
      items.length === 0 && (more
        ? empty('No match in this part of the table', 'Choose Next to read on.')
        : empty(first === 1 ? 'No item matches' : 'No more items')),
      pager(reading ? 'Reading…' : range, page > 0 && turn(-1), more && turn(1)),
    ];
  }

  tools(keys, table) {
    const { query, view, columns, onDisplay, onImported } = this.props;
    const { pages, source, nextToken, selected, outcome } = this.state;
    const items = pages[this.page] ?? [];
    const { all, shown } = columnsOf(view === 'Table' ? items : [], keys, columns);
    return [
      el('span.outcome', { role: 'status' }, outcome),
      el('span', { id: 'item-keys' }, '↑ and ↓ move between items'),
      shown.length < all.length && el('span', `Showing ${shown.length} of ${format.count(all.length)} attributes`),
      table && selected.length === 1 && button('Duplicate', () => showDuplicate(table, selected[0])),
      table && selected.length > 0
        && button(`Delete ${format.plural(selected.length, 'item')}`, () => showDelete(table, selected), 'destructive'),
      table && button('Add item', () => showAdd(table)),
      table && button('Import', () => showImport(query.account, table.description, onImported)),
      source && (nextToken || pages.some((page) => page.length > 0)) && button('Download', () => showDownload(query, source, keys)),
      all.some((name) => !keys.includes(name))
        && button('Columns', () => showColumns(items, keys, columns, (chosen) => onDisplay({ columns: chosen }))),
      el('.switch', { role: 'group', 'aria-label': 'View' }, ['Table', 'JSON'].map((each) =>
        button(each, () => onDisplay({ view: each }), 'plain', { 'aria-pressed': each === view }))),
    ];
  }

  render() {
    const { account, parameters } = this.props.query;
    const { pages, source, reading, error } = this.state;
    const description = source && describe(account, source);
    const keys = description ? description.KeySchema.map((key) => key.AttributeName) : [];
    const table = mayEdit() && description ? { account, description, onChanged: this.showChange } : undefined;
    // A statement can read another table than the chosen one, and the buttons act on that table.
    const title = `Results${parameters ? ' of the query by key' : ''}${source ? ` from ${source}` : ''}`;
    return el('section.card.results',
      el('header', el('h2', title), el('.aside', this.tools(keys, table))),
      error && notice('bad', format.visible(error)),
      reading && reading.requests > 0 && el('.pager.toolbar',
        el('span.caption', { role: 'status' },
          `Searching: ${format.count(reading.matches)} found in ${format.plural(reading.requests, 'page')} so far.`),
        button('Stop', () => (this.stopped = true))),
      pages.length > 0 ? this.list(keys, table) : !error && loading());
  }
}
