// The item explorer. Items are untrusted and may be huge. Numbers stay strings, as in DynamoDB JSON, and so stay exact.

import { SignIn, close } from './dialogs.js';
import * as format from './format.js';
import { AddItem, ChangeItem, createTableButton, mayEdit, toJson } from './item-dialogs.js';
import { QueryForm } from './query-form.js';
import { currentUser, resources, select, showDialog, use } from './store.js';
import { Component, button, card, chip, el, empty, h, loading, notice, pager, withData } from './ui.js';

const PAGE_SIZE = 50;
const MAX_COLUMNS = 30;
const MAX_CELL_LENGTH = 200;
const MAX_JSON_LENGTH = 2000;

/** A filter may drop most items, so later requests for one page read more. */
const SCAN_LIMIT = 1000;
const ENOUGH_CHARACTERS = 500_000;

const { visible } = format;
const shorten = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);
const selectAll = (name) => `SELECT * FROM "${name}"`;

/** Writes a value without its type descriptors. */
function literal(value) {
  const [[type, content]] = Object.entries(value);
  const list = (elements, write) => elements.slice(0, MAX_CELL_LENGTH).map(write).join(', ');
  if (type === 'L') return `[${list(content, literal)}]`;
  if (type === 'M') return `{${list(Object.entries(content), ([name, member]) => `${name}: ${literal(member)}`)}}`;
  if (type.length === 2) return `<<${list(content, (member) => literal({ [type[0]]: member }))}>>`;
  if (type === 'S') return JSON.stringify(content.slice(0, MAX_CELL_LENGTH));
  return type === 'NULL' ? 'null' : String(content);
}

function cell(item, name) {
  if (!Object.hasOwn(item, name)) return null;
  const [type] = Object.keys(item[name]);
  // An empty string keeps its quotes.
  const text = visible(shorten(item[name].S || literal(item[name]), MAX_CELL_LENGTH));
  return el(type === 'N' ? 'span.literal' : `.value${item[name].S ? '' : '.literal'}`, { title: `Type ${type}` }, text);
}

/** Returns the buttons of an item. The `table` is absent unless its items may be changed. */
function itemButtons(item, number, table) {
  const action = (label, dialog) =>
    button(label, () => showDialog(dialog()), 'plain', { 'aria-label': `${label} item ${number}` });
  const whole = () => el('fieldset',
    el('h2', { id: 'form-title' }, `Item ${number}`),
    el('pre.json', { tabindex: 0 }, toJson(item)),
    el('footer', button('Close', close)));
  const editable = table?.description.KeySchema.every((key) => Object.hasOwn(item, key.AttributeName));
  return el('.switch',
    action('Open', whole),
    editable && action('Edit', () => h(ChangeItem, { table, item })),
    editable && action('Delete', () => h(ChangeItem, { table, item, deleting: true })));
}

function grid(items, first, keys, table) {
  const found = new Set(items.flatMap((item) => Object.keys(item)));
  const names = [...new Set([...keys.filter((key) => found.has(key)), ...[...found].sort()])];
  const shown = names.slice(0, MAX_COLUMNS);
  const heading = (name) => visible(shorten(name, MAX_CELL_LENGTH));
  return [
    names.length > shown.length && notice('warn',
      `Showing ${shown.length} of ${format.count(names.length)} attributes. Open an item to see all of them.`),
    el('.scroll.items', { tabindex: 0, role: 'region', 'aria-label': 'Items' }, el('table',
      el('thead', el('tr', el('th'), shown.map((name) =>
        el('th', el('.value', heading(name), keys.includes(name) && el('span.tag', 'key')))))),
      el('tbody', items.map((item, index) =>
        el('tr', el('td', itemButtons(item, first + index, table)), shown.map((name) => el('td', cell(item, name)))))))),
  ];
}

const documents = (items, first, table) => items.map((item, index) =>
  el('.document', el('pre.json', shorten(toJson(item), MAX_JSON_LENGTH)), itemButtons(item, first + index, table)));

/** Shows a page of items. Polling redraws the console every second, which this component skips. */
class ItemList extends Component {
  shouldComponentUpdate({ items, view, keys }) {
    return items !== this.props.items || view !== this.props.view || String(keys) !== String(this.props.keys);
  }

  render({ items, first, view, keys, table }) {
    return el('div', view === 'JSON' ? documents(items, first, table) : grid(items, first, keys, table));
  }
}

/**
 * Reads on from a position until a page is full, the table ends, or `keepGoing` returns false for the number of matches.
 * Returns at least one page, which may be empty, the next position and the name of the table.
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

const describe = (account, name) => use(`table:${account}:${name}`).data?.description;

class Explorer extends Component {
  state = { ...this.props.initial, statement: selectAll(this.props.initial.name), view: 'Table', pages: [] };

  componentWillUnmount() {
    this.stopped = true;
  }

  /** Adds pages to the `earlier` ones, and shows the first of them. */
  async read(query, earlier, position) {
    if (this.state.busy) return;
    this.stopped = false;
    this.setState({ query, pages: earlier, busy: true, progress: null, error: null });
    let requests = 0;
    const keepGoing = (matches) => {
      this.setState({ progress: `Searching: ${format.count(matches)} found in ${format.plural(++requests, 'page')} so far.` });
      return !this.stopped;
    };
    try {
      const { pages, nextToken, source } = await readPages(query, position, keepGoing);
      this.setState({ pages: [...earlier, ...pages], page: earlier.length, nextToken, source, busy: false });
    } catch (error) {
      this.setState({ error: error.message, busy: false });
    }
  }

  /** Returns what the dialogs need to change a table's items, if that is allowed. */
  editable(account, description) {
    const onChanged = () => this.read(this.state.query ?? { account, statement: selectAll(description.TableName) }, []);
    return mayEdit() && description ? { account, description, onChanged } : undefined;
  }

  editor(tables, { account, name, statement, busy }) {
    const run = (event) => {
      event.preventDefault();
      this.read({ account, statement }, []);
    };
    const choose = (event) => {
      const [chosenAccount, chosen] = event.target.value.split('/');
      this.setState({ account: chosenAccount, name: chosen, statement: selectAll(chosen), query: null, pages: [] });
    };
    return el('form.query', { onSubmit: run },
      el('label.field', 'Table', el('select', { value: `${account}/${name}`, onChange: choose, disabled: busy }, tables.map((row) =>
        el('option', { value: `${row.account}/${row.name}` }, format.tableName(row.account, row.name))))),
      el('label.field', 'Statement', el('textarea', {
        name: 'statement',
        value: statement,
        rows: 2,
        required: true,
        spellcheck: false,
        autocapitalize: 'off',
        onInput: (event) => this.setState({ statement: event.target.value }),
        onKeyDown: (event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && run(event),
      })),
      el('button.primary', { title: 'Ctrl+Enter', 'aria-disabled': busy }, 'Run'));
  }

  results({ query, source, pages, page, nextToken, view, busy }) {
    if (!query) return empty('No statement has run', 'Name the partition key in WHERE to avoid a scan.');
    if (pages.length === 0) return busy && loading();
    // The statement may name another table than the chosen one.
    const description = describe(query.account, source);
    const keys = description?.KeySchema.map((key) => key.AttributeName) ?? [];
    const items = pages[page];
    const first = pages.slice(0, page).flat().length + 1;
    const readOn = nextToken && (() => this.read(query, pages, nextToken));
    const next = page === pages.length - 1 ? readOn : () => this.setState({ page: page + 1 });
    const range = items.length > 0 ? `Items ${format.count(first)} to ${format.count(first + items.length - 1)}` : '';
    return [
      items.length > 0 && h(ItemList, { items, first, view, keys, table: this.editable(query.account, description) }),
      items.length === 0 && (next
        ? empty('No match in this part of the table', 'Choose Next to read on.')
        : empty(first === 1 ? 'No item matches' : 'No more items')),
      pager(busy ? 'Reading…' : range, page > 0 && (() => this.setState({ page: page - 1 })), next),
    ];
  }

  render({ tables }, state) {
    const views = ['Table', 'JSON'].map((view) =>
      button(view, () => this.setState({ view }), 'plain', { 'aria-pressed': view === state.view }));
    const { account, name, busy, progress } = state;
    const description = describe(account, name);
    const table = this.editable(account, description);
    const tools = mayEdit()
      ? [createTableButton(), table && button('Add item', () => showDialog(h(AddItem, { table })))]
      : 'Read-only. Each read is audited, without its values.';
    const run = (query) => this.read({ account, ...query }, []);
    return el('.stack',
      card('Find items with PartiQL or by key', tools, this.editor(tables, state),
        description && h(QueryForm, { key: `${account}/${name}`, description, busy, run })),
      card(state.query?.parameters ? 'Results of the query by key' : 'Results', el('.switch', { role: 'group', 'aria-label': 'View' }, views),
        state.error && notice('bad', visible(state.error)),
        busy && progress
          && el('.pager', el('span.caption', { role: 'status' }, progress), button('Stop', () => (this.stopped = true))),
        this.results(state)));
  }
}

export function ItemsPage({ account, name }) {
  if (!resources.session.data.itemExplorer) {
    return el('.card', empty('The item explorer is off', 'To turn it on, remove ', chip('itemExplorer=false'),
      ' from etc/io.stillpoint.admin.cfg.'));
  }
  // Signing out removes the explorer, and with it the items that it has read.
  if (!currentUser()) return el('.card.narrow', h(SignIn, { cancel: null, title: 'Sign in to read items' }));
  return withData('tables', (tables) => {
    const initial = name ? { account, name } : tables[0] && { account: tables[0].account, name: tables[0].name };
    return initial
      ? h(Explorer, { tables, initial })
      : el('.card', empty('No tables yet', createTableButton() || 'Create one with an AWS SDK or aws dynamodb create-table.'));
  });
}
