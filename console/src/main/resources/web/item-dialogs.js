// The dialogs that create a table and change items. An item stays DynamoDB JSON text, so it keeps its digits and types.

import { Form, close } from './dialogs.js';
import * as format from './format.js';
import { post, resources, showDialog } from './store.js';
import { Component, button, el, h, loading, notice } from './ui.js';

const DEFAULT_ACCOUNT = '000000000000';
const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };

export const mayEdit = () => resources.session.data.mayEdit;

export const typeOf = (description, name) =>
  description.AttributeDefinitions.find((each) => each.AttributeName === name).AttributeType;

const keyOf = (description, valueOf) =>
  Object.fromEntries(description.KeySchema.map(({ AttributeName: name }) => [name, valueOf(name)]));

/** Writes DynamoDB JSON with one attribute per line. Indenting nested values could multiply their size. */
export const toJson = (item) =>
  `{\n${Object.entries(item)
    .map(([name, value]) => format.visible(`  ${JSON.stringify(name)}: ${JSON.stringify(value)}`))
    .join(',\n')}\n}`;

const itemField = (item) => el('label.field', 'Item',
  el('textarea.json', { name: 'item', defaultValue: toJson(item), rows: 12, required: true, spellcheck: false }),
  el('span.caption', 'DynamoDB JSON, such as "age": {"N": "42"}. The types are S, N, B, BOOL, NULL, L, M, SS, NS and BS.'));

/** Returns the text as it was typed. The browser's error names the position of a mistake. */
function itemText(form) {
  JSON.parse(form.get('item'));
  return form.get('item');
}

/** Sends a change for a `table`, which has its `account`, its `description` and a function to call `onChanged`. */
async function change({ account, description, onChanged }, action, members) {
  await post(`items/${action}`, { account, table: description.TableName, ...members });
  close();
  onChanged();
}

export function AddItem({ table }) {
  const blank = keyOf(table.description, (name) => ({ [typeOf(table.description, name)]: '' }));
  const submit = (form) => change(table, 'add', { item: itemText(form) });
  return h(Form, { title: `Add an item to ${table.description.TableName}`, action: 'Add', submit }, itemField(blank));
}

/** Edits or deletes an item. It reads the item again, because a result may be old or have only some attributes. */
export class ChangeItem extends Component {
  async componentDidMount() {
    const { table: { account, description }, item } = this.props;
    const key = keyOf(description, (name) => item[name]);
    try {
      const opened = await post('items/open', { account, table: description.TableName, key });
      this.setState({ basis: { key, version: opened.version }, item: { ...key, ...JSON.parse(opened.item) } });
    } catch (error) {
      this.setState({ error: error.message });
    }
  }

  render({ table, deleting }, { basis, item, error }) {
    const form = deleting
      ? { title: 'Delete this item?', action: 'Delete', danger: true, submit: () => change(table, 'delete', basis) }
      : { title: 'Edit item', action: 'Save', submit: (form) => change(table, 'replace', { ...basis, item: itemText(form) }) };
    return h(Form, { ...form, disabled: !item },
      error && notice('bad', error),
      !item && !error && loading(),
      item && (deleting ? el('pre.json', { tabindex: 0 }, toJson(item)) : itemField(item)));
  }
}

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

export const createTableButton = () => mayEdit() && button('Create table', () => showDialog(h(CreateTable)));
