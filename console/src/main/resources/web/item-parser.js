// Reads items from a syntax tree: JSON.parse would round numbers, drop repeated names and forget positions.
// The server checks the item again. The limits are those of
// https://docs.aws.amazon.com/amazondynamodb/latest/developerguide/HowItWorks.NamingRulesDataTypes.html

import { jsonLanguage } from '@codemirror/lang-json';
import { readCsv } from './item-csv.js';
import { PLAIN, TYPED, quote, shorten } from './item-json.js';

/**
 * @import { SyntaxNode } from '@lezer/common'
 * @import { Item, Notation, Value } from './item-json.js'
 * @typedef {{from: number, to: number, severity: 'error' | 'warning', message: string}} Problem
 * @typedef {{description: any, stored?: Item}} Target A table, and the item to replace.
 */

const MAX_LEVELS = 32;
const MAX_DIGITS = 38;
const MIN_EXPONENT = -130;
const MAX_EXPONENT = 125;
const MAX_KEY_BYTES = { HASH: 2048, RANGE: 1024 };
const TYPES = ['S', 'N', 'B', 'BOOL', 'NULL', 'L', 'M', 'SS', 'NS', 'BS'];
const KEY_TYPES = { S: 'a string', N: 'a number', B: 'binary' };
const SHAPES = { Object: 'an object in { }', Array: 'a list in [ ]', String: 'text in double quotes' };

class Mistake extends Error {
  /**
   * @param {{from: number, to: number}} place
   * @param {string} message
   */
  constructor({ from, to }, message) {
    super(message);
    /** @type {Problem} */
    this.problem = { from, to, severity: 'error', message };
  }
}

/** @type {(condition: unknown, place: {from: number, to: number}, message: string) => asserts condition} */
const check = (condition, place, message) => {
  if (!condition) throw new Mistake(place, message);
};

/**
 * Returns the children of a node, without punctuation.
 * @param {SyntaxNode} node
 */
function children(node) {
  const found = [];
  for (let child = node.firstChild; child; child = child.nextSibling) {
    if (/^\w/.test(child.name)) found.push(child);
  }
  return found;
}

/** @type {(node: SyntaxNode, shape: keyof typeof SHAPES) => SyntaxNode} */
function expect(node, shape) {
  check(node.name === shape, node, `Expected ${SHAPES[shape]}.`);
  return node;
}

/**
 * Checks a string, number or binary value, and returns a text that all its spellings share.
 * @type {(type: string, text: string, node: SyntaxNode) => string}
 */
function checkScalar(type, text, node) {
  if (type === 'S') return text;
  if (type === 'B') {
    check(text.length % 4 === 0 && /^[A-Za-z\d+/]*={0,2}$/.test(text), node, 'A binary value must be in Base64, such as "AAE=".');
    return atob(text);
  }
  const parts = /^(?:\+|(-))?(?=\.?\d)(\d*)(?:\.(\d*))?(?:e([+-]?\d+))?$/i.exec(text);
  check(parts, node, `${quote(shorten(text, 40))} is not a number.`);
  const [, sign = '', whole, fraction = '', power = '0'] = parts;
  const significant = /[1-9](\d*[1-9])?/.exec(whole + fraction);
  if (!significant) return '0';
  const exponent = Number(power) + whole.length - significant.index - 1;
  check(significant[0].length <= MAX_DIGITS, node, `A number can have at most ${MAX_DIGITS} significant digits.`);
  check(exponent >= MIN_EXPONENT && exponent <= MAX_EXPONENT, node,
    `A number’s magnitude must be at least 1E${MIN_EXPONENT} and below 1E+${MAX_EXPONENT + 1}.`);
  return `${sign}${significant[0]}E${exponent}`;
}

class Parser {
  /** @type {Problem | undefined} */
  warning;

  /**
   * @param {string} text
   * @param {Notation} notation
   */
  constructor(text, notation) {
    this.text = text;
    this.notation = notation;
  }

  /** Checks the syntax, and returns the outermost value. */
  root() {
    const tree = jsonLanguage.parser.parse(this.text);
    const cursor = tree.cursor();
    while (cursor.next()) {
      if (!cursor.type.isError) continue;
      const found = /\S{1,20}/.exec(this.text.slice(cursor.from));
      check(found, cursor, 'The JSON ends too early.');
      const from = cursor.from + found.index;
      throw new Mistake({ from, to: from + found[0].length }, `Unexpected ‘${found[0]}’. Check the commas, quotes and brackets.`);
    }
    return children(tree.topNode)[0];
  }

  /** @param {SyntaxNode} node */
  string(node) {
    const text = JSON.parse(this.text.slice(node.from, node.to));
    check(!/\p{Surrogate}/u.test(text), node, 'This text has half of a surrogate pair.');
    return text;
  }

  /** @param {SyntaxNode} node */
  members(node) {
    /** @type {Map<string, SyntaxNode>} */
    const members = new Map();
    for (const [label, value] of children(expect(node, 'Object')).map(children)) {
      const name = this.string(label);
      check(!members.has(name), label, `The name ${quote(shorten(name, 40))} appears twice.`);
      members.set(name, value);
    }
    return members;
  }

  /** @param {SyntaxNode} item */
  attributes(item) {
    const nodes = this.members(item);
    check(!nodes.has(''), nodes.get('') ?? item, 'An attribute needs a name.');
    return nodes;
  }

  /** @type {(node: SyntaxNode, level: number) => Item} */
  map(node, level) {
    // Unlike an assignment, fromEntries treats __proto__ as any other name.
    return Object.fromEntries([...this.members(node)].map(([name, member]) => [name, this.value(member, level + 1)]));
  }

  /** @type {(node: SyntaxNode, level: number) => Value[]} */
  list(node, level) {
    return children(expect(node, 'Array')).map((element) => this.value(element, level + 1));
  }

  /** @type {(node: SyntaxNode, level: number) => Value} */
  value(node, level) {
    check(level <= MAX_LEVELS, node, `Values can be nested at most ${MAX_LEVELS} levels deep.`);
    return this.notation === PLAIN ? this.plain(node, level) : this.typed(node, level);
  }

  /** @type {(node: SyntaxNode, level: number) => Value} */
  plain(node, level) {
    switch (node.name) {
      case 'Object': {
        const map = this.map(node, level);
        const names = Object.keys(map);
        if (names.length === 1 && TYPES.includes(names[0])) {
          const message = `This is saved as a map with the member "${names[0]}". Only DynamoDB JSON names types.`;
          this.warning ??= { from: node.from, to: node.to, severity: 'warning', message };
        }
        return { M: map };
      }
      case 'Number': {
        const digits = this.text.slice(node.from, node.to);
        checkScalar('N', digits, node);
        return { N: digits };
      }
      case 'Array': return { L: this.list(node, level) };
      case 'String': return { S: this.string(node) };
      case 'Null': return { NULL: true };
      default: return { BOOL: node.name === 'True' };
    }
  }

  /** @type {(node: SyntaxNode, level: number) => Value} */
  typed(node, level) {
    const members = node.name === 'Object' ? [...this.members(node)] : [];
    check(members.length === 1 && TYPES.includes(members[0][0]), node,
      `Expected one type with its value, such as {"N": "42"}. The types are ${TYPES.join(', ')}.`);
    const [[type, content]] = members;
    switch (type) {
      case 'M': return { M: this.map(content, level) };
      case 'L': return { L: this.list(content, level) };
      case 'NULL':
        check(content.name === 'True', content, 'Expected true.');
        return { NULL: true };
      case 'BOOL':
        check(['True', 'False'].includes(content.name), content, 'Expected true or false.');
        return { BOOL: content.name === 'True' };
      case 'SS': case 'NS': case 'BS': {
        const elements = children(expect(content, 'Array'));
        check(elements.length > 0, content, 'A set cannot be empty.');
        return { [type]: this.distinctScalars(type[0], elements) };
      }
      default: return { [type]: this.distinctScalars(type, [content])[0] };
    }
  }

  /** @type {(type: string, nodes: SyntaxNode[]) => string[]} */
  distinctScalars(type, nodes) {
    const seen = new Set();
    return nodes.map((node) => {
      const text = this.string(expect(node, 'String'));
      const canonical = checkScalar(type, text, node);
      check(!seen.has(canonical), node, 'The set has this value already.');
      seen.add(canonical);
      return text;
    });
  }
}

/** @type {(item: Item, root: SyntaxNode, nodes: Map<string, SyntaxNode>, target: Target) => void} */
function checkKeys(item, root, nodes, { description, stored }) {
  for (const { AttributeName: name } of description.KeySchema) {
    check(nodes.has(name), { from: root.from, to: root.from + 1 }, `The key ${quote(name)} is missing.`);
  }
  const keys = [description, ...description.GlobalSecondaryIndexes ?? [], ...description.LocalSecondaryIndexes ?? []]
    .flatMap((each) => each.KeySchema);
  for (const { AttributeName: name, AttributeType: type } of description.AttributeDefinitions) {
    const node = nodes.get(name);
    // A value that is older than its index may not fit the index, and can stay.
    const unchanged = JSON.stringify(item[name]) === JSON.stringify(stored?.[name]);
    if (!node || unchanged) continue;
    const content = item[name][type];
    const hint = item[name].M?.[type] ? ' If this is DynamoDB JSON, choose that above.' : '';
    check(content != null, node, `The key ${quote(name)} must be ${KEY_TYPES[type]}.${hint}`);
    check(content !== '', node, `The key ${quote(name)} cannot be empty.`);
    const limit = Math.min(...keys.filter((each) => each.AttributeName === name).map((each) => MAX_KEY_BYTES[each.KeyType]));
    const bytes = type === 'B' ? atob(content) : new TextEncoder().encode(content);
    check(bytes.length <= limit, node, `The key ${quote(name)} can have at most ${limit} bytes.`);
    check(!stored || description.KeySchema.every((each) => each.AttributeName !== name), node,
      'A key cannot be changed. Add an item with the new key, and delete this one.');
  }
}

/**
 * Returns the first error, or else the first warning. The item is there if its values are valid, even with a bad key.
 * @type {(text: string, notation: Notation, target: Target) => {item?: Item, problem?: Problem}}
 */
export function parseItem(text, notation, target) {
  const parser = new Parser(text, notation);
  let item;
  try {
    const root = parser.root();
    const nodes = parser.attributes(root);
    item = parser.map(root, 0);
    checkKeys(item, root, nodes, target);
    return { item, problem: parser.warning };
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    return { item, problem: error.problem };
  }
}

/**
 * Reads a list of items, or one on each line, in either notation. It unwraps {"Item": …}, as in an export, and
 * {"Items": […]}, as from a scan. Throws at the first error.
 * @type {(text: string, description: any) => Item[]}
 */
export function parseJsonFile(text, description) {
  // Within one JSON value, no line break separates } from {.
  const list = /^\s*\[/.test(text) ? text : `[${text.replace(/\}(?=[ \t\r]*\n\s*\{)/g, '},')}]`;
  const parser = new Parser(list, PLAIN);
  const key = description.KeySchema[0].AttributeName;
  /** @param {SyntaxNode} node */
  function unwrap(node) {
    const members = parser.members(node);
    const [one, several] = members.has(key) ? [] : [members.get('Item'), members.get('Items')];
    if (several?.name === 'Array') return children(several);
    return [one?.name === 'Object' ? one : node];
  }
  try {
    return children(parser.root()).flatMap(unwrap).map((node) => {
      const nodes = parser.attributes(node);
      // A key is never a map, so the key tells the notation.
      parser.notation = nodes.get(key)?.name === 'Object' ? TYPED : PLAIN;
      const item = parser.map(node, 0);
      checkKeys(item, node, nodes, { description });
      return item;
    });
  } catch (error) {
    if (!(error instanceof Mistake)) throw error;
    throw new Error(`Line ${list.slice(0, error.problem.from).split('\n').length}: ${error.message}`, { cause: error });
  }
}

/**
 * Reads a CSV file. Throws at the first error.
 * @type {(text: string, description: any) => Item[]}
 */
export const parseCsvFile = (text, description) => readCsv(text, description).map(({ line, item }) => {
  const { problem } = parseItem(JSON.stringify(item), TYPED, { description });
  if (problem) throw new Error(`Line ${line}: ${problem.message}`);
  return item;
});
