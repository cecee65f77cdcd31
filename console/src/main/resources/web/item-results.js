// Runs one query and pages through its results. Each run has its own component, so a late response changes nothing.

import * as format from './format.js';
import { mayEdit, showAdd } from './item-dialogs.js';
import { ItemList } from './item-list.js';
import { select, use } from './store.js';
import { Component, button, card, el, empty, h, loading, notice, pager } from './ui.js';

/**
 * @import { Item } from './item-json.js'
 * @typedef {{account: string, statement: string, parameters?: object[]}} Query
 * @typedef {{page: number, view: string}} Display
 * @typedef {Display & {query: Query, onDisplay: (change: Partial<Display>) => void}} Props
 * @typedef {object} State
 * @property {Item[][]} pages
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

/** @type {(account: string, name: string) => any} */
export const describe = (account, name) => use(`table:${account}:${name}`).data?.description;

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
    const response = await select({ ...query, limit, nextToken });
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
  state = { pages: [] };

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
    this.setState({ error: '', outcome: '' });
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
    const pages = before
      ? this.state.pages.map((items) => items.flatMap((item) => (item === before ? replacement : item)))
      : this.state.pages.with(this.page, [...replacement, ...this.state.pages[this.page]]);
    const outcome = before ? `Item ${after ? 'saved' : 'deleted'}.` : 'Item added. It is shown first until the next run.';
    this.setState({ pages, outcome });
    // The dialog returns the focus to its button, which is gone if the last row was deleted.
    setTimeout(() => {
      if (document.activeElement !== document.body) return;
      const buttons = [.../** @type {Element} */ (this.base).querySelectorAll('button')];
      (buttons.find((each) => each.matches('[tabindex="0"]')) ?? buttons[0]).focus();
    });
  };

  list(description, table) {
    const { page, state: { pages, nextToken, reading } } = this;
    const keys = description?.KeySchema.map((key) => key.AttributeName) ?? [];
    const items = pages[page];
    const first = pages.slice(0, page).flat().length + 1;
    const more = page < pages.length - 1 || nextToken;
    const turn = (step) => !reading && (() => this.turnTo(page + step));
    const range = items.length > 0 ? `Items ${format.count(first)} to ${format.count(first + items.length - 1)}` : '';
    return [
      items.length > 0 && h(ItemList, { key: page, items, first, view: this.props.view, keys, table }),
      items.length === 0 && (more
        ? empty('No match in this part of the table', 'Choose Next to read on.')
        : empty(first === 1 ? 'No item matches' : 'No more items')),
      pager(reading ? 'Reading…' : range, page > 0 && turn(-1), more && turn(1)),
    ];
  }

  render() {
    const { query: { account, parameters }, view, onDisplay } = this.props;
    const { pages, source, reading, error, outcome } = this.state;
    const description = source && describe(account, source);
    const table = mayEdit() && description ? { account, description, onChanged: this.showChange } : undefined;
    const tools = [
      el('span.outcome', { role: 'status' }, outcome),
      el('span', { id: 'item-keys' }, '↑ and ↓ move between items'),
      table && button('Add item', () => showAdd(table)),
      el('.switch', { role: 'group', 'aria-label': 'View' }, ['Table', 'JSON'].map((each) =>
        button(each, () => onDisplay({ view: each }), 'plain', { 'aria-pressed': each === view }))),
    ];
    return card(parameters ? 'Results of the query by key' : 'Results', tools,
      error && notice('bad', format.visible(error)),
      reading && reading.requests > 0 && el('.pager.toolbar',
        el('span.caption', { role: 'status' },
          `Searching: ${format.count(reading.matches)} found in ${format.plural(reading.requests, 'page')} so far.`),
        button('Stop', () => (this.stopped = true))),
      pages.length > 0 ? this.list(description, table) : !error && loading());
  }
}
