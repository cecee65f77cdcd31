// Shows a page of items, which are untrusted and may be huge.

import * as format from './format.js';
import { showDelete, showEdit, showItem } from './item-dialogs.js';
import { TYPED, shorten, whyNotPlain, writeItem } from './item-json.js';
import { Component, button, el, notice } from './ui.js';

/**
 * @import { Item, Value } from './item-json.js'
 * @typedef {{current: number}} State
 * @typedef {object} Props
 * @property {Item[]} items
 * @property {number} first the number of the first item
 * @property {string} view
 * @property {string[]} keys
 * @property {import('./item-dialogs.js').EditableTable} [table] absent unless the items may be changed
 */

const MAX_COLUMNS = 30;
const MAX_CELL_LENGTH = 200;
const MAX_CELL_LINES = 4;
const MAX_JSON_LENGTH = 2000;

/** @param {string} text */
const excerpt = (text) => format.visible(shorten(text, MAX_CELL_LENGTH));

/**
 * Writes a value on one line, without its type descriptors.
 * @type {(value: Value) => string}
 */
function literal(value) {
  const [[type, content]] = Object.entries(value);
  const list = (elements, write) => elements.slice(0, MAX_CELL_LENGTH).map(write).join(', ');
  if (type === 'L') return `[${list(content, literal)}]`;
  if (type === 'M') return `{${list(Object.entries(content), ([name, member]) => `${name}: ${literal(member)}`)}}`;
  if (type.length === 2) return `<<${list(content, (member) => literal({ [type[0]]: member }))}>>`;
  if (type === 'S') return JSON.stringify(content.slice(0, MAX_CELL_LENGTH));
  return type === 'NULL' ? 'null' : String(content);
}

/**
 * Shows a value. A map, or a list of maps or lists, gets a line for each of its first members.
 * @param {Value} value
 */
function cell(value) {
  const title = `Type ${Object.keys(value)[0]}`;
  const members = Object.entries(value.M ?? (value.L?.some((each) => each.M ?? each.L) ? value.L : []));
  if (members.length === 0) {
    // An empty string keeps its quotes.
    if (value.S) return el('.value', { title }, excerpt(value.S));
    return el(value.N ? 'span.literal' : '.value.literal', { title }, excerpt(literal(value)));
  }
  const shown = members.length > MAX_CELL_LINES ? members.slice(0, MAX_CELL_LINES - 1) : members;
  return el('.members', { title },
    shown.map(([name, member]) => [
      el('.value.caption', value.L ? `[${name}]` : excerpt(name)),
      el('.value.literal', excerpt(literal(member))),
    ]),
    shown.length < members.length && el('.caption.more', `and ${format.count(members.length - shown.length)} more`));
}

/**
 * The Tab key stops only at the buttons of the current item, and the arrow keys choose another.
 * @extends {Component<Props, State>}
 */
export class ItemList extends Component {
  state = { current: 0 };

  /** Polling redraws the console every second, which this component skips. */
  shouldComponentUpdate({ items, view, keys }, { current }) {
    const { props, state } = this;
    return items !== props.items || view !== props.view || String(keys) !== String(props.keys) || current !== state.current;
  }

  /** @type {(event: KeyboardEvent, row: number, column: number) => void} */
  moveFocus(event, row, column) {
    const target = { ArrowUp: row - 1, ArrowDown: row + 1, Home: 0, End: this.props.items.length - 1 }[event.key];
    if (target == null) return;
    event.preventDefault();
    /** @type {Element} */ (this.base).querySelectorAll('.switch')[target]?.querySelectorAll('button')[column]?.focus();
  }

  /** @param {number} row */
  buttons(row) {
    const { items, first, keys, table } = this.props;
    const item = items[row];
    const actions = {
      Open: () => showItem(item, first + row),
      ...(table && keys.every((key) => Object.hasOwn(item, key))
        && { Edit: () => showEdit(table, item), Delete: () => showDelete(table, item) }),
    };
    return el('.switch', Object.entries(actions).map(([label, onClick], column) => button(label, onClick, 'plain', {
      'aria-label': `${label} item ${first + row}`,
      'aria-describedby': 'item-keys',
      tabindex: row === Math.min(this.state.current, items.length - 1) ? 0 : -1,
      onFocus: () => this.setState({ current: row }),
      onKeyDown: (event) => this.moveFocus(event, row, column),
    })));
  }

  grid() {
    const { items, keys } = this.props;
    const found = new Set(items.flatMap((item) => Object.keys(item)));
    const names = [...new Set([...keys.filter((key) => found.has(key)), ...[...found].sort()])];
    const shown = names.slice(0, MAX_COLUMNS);
    return [
      names.length > shown.length && notice('warn',
        `Showing ${shown.length} of ${format.count(names.length)} attributes. Open an item to see all of them.`),
      el('.scroll.items', el('table', { 'aria-label': 'Items' },
        el('thead', el('tr', el('th', 'Item'), shown.map((name) =>
          el('th', el('.value', excerpt(name), keys.includes(name) && el('span.tag', 'key')))))),
        el('tbody', items.map((item, row) =>
          el('tr', el('td', this.buttons(row)), shown.map((name) => el('td', Object.hasOwn(item, name) && cell(item[name])))))))),
    ];
  }

  documents() {
    return this.props.items.map((item, row) => el('.document',
      el('pre.json', whyNotPlain(item) && el('span.tag', TYPED), shorten(writeItem(item), MAX_JSON_LENGTH)),
      this.buttons(row)));
  }

  render() {
    return el('div', this.props.view === 'JSON' ? this.documents() : this.grid());
  }
}
