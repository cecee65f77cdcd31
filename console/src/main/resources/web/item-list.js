// Shows a page of items, which are untrusted and may be huge.

import { Form, close } from './dialogs.js';
import { showEdit, showItem } from './item-dialogs.js';
import { TYPED, attributeNames, excerpt, literal, shorten, whyNotPlain, writeItem } from './item-json.js';
import { showDialog } from './store.js';
import { Component, button, el, h } from './ui.js';

/**
 * @import { Item, Value } from './item-json.js'
 * @typedef {{current: number}} State
 * @typedef {object} Props
 * @property {Item[]} items
 * @property {number} first the number of the first item
 * @property {string} view
 * @property {string[]} keys
 * @property {string[]} columns the chosen attributes; empty for the first ones
 * @property {Item[]} selected
 * @property {(selected: Item[]) => void} onSelect
 * @property {import('./item-dialogs.js').EditableTable} [table] absent unless the items may be changed
 */

const DEFAULT_COLUMNS = 30;
const MAX_COLUMNS = 200;
const MAX_JSON_LENGTH = 2000;

/**
 * Returns the attributes that the items have, and those of them that the grid shows. Keys come first, and always show.
 * @type {(items: Item[], keys: string[], columns: string[]) => {all: string[], shown: string[]}}
 */
export function columnsOf(items, keys, columns) {
  const all = attributeNames(items, keys);
  const chosen = all.filter((name) => keys.includes(name) || columns.includes(name));
  return { all, shown: columns.length > 0 ? chosen.slice(0, MAX_COLUMNS) : all.slice(0, DEFAULT_COLUMNS) };
}

/** @type {(items: Item[], keys: string[], columns: string[], choose: (columns: string[]) => void) => void} */
export function showColumns(items, keys, columns, choose) {
  const { all, shown } = columnsOf(items, keys, columns);
  const offered = [...new Set([...all.slice(0, MAX_COLUMNS), ...columns])].filter((name) => !keys.includes(name));
  const checkAll = (checked) => (event) => event.target.form.querySelectorAll('input').forEach((box) => (box.checked = checked));
  function submit(form) {
    const chosen = offered.filter((_, place) => form.has(place));
    // Choosing all shows later attributes too. An empty list would mean the same, so "none" names a key.
    if (chosen.length === offered.length && all.length <= DEFAULT_COLUMNS) choose([]);
    else choose(chosen.length > 0 ? chosen : all.slice(0, 1));
    close();
  }
  showDialog(h(Form, { title: 'Choose columns', action: 'Show', submit },
    el('.switch', button('All', checkAll(true)), button('None', checkAll(false))),
    el('.fields.choices', offered.map((name, place) => el('label.check',
      el('input', { type: 'checkbox', name: place, defaultChecked: shown.includes(name) || columns.includes(name) }),
      el('span.value', excerpt(name)))))));
}

/** @param {Value} value */
function cell(value) {
  // An empty string keeps its quotes.
  const text = excerpt(value.S || literal(value));
  return el(value.N ? 'span.literal' : value.S ? '.value' : '.value.literal', { title: `${Object.keys(value)[0]}: ${text}` }, text);
}

/**
 * The Tab key stops only at the controls of the current item, and the arrow keys choose another.
 * @extends {Component<Props, State>}
 */
export class ItemList extends Component {
  state = { current: 0 };

  resizes = new ResizeObserver(() => this.pinColumns());

  get element() {
    return /** @type {HTMLElement} */ (this.base);
  }

  /** Polling redraws the console every second, which this component skips. */
  shouldComponentUpdate(next, { current }) {
    const { props, state } = this;
    const layout = ({ view, keys, columns, table }) => JSON.stringify([view, keys, columns, table?.description.AttributeDefinitions]);
    return next.items !== props.items || next.selected !== props.selected || current !== state.current
      || layout(next) !== layout(/** @type {any} */ (props));
  }

  componentDidMount() {
    this.resizes.observe(this.element);
  }

  componentDidUpdate() {
    this.pinColumns();
  }

  componentWillUnmount() {
    this.resizes.disconnect();
  }

  /** Tells the style sheet where each fixed column ends, which only the layout knows. */
  pinColumns() {
    let end = 0;
    this.element.querySelectorAll('th.pinned').forEach((header, column) => {
      end += header.getBoundingClientRect().width;
      this.element.style.setProperty(`--end${column}`, `${end}px`);
    });
  }

  /** @type {(event: KeyboardEvent, row: number) => void} */
  moveFocus(event, row) {
    const target = { ArrowUp: row - 1, ArrowDown: row + 1, Home: 0, End: this.props.items.length - 1 }[event.key];
    if (target == null) return;
    event.preventDefault();
    const rows = this.element.querySelectorAll('.switch');
    const column = [...rows[row].children].findIndex((control) => control === event.target);
    /** @type {HTMLElement | undefined} */ (rows[target]?.children[column])?.focus();
  }

  /** @param {Item} item */
  isEditable = (item) => !!this.props.table && this.props.keys.every((key) => Object.hasOwn(item, key));

  /** @param {number} row */
  controls(row) {
    const { items, first, table, selected, onSelect } = this.props;
    const item = items[row];
    const editable = table && this.isEditable(item);
    const attributes = (label) => ({
      'aria-label': `${label} item ${first + row}`,
      'aria-describedby': 'item-keys',
      tabindex: row === Math.min(this.state.current, items.length - 1) ? 0 : -1,
      onFocus: () => this.setState({ current: row }),
      onKeyDown: (event) => this.moveFocus(event, row),
    });
    const toggle = () => onSelect(items.filter((each) => selected.includes(each) !== (each === item)));
    return el('.switch',
      editable && el('input', { type: 'checkbox', checked: selected.includes(item), onChange: toggle, ...attributes('Select') }),
      button('Open', () => showItem(item, first + row), 'plain', attributes('Open')),
      editable && button('Edit', () => showEdit(table, item), 'plain', attributes('Edit')));
  }

  selectAll() {
    const { items, selected, onSelect } = this.props;
    const editable = items.filter(this.isEditable);
    return editable.length > 0 && el('input', {
      type: 'checkbox',
      'aria-label': 'Select all items of this page',
      checked: selected.length === editable.length,
      onChange: (event) => onSelect(event.target.checked ? editable : []),
    });
  }

  grid() {
    const { items, keys, columns } = this.props;
    const { shown } = columnsOf(items, keys, columns);
    const tag = (base, name) => (keys.includes(name) ? `${base}.pinned` : base);
    return el('table', { 'aria-label': 'Items' },
      el('thead', el('tr', el('th.pinned', el('.check', this.selectAll(), 'Item')), shown.map((name) =>
        el(tag('th', name), el('.value', excerpt(name), keys.includes(name) && el('span.tag', 'key')))))),
      el('tbody', items.map((item, row) => el('tr',
        el('td.pinned', this.controls(row)),
        shown.map((name) => el(tag('td', name), Object.hasOwn(item, name) && cell(item[name])))))));
  }

  documents() {
    return this.props.items.map((item, row) => el('.document',
      el('pre.json', whyNotPlain(item) && el('span.tag', TYPED), shorten(writeItem(item), MAX_JSON_LENGTH)),
      this.controls(row)));
  }

  render() {
    return el('.scroll.items', this.props.view === 'JSON' ? this.documents() : this.grid());
  }
}
