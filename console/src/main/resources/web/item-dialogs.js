// The dialogs that create a table, and that show and change items.

import { Form, close } from './dialogs.js';
import { notationSwitch, simplestNotation, whyNotPlain, writeItem } from './item-json.js';
import { post, resources, showDialog } from './store.js';
import { Component, button, el, h, loading, notice } from './ui.js';

/**
 * @import { Item } from './item-json.js'
 * @typedef {{account: string, description: any, onChanged: (before: Item | null, after: Item | null) => void}} EditableTable
 */

const DEFAULT_ACCOUNT = '000000000000';
const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };

export const mayEdit = () => resources.session.data.mayEdit;

export const typeOf = (description, name) =>
  description.AttributeDefinitions.find((each) => each.AttributeName === name).AttributeType;

const keyOf = (description, valueOf) =>
  Object.fromEntries(description.KeySchema.map(({ AttributeName: name }) => [name, valueOf(name)]));

const panel = (title, ...content) =>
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

/** @type {(table: EditableTable, before: Item | null, sent: Item | null) => Promise<void>} */
async function finish(table, before, sent) {
  // The server respells numbers such as 1.50. The write has succeeded even if this read fails.
  const after = sent && await reread(table, sent).then(({ stored }) => stored, () => sent);
  close();
  table.onChanged(before, after);
}

/** @type {(item: Item, number: number) => void} */
export const showItem = (item, number) => showDialog(panel(`Item ${number}`, h(ItemText, { item })));

/** @param {EditableTable} table */
export function showAdd(table) {
  const { description } = table;
  const initial = keyOf(description, (name) => ({ S: { S: '' }, N: { N: '0' }, B: { B: '' } })[typeOf(description, name)]);
  const save = (item) => send(table, 'add', { item: JSON.stringify(item) }).then(() => finish(table, null, item));
  showDeferred(`Add an item to ${description.TableName}`,
    (title) => editor({ title, action: 'Add', initial, target: { description }, save }));
}

/** @type {(table: EditableTable, result: Item) => void} */
export const showEdit = (table, result) => showDeferred('Edit item', async (title) => {
  const { basis, stored } = await reread(table, result);
  const save = (item) => send(table, 'replace', { ...basis, item: JSON.stringify(item) }).then(() => finish(table, result, item));
  return editor({ title, action: 'Save', initial: stored, target: { description: table.description, stored }, save });
});

/** @type {(table: EditableTable, result: Item) => void} */
export const showDelete = (table, result) => showDeferred('Delete this item?', async (title) => {
  const { basis, stored } = await reread(table, result);
  const submit = () => send(table, 'delete', basis).then(() => finish(table, result, null));
  return h(Form, { title, action: 'Delete', danger: true, submit }, h(ItemText, { item: stored }));
});

async function createTable(form) {
  const keys = ['HASH', 'RANGE'].filter((role) => form.get(role) !== '');
  const request = {
    TableName: form.get('name'),
    BillingMode: 'PAY_PER_REQUEST',
    KeySchema: keys.map((role) => ({ AttributeName: form.get(role), KeyType: role })),
    AttributeDefinitions: keys.map((role) => ({ AttributeName: form.get(role), AttributeType: form.get(`${role}-type`) })),
    ...(form.has('stream') && { StreamSpecification: { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' } }),
  };
  await post('items/create-table', { account: form.get('account'), request });
  close();
  location.hash = `#items/${form.get('account')}/${request.TableName}`;
}

function CreateTable() {
  const text = (label, name, attributes) => el('label.field', label, el('input', { name, autocomplete: 'off', ...attributes }));
  const key = (label, role) => el('.key',
    text(label, role, { required: role === 'HASH' }),
    el('label.field', 'Type', el('select', { name: `${role}-type` },
      Object.entries(KEY_TYPES).map(([value, title]) => el('option', { value }, title)))));
  return h(Form, { title: 'Create a table', action: 'Create', submit: createTable },
    text('Name', 'name', { required: true }),
    key('Partition key', 'HASH'),
    key('Sort key (optional)', 'RANGE'),
    text('Account', 'account', { required: true, defaultValue: DEFAULT_ACCOUNT }),
    el('label.check', el('input', { type: 'checkbox', name: 'stream' }), 'With a stream of new and old images'));
}

export const createTableButton = () => mayEdit() && button('Create table', () => showDialog(h(CreateTable, null)));
