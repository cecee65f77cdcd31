// The dialogs that download the results of a query and import a file. The browser does both, page by page.

import { Form } from './dialogs.js';
import * as format from './format.js';
import { writeCsv } from './item-csv.js';
import { panel } from './item-dialogs.js';
import { PLAIN, TYPED, attributeNames, whyNotPlain, writeItem } from './item-json.js';
import { ask, showDialog } from './store.js';
import { Component, button, el, h, notice } from './ui.js';

/**
 * @import { Item } from './item-json.js'
 * @import { Query } from './item-results.js'
 * @import { ComponentChildren } from 'preact'
 * @typedef {(progress: string) => boolean} KeepGoing Shows the progress, and returns false once the user has stopped.
 * @typedef {{title: string, action: string, run: (fields: FormData, keepGoing: KeepGoing) => Promise<ComponentChildren>}} Props
 * @typedef {{progress?: string, result?: ComponentChildren}} State
 */

const CSV = 'CSV';
const PAGE_LIMIT = 1000;

/** Both files are held in the tab's memory. A character has up to three bytes, so a download fits an import. */
const MAX_DOWNLOAD_ITEMS = 100_000;
const MAX_DOWNLOAD_CHARACTERS = 20_000_000;
const MAX_IMPORT_BYTES = 128 * 1024 * 1024;

/** The server accepts 100 items and 1 MiB in a request. */
const BATCH_ITEMS = 100;
const BATCH_CHARACTERS = 250_000;

/**
 * A form whose work takes many requests. It shows the progress with a Stop button, and then what `run` has returned.
 * @extends {Component<Props, State>}
 */
class LongForm extends Component {
  stopped = false;

  componentWillUnmount() {
    this.stopped = true;
  }

  async submit(fields) {
    this.stopped = false;
    const keepGoing = (progress) => {
      this.setState({ progress });
      return !this.stopped;
    };
    try {
      this.setState({ result: await this.props.run(fields, keepGoing) });
    } finally {
      this.setState({ progress: '' });
    }
  }

  render() {
    const { title, action, children } = this.props;
    const { progress, result } = this.state;
    return result ? panel(title, result) : [
      h(Form, { title, action, submit: (fields) => this.submit(fields) }, children),
      progress && el('.pager.toolbar',
        el('span.caption', { role: 'status' }, progress), button('Stop', () => (this.stopped = true))),
    ];
  }
}

/** @type {(query: Query, keepGoing: KeepGoing) => Promise<{items: Item[], complete: boolean}>} */
async function readAll(query, keepGoing) {
  const items = [];
  let characters = 0;
  let nextToken;
  do {
    if (!keepGoing(`Read ${format.plural(items.length, 'item')}…`)) throw new Error('Stopped. Nothing was saved.');
    const page = await ask('items', { ...query, limit: Math.min(PAGE_LIMIT, MAX_DOWNLOAD_ITEMS - items.length), nextToken });
    items.push(...page.Items);
    characters += JSON.stringify(page.Items).length;
    nextToken = page.NextToken;
  } while (nextToken && items.length < MAX_DOWNLOAD_ITEMS && characters < MAX_DOWNLOAD_CHARACTERS);
  return { items, complete: !nextToken };
}

/** @type {(items: Item[], kind: string, keys: string[]) => string} */
function writeFile(items, kind, keys) {
  if (kind === CSV) return writeCsv(items, attributeNames(items, keys));
  const obstacle = kind === PLAIN && items.map(whyNotPlain).find(Boolean);
  if (obstacle) throw new Error(obstacle);
  const line = (item) => (kind === PLAIN ? writeItem(item, PLAIN).replace(/\n */g, '') : JSON.stringify(item));
  return `[\n${items.map(line).join(',\n')}\n]\n`;
}

/** @type {(name: string, text: string) => void} */
function save(name, text) {
  const href = URL.createObjectURL(new Blob([text], { type: 'application/octet-stream' }));
  Object.assign(document.createElement('a'), { href, download: name }).click();
  // A browser may read the file only after it has asked where to save it.
  setTimeout(() => URL.revokeObjectURL(href), 60_000);
}

/** @type {(query: Query, table: string, keys: string[]) => void} */
export function showDownload(query, table, keys) {
  /** @type {Props['run']} */
  async function run(fields, keepGoing) {
    const kind = String(fields.get('format'));
    const { items, complete } = await readAll(query, keepGoing);
    const name = `${table}${complete ? '' : '-partial'}.${kind === CSV ? 'csv' : 'json'}`;
    save(name, writeFile(items, kind, keys));
    const saved = `${name} has ${format.plural(items.length, 'item')}.`;
    return complete
      ? notice('good', saved)
      : notice('warn', `${saved} The download ended at its limit. Narrow the query, or export the table.`);
  }
  showDialog(h(LongForm, { title: 'Download the results', action: 'Download', run },
    el('p', `The query runs again. The file has all pages and attributes, up to ${format.count(MAX_DOWNLOAD_ITEMS)} items or about 20 MB.`),
    el('label.field', 'Format', el('select', { name: 'format' }, [TYPED, PLAIN, CSV].map((kind) => el('option', kind))))));
}

/** @type {(file: File, description: any) => Promise<Item[]>} */
async function readFile(file, description) {
  if (file.size > MAX_IMPORT_BYTES) throw new Error(`A file can have ${format.bytes(MAX_IMPORT_BYTES)}. Use ImportTable for more.`);
  const { parseCsvFile, parseJsonFile } = await import('./item-parser.js');
  const bytes = await file.arrayBuffer();
  let text;
  try {
    text = new TextDecoder('utf-8', { fatal: true }).decode(bytes);
  } catch {
    throw new Error('The file is not text in UTF-8.');
  }
  const items = (/\.csv$/i.test(file.name) ? parseCsvFile : parseJsonFile)(text, description);
  if (items.length === 0) throw new Error('The file has no items.');
  return items;
}

/** @type {(items: Item[], start: number) => string[]} */
function batchAt(items, start) {
  const batch = [];
  let characters = 0;
  for (const item of items.slice(start, start + BATCH_ITEMS)) {
    const text = JSON.stringify(item);
    characters += text.length;
    if (batch.length > 0 && characters > BATCH_CHARACTERS) break;
    batch.push(text);
  }
  return batch;
}

/** @type {(account: string, description: any, onImported: () => void) => void} */
export function showImport(account, description, onImported) {
  /** @type {Props['run']} */
  async function run(fields, keepGoing) {
    const items = await readFile(/** @type {File} */ (fields.get('file')), description)
      .catch((error) => Promise.reject(new Error(`${format.visible(error.message)} Nothing was imported.`)));
    const request = { account, table: description.TableName, replace: fields.has('replace') };
    let written = 0;
    let kept = 0;
    const summary = () => `Imported ${format.count(written)} of ${format.plural(items.length, 'item')}.`
      + (kept > 0 ? ` Skipped ${format.count(kept)} whose keys were taken.` : '');
    try {
      while (written + kept < items.length) {
        if (!keepGoing(summary())) throw new Error('Stopped.');
        const batch = await ask('items/import', { ...request, items: batchAt(items, written + kept) },
          'The server did not respond, and may have imported more.');
        written += batch.written;
        kept += batch.kept;
        if (batch.failure) throw new Error(`Item ${format.count(written + kept + 1)}: ${format.visible(batch.failure)}.`);
      }
    } catch (error) {
      throw new Error(`${error.message} ${summary()}`, { cause: error });
    } finally {
      onImported();
    }
    return notice('good', summary());
  }
  showDialog(h(LongForm, { title: `Import into ${format.tableName(account, description.TableName)}`, action: 'Import', run },
    el('p', 'Choose a CSV file with a header, or items in plain or DynamoDB JSON: a list, or one on each line.'),
    el('label.field', 'File', el('input', { type: 'file', name: 'file', required: true, accept: '.csv,.json,.jsonl,.ndjson' })),
    el('label.check', el('input', { type: 'checkbox', name: 'replace' }), 'Replace items that have the same key')));
}
