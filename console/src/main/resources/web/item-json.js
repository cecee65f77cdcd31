// Writes items as text. A number never becomes a JavaScript number, and so keeps its digits.

import { visible } from './format.js';
import { button, el } from './ui.js';

/**
 * @typedef {Record<string, any>} Value One type and its content, such as {N: '42'}.
 * @typedef {Record<string, Value>} Item
 * @typedef {'Plain JSON' | 'DynamoDB JSON'} Notation
 */

export const PLAIN = 'Plain JSON';
export const TYPED = 'DynamoDB JSON';

const SHORT_LIST_LENGTH = 60;
const MAX_EXCERPT_LENGTH = 200;

/** Indenting can multiply the size of an item by ten, so a longer one gets one line for each attribute. */
const MAX_INDENTED_LENGTH = 1_000_000;

/** @param {string} text */
export const quote = (text) => visible(JSON.stringify(text));

/** @type {(text: string, length: number) => string} */
export const shorten = (text, length) => (text.length > length ? `${text.slice(0, length)}…` : text);

/** @param {string} text */
export const excerpt = (text) => visible(shorten(text, MAX_EXCERPT_LENGTH));

/**
 * Writes the beginning of a value on one line, without its type descriptors.
 * @type {(value: Value) => string}
 */
export function literal(value) {
  const [[type, content]] = Object.entries(value);
  const list = (elements, write) => elements.slice(0, MAX_EXCERPT_LENGTH).map(write).join(', ');
  if (type === 'L') return `[${list(content, literal)}]`;
  if (type === 'M') return `{${list(Object.entries(content), ([name, member]) => `${name}: ${literal(member)}`)}}`;
  if (type.length === 2) return `<<${list(content, (member) => literal({ [type[0]]: member }))}>>`;
  if (type === 'S') return JSON.stringify(content.slice(0, MAX_EXCERPT_LENGTH));
  return type === 'NULL' ? 'null' : String(content);
}

/**
 * Returns the names of the attributes that any item has: first the keys, and then the others in order.
 * @type {(items: Item[], keys: string[]) => string[]}
 */
export function attributeNames(items, keys) {
  const found = new Set(items.flatMap((item) => Object.keys(item)));
  return [...new Set([...keys.filter((key) => found.has(key)), ...[...found].sort()])];
}

/** @type {(value: Value) => boolean} */
const hasPlainForm = (value) =>
  !['B', 'SS', 'NS', 'BS'].some((type) => type in value) && Object.values(value.M ?? value.L ?? []).every(hasPlainForm);

/**
 * Says why plain JSON would lose a type of an item, or returns null.
 * @param {Item} item
 */
export function whyNotPlain(item) {
  const name = Object.keys(item).find((each) => !hasPlainForm(item[each]));
  return name ? `${quote(shorten(name, 40))} has a set or a binary value, which needs DynamoDB JSON.` : null;
}

/** @type {(item: Item) => Notation} */
export const simplestNotation = (item) => (whyNotPlain(item) ? TYPED : PLAIN);

/**
 * Respells what only DynamoDB takes for a number, such as +1, 007, .5 and 5.
 * @param {string} text
 */
const jsonNumber = (text) =>
  text.replace(/^\+?(-?)0*(\d*)(?:\.(?!\d))?/, (_, sign, whole) => `${sign}${whole || '0'}`);

/**
 * @param {Item} item
 * @param {Notation} notation
 */
export function writeItem(item, notation = simplestNotation(item)) {
  const huge = JSON.stringify(item).length > MAX_INDENTED_LENGTH;

  /** @type {(brackets: string, parts: string[], indent: string) => string} */
  function enclose([start, end], parts, indent) {
    const line = parts.join(', ');
    const short = start === '[' && line.length <= SHORT_LIST_LENGTH && !line.includes('\n');
    return short || !line || (huge && indent)
      ? `${start}${line}${end}`
      : `${start}\n${parts.map((part) => `${indent}  ${part}`).join(',\n')}\n${indent}${end}`;
  }

  /** @type {(map: Item, indent: string) => string} */
  const members = (map, indent) =>
    enclose('{}', Object.entries(map).map(([name, member]) => `${quote(name)}: ${write(member, `${indent}  `)}`), indent);

  /** @type {(value: Value, indent: string) => string} */
  function write(value, indent) {
    const [[type, content]] = Object.entries(value);
    const tagged = (text) => (notation === PLAIN ? text : `{"${type}": ${text}}`);
    if (type === 'M') return tagged(members(content, indent));
    if (type === 'L') return tagged(enclose('[]', content.map((element) => write(element, `${indent}  `)), indent));
    if (Array.isArray(content)) return tagged(enclose('[]', content.map(quote), indent));
    if (notation === PLAIN && type === 'N') return jsonNumber(content);
    if (notation === PLAIN && type === 'NULL') return 'null';
    return tagged(visible(JSON.stringify(content)));
  }

  return members(item, '');
}

/**
 * Shows the buttons that choose a notation.
 * @param {Notation} current
 * @param {(notation: Notation) => void} choose
 * @param {string | null} obstacle why plain JSON cannot be chosen
 */
export const notationSwitch = (current, choose, obstacle) => el('.toolbar',
  el('.switch', { role: 'group', 'aria-label': 'Notation' },
    button(PLAIN, () => obstacle || choose(PLAIN), 'plain', { 'aria-pressed': current === PLAIN, 'aria-disabled': !!obstacle }),
    button(TYPED, () => choose(TYPED), 'plain', { 'aria-pressed': current === TYPED })),
  el('span.caption', obstacle));
