// The item explorer. Items are untrusted and may be huge. Numbers stay strings, as in DynamoDB JSON, and so stay exact.

import { SignIn, close } from './dialogs.js';
import * as format from './format.js';
import { currentUser, resources, select, showDialog, use } from './store.js';
import { Component, button, card, chip, el, empty, h, loading, notice, pager, withData } from './ui.js';

const PAGE_SIZE = 50;
const MAX_COLUMNS = 30;
const MAX_CELL_LENGTH = 200;
const MAX_JSON_LENGTH = 2000;

/** A filter may drop most items, so one click reads on, but never through a whole large table. */
const LIMITS = [PAGE_SIZE, 1000, 1000, 1000];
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

/** Writes DynamoDB JSON with one attribute per line. Indenting nested values could multiply their size. */
const toJson = (item) =>
  `{\n${Object.entries(item)
    .map(([name, value]) => visible(`  ${JSON.stringify(name)}: ${JSON.stringify(value)}`))
    .join(',\n')}\n}`;

function openButton(item, number) {
  const open = () => showDialog(el('fieldset',
    el('h2', { id: 'form-title' }, `Item ${number}`),
    el('pre.json', { tabindex: 0 }, toJson(item)),
    el('footer', button('Close', close))));
  return button('Open', open, 'plain', { 'aria-label': `Open item ${number}` });
}

function grid(items, first, keys) {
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
        el('tr', el('td', openButton(item, first + index)), shown.map((name) => el('td', cell(item, name)))))))),
  ];
}

const documents = (items, first) => items.map((item, index) =>
  el('.document', el('pre.json', shorten(toJson(item), MAX_JSON_LENGTH)), openButton(item, first + index)));

/** Shows a page of items. Polling redraws the console every second, which this component skips. */
class ItemList extends Component {
  shouldComponentUpdate({ items, view, keys }) {
    return items !== this.props.items || view !== this.props.view || String(keys) !== String(this.props.keys);
  }

  render({ items, first, view, keys }) {
    return el('div', view === 'JSON' ? documents(items, first) : grid(items, first, keys));
  }
}

/** Reads on from a position, and returns at least one page, which may be empty, and the next position. */
async function readPages(query, position) {
  const items = [];
  let nextToken = position;
  for (const limit of LIMITS) {
    const response = await select({ ...query, limit, nextToken });
    items.push(...response.Items);
    nextToken = response.NextToken;
    if (!nextToken || items.length >= PAGE_SIZE || JSON.stringify(items).length > ENOUGH_CHARACTERS) break;
  }
  const pages = Array.from({ length: Math.max(1, Math.ceil(items.length / PAGE_SIZE)) },
    (_, index) => items.slice(index * PAGE_SIZE, (index + 1) * PAGE_SIZE));
  return { pages, nextToken };
}

class Explorer extends Component {
  state = { ...this.props.initial, statement: selectAll(this.props.initial.name), view: 'Table', pages: [] };

  /** Adds pages to the `earlier` ones, and shows the first of them. */
  async read(query, earlier, position) {
    if (this.state.busy) return;
    this.setState({ query, pages: earlier, busy: true, error: null });
    try {
      const { pages, nextToken } = await readPages(query, position);
      this.setState({ pages: [...earlier, ...pages], page: earlier.length, nextToken, busy: false });
    } catch (error) {
      this.setState({ error: error.message, busy: false });
    }
  }

  editor(tables, { account, name, statement, busy }) {
    const run = (event) => {
      event.preventDefault();
      this.read({ account, statement }, []);
    };
    const choose = (event) => {
      const [chosenAccount, chosen] = event.target.value.split('/');
      this.setState({ account: chosenAccount, name: chosen, statement: selectAll(chosen) });
    };
    return el('form.query', { onSubmit: run },
      el('label.field', 'Table', el('select', { value: `${account}/${name}`, onChange: choose }, tables.map((row) =>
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

  results({ query, pages, page, nextToken, view, busy }) {
    if (!query) return empty('No statement has run', 'Name the partition key in WHERE to avoid a scan.');
    if (pages.length === 0) return busy && loading();
    // The statement may name another table than the chosen one. A wrong guess only leaves the key columns unmarked.
    const [, quoted, bare] = /\bfrom\s+(?:"([\w.-]+)"|(\w+))/i.exec(query.statement) ?? [];
    const schema = use(`table:${query.account}:${quoted ?? bare}`).data?.description.KeySchema ?? [];
    const items = pages[page];
    const first = pages.slice(0, page).flat().length + 1;
    const readOn = nextToken && (() => this.read(query, pages, nextToken));
    const next = page === pages.length - 1 ? readOn : () => this.setState({ page: page + 1 });
    const range = items.length > 0 ? `Items ${format.count(first)} to ${format.count(first + items.length - 1)}` : '';
    return [
      items.length > 0 && h(ItemList, { items, first, view, keys: schema.map((key) => key.AttributeName) }),
      items.length === 0 && (next
        ? empty('No match in this part of the table', 'Choose Next to read on.')
        : empty(first === 1 ? 'No item matches' : 'No more items')),
      pager(busy ? 'Reading…' : range, page > 0 && (() => this.setState({ page: page - 1 })), next),
    ];
  }

  render({ tables }, state) {
    const views = ['Table', 'JSON'].map((view) =>
      button(view, () => this.setState({ view }), 'plain', { 'aria-pressed': view === state.view }));
    return el('.stack',
      card('PartiQL SELECT', 'Read-only. Each read is audited, without its values.', this.editor(tables, state)),
      card('Results', el('.switch', { role: 'group', 'aria-label': 'View' }, views),
        state.error && notice('bad', visible(state.error)),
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
      : el('.card', empty('No tables yet', 'Create one with an AWS SDK or aws dynamodb create-table.'));
  });
}
