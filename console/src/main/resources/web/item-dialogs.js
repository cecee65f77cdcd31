// The dialogs that show and change items.

import { Form, close } from './dialogs.js';
import { visible } from './format.js';
import { excerpt, literal, notationSwitch, simplestNotation, whyNotPlain, writeItem } from './item-json.js';
import { post, resources, showDialog } from './store.js';
import { Component, button, el, h, loading, notice } from './ui.js';

/**
 * @import { Item } from './item-json.js'
 * @typedef {{account: string, description: any, onChanged: (before: Item[], after: Item | null) => void}} EditableTable
 */

export const mayEdit = () => resources.session.data.mayEdit;

export const typeOf = (description, name) =>
  description.AttributeDefinitions.find((each) => each.AttributeName === name).AttributeType;

const keyOf = (description, valueOf) =>
  Object.fromEntries(description.KeySchema.map(({ AttributeName: name }) => [name, valueOf(name)]));

export const panel = (title, ...content) =>
  el('fieldset.item', el('h2', { id: 'form-title' }, title), ...content, el('footer', button('Close', close)));

/** Shows an `item` in either notation. */
class ItemText extends Component {
  state = { notation: simplestNotation(this.props.item) };

  render({ item }, { notation }) {
    return [
      notationSwitch(notation, (chosen) => this.setState({ notation: chosen }), whyNotPlain(item)),
      el('pre.json', { tabindex: 0 }, writeItem(item, notation)),
    ];
  }
}

/** Shows a placeholder until `load` has returned the dialog's content. */
class Deferred extends Component {
  async componentDidMount() {
    const { title, load } = this.props;
    this.setState({ content: await load(title).catch((error) => panel(title, notice('bad', error.message))) });
  }

  render() {
    return this.state.content ?? panel(this.props.title, loading());
  }
}

const showDeferred = (title, load) => showDialog(h(Deferred, { title, load }));

const editor = async (props) => h((await import('./item-editor.js')).ItemEditor, props);

/** @type {(table: EditableTable, action: string, members: object) => Promise<any>} */
const send = ({ account, description }, action, members) =>
  post(`items/${action}`, { account, table: description.TableName, ...members });

/**
 * Reads an item again, because a result may be old or have only some attributes.
 * @type {(table: EditableTable, result: Item) => Promise<{basis: {key: Item, version: string}, stored: Item}>}
 */
async function reread(table, result) {
  const key = keyOf(table.description, (name) => result[name]);
  const { version, item } = await send(table, 'open', { key });
  return { basis: { key, version }, stored: { ...key, ...JSON.parse(item) } };
}

/** @type {(table: EditableTable, before: Item[], sent: Item) => Promise<void>} */
async function finish(table, before, sent) {
  // The server respells numbers such as 1.50. The write has succeeded even if this read fails.
  const after = await reread(table, sent).then(({ stored }) => stored, () => sent);
  close();
  table.onChanged(before, after);
}

/** @type {(item: Item, number: number) => void} */
export const showItem = (item, number) => showDialog(panel(`Item ${number}`, h(ItemText, { item })));

/** @type {(table: EditableTable, title: string, initial: Item) => Promise<import('preact').VNode<any>>} */
function adder(table, title, initial) {
  const save = (item) => send(table, 'add', { item: JSON.stringify(item) }).then(() => finish(table, [], item));
  return editor({ title, action: 'Add', initial, target: { description: table.description }, save });
}

/** @param {EditableTable} table */
export function showAdd(table) {
  const { description } = table;
  const initial = keyOf(description, (name) => ({ S: { S: '' }, N: { N: '0' }, B: { B: '' } })[typeOf(description, name)]);
  showDeferred(`Add an item to ${description.TableName}`, (title) => adder(table, title, initial));
}

/** @type {(table: EditableTable, result: Item) => void} */
export const showEdit = (table, result) => showDeferred('Edit item', async (title) => {
  const { basis, stored } = await reread(table, result);
  const save = (item) => send(table, 'replace', { ...basis, item: JSON.stringify(item) }).then(() => finish(table, [result], item));
  return editor({ title, action: 'Save', initial: stored, target: { description: table.description, stored }, save });
});

/** @type {(table: EditableTable, result: Item) => void} */
export const showDuplicate = (table, result) => showDeferred('Duplicate item: give the copy a new key',
  async (title) => adder(table, title, (await reread(table, result)).stored));

/** @type {(table: EditableTable, results: Item[]) => void} */
export function showDelete(table, results) {
  const keyText = (item) => excerpt(literal({ M: keyOf(table.description, (name) => item[name]) }));
  const naming = (item) => (error) => Promise.reject(new Error(`${keyText(item)}: ${error.message}`));
  const what = results.length === 1 ? 'this item' : `these ${results.length} items`;
  showDeferred(`Delete ${what} from ${table.description.TableName}?`, async (title) => {
    const remaining = [];
    for (const result of results) remaining.push({ result, ...await reread(table, result).catch(naming(result)) });
    async function submit() {
      const deleted = [];
      try {
        while (remaining.length > 0) {
          await send(table, 'delete', remaining[0].basis).catch(naming(remaining[0].result));
          deleted.push(remaining.shift().result);
        }
        close();
      } catch (error) {
        if (remaining.length === results.length) throw error;
        throw new Error(`${error.message} Deleted before it: ${results.length - remaining.length} of ${results.length}.`, { cause: error });
      } finally {
        if (deleted.length > 0) table.onChanged(deleted, null);
      }
    }
    return h(Form, { title, action: 'Delete', danger: true, submit }, results.length === 1
      ? h(ItemText, { item: remaining[0].stored })
      : el('pre.json', { tabindex: 0 }, results.map(keyText).join('\n')));
  });
}

/**
 * Asks before it runs an INSERT, UPDATE or DELETE, whose text may have come from a link.
 * @type {(account: string, statement: string, onWritten: () => void) => void}
 */
export function showWrite(account, statement, onWritten) {
  async function submit() {
    const { Items: [returned] = [] } = await post('items/execute', { account, statement, limit: 1 })
      .catch((error) => Promise.reject(new Error(visible(error.message))));
    showDialog(returned ? panel('The statement returned this item', h(ItemText, { item: returned })) : null);
    onWritten();
  }
  showDialog(h(Form, { title: 'Run this write?', action: 'Write', danger: true, submit },
    el('p', `It changes an item in the account ${account}.`),
    el('pre.json', { tabindex: 0 }, statement.split('\n').map((line) => visible(line.replaceAll('\t', ' '))).join('\n'))));
}
