// Writes and reads items as CSV (RFC 4180), without loss of types or digits.
//
//   an empty cell              no attribute
//   4.5, true, false, null     those values
//   {"SS":["a"]}               a value in DynamoDB JSON
//   '4.5, '=A1, '              the string after the apostrophe
//   anything else              a string

/** @import { Item, Value } from './item-json.js' */

const MAX_COLUMNS = 500;
const NUMBER = /^-?(0|[1-9]\d*)(\.\d+)?(e[+-]?\d+)?$/i;
const TYPED_VALUE = /^\{\s*"(S|N|B|BOOL|NULL|L|M|SS|NS|BS)"\s*:.*\}$/s;
const WORDS = new Map(Object.entries({ true: { BOOL: true }, false: { BOOL: false }, null: { NULL: true } }));

/** A spreadsheet may run a cell that starts like this: https://owasp.org/www-community/attacks/CSV_Injection */
const FORMULA = /^[\s\0-\x1f"=+\-@＝＋－＠]/;

/** A spreadsheet that expects another separator starts a cell within the text, where an apostrophe would change it. */
const INNER_FORMULA = /[;\t\r\n][ "]*[=+\-@＝＋－＠]/;

/** @param {Value} value */
function cellText(value) {
  const text = value.S;
  if (text != null && !INNER_FORMULA.test(text)) {
    return FORMULA.test(text) || NUMBER.test(text) || WORDS.has(text) || /^(['{]|$)/.test(text) ? `'${text}` : text;
  }
  if (NUMBER.test(value.N)) return value.N;
  if ('BOOL' in value || 'NULL' in value) return String(value.BOOL ?? null);
  return JSON.stringify(value).replaceAll(';', '\\u003b');
}

/** @param {Value} value */
function writeCell(value) {
  const text = cellText(value);
  return /[",;\t\r\n]/.test(text) ? `"${text.replaceAll('"', '""')}"` : text;
}

/** @type {(items: Item[], names: string[]) => string} */
export function writeCsv(items, names) {
  if (names.length > MAX_COLUMNS) throw new Error(`These items have more than ${MAX_COLUMNS} attributes. Choose JSON.`);
  const header = names.map((name) => writeCell({ S: name }));
  const rows = items.map((item) => names.map((name) => (Object.hasOwn(item, name) ? writeCell(item[name]) : '')));
  // Without the byte order mark, Excel does not read UTF-8.
  return `\ufeff${[header, ...rows].map((cells) => `${cells.join(',')}\r\n`).join('')}`;
}

/** @type {(text: string, keyType?: string) => Value} */
function readCell(text, keyType) {
  if (text.startsWith("'")) return { S: text.slice(1) };
  if (TYPED_VALUE.test(text)) {
    try {
      return JSON.parse(text);
    } catch {
      // The text only resembles JSON, and so is a string.
    }
  }
  if (keyType) return { [keyType]: text };
  return WORDS.get(text) ?? (NUMBER.test(text) ? { N: text } : { S: text });
}

/**
 * Returns the rows that are not blank, each with the line on which it starts.
 * @param {string} text
 */
function readRows(text) {
  const cell = /(?:"([^"]*(?:""[^"]*)*)"|((?!")[^,\r\n]*))(,|\r\n?|\n|$)/y;
  const rows = [];
  let line = 1;
  while (cell.lastIndex < text.length) {
    const row = { line, cells: /** @type {string[]} */ ([]) };
    let found;
    do {
      found = cell.exec(text);
      if (!found) throw new Error(`Line ${line}: A quoted cell must end with a quote, before a comma or the end of the line.`);
      row.cells.push(found[2] ?? found[1].replaceAll('""', '"'));
      line += found[0].split('\n').length - 1;
    } while (found[3] === ',');
    if (row.cells.some(Boolean)) rows.push(row);
  }
  return rows;
}

/**
 * Reads items, which the caller must validate. A key has the type that the table declares, so 42 can be a string.
 * @type {(text: string, description: any) => {line: number, item: Item}[]}
 */
export function readCsv(text, description) {
  const [header, ...rows] = readRows(text);
  if (!header) return [];
  const names = header.cells.map((name) => readCell(name, 'S').S);
  if (names.length === 1 && /[;\t]/.test(names[0])) throw new Error(`Line ${header.line}: Separate the columns with commas.`);
  if (!names.every(Boolean) || new Set(names).size < names.length) {
    throw new Error(`Line ${header.line}: Each column needs a name of its own.`);
  }
  const types = new Map(description.AttributeDefinitions.map((each) => [each.AttributeName, each.AttributeType]));
  return rows.map(({ line, cells }) => {
    if (cells.length !== names.length) throw new Error(`Line ${line}: Expected ${names.length} cells, but found ${cells.length}.`);
    const members = names.flatMap((name, column) => (cells[column] ? [[name, readCell(cells[column], types.get(name))]] : []));
    return { line, item: Object.fromEntries(members) };
  });
}
