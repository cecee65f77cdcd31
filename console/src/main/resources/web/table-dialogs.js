// The dialogs that create a table, and that change its indexes, time to live and stream.

import { Form, close } from './dialogs.js';
import * as format from './format.js';
import { mayEdit } from './item-dialogs.js';
import { get, post, showDialog, showLiveDialog, use } from './store.js';
import { Component, button, el, h } from './ui.js';

/**
 * @import { ComponentChildren } from 'preact'
 * @typedef {{name: string, type: string, role: string}} Key
 * @typedef {object} Change One request that changes a table.
 * @property {ComponentChildren} content
 * @property {(form: FormData) => Promise<unknown>} apply
 * @property {boolean} [danger]
 */

const DEFAULT_ACCOUNT = '000000000000';
const KEY_TYPES = { S: 'String', N: 'Number', B: 'Binary' };
const PROJECTIONS = { ALL: 'All', KEYS_ONLY: 'Only the keys' };
const STREAM = { StreamEnabled: true, StreamViewType: 'NEW_AND_OLD_IMAGES' };
const CREATION_POLLS = 120;
const CREATION_POLL_MILLIS = 500;

const text = (label, name, attributes = {}) => el('label.field', label, el('input', { name, autocomplete: 'off', ...attributes }));

const choice = (label, name, titles) => el('label.field', label,
  el('select', { name }, Object.entries(titles).map(([value, title]) => el('option', { value }, title))));

/** The names of the fields begin with `prefix`, which tells a table's keys from those of each index. */
const keyField = (label, prefix, role, required) =>
  el('.key', text(label, `${prefix}${role}`, { required }), choice('Type', `${prefix}${role}-type`, KEY_TYPES));

const keyFields = (prefix) =>
  [keyField('Partition key', prefix, 'HASH', true), keyField('Sort key (optional)', prefix, 'RANGE', false)];

/** A local index has the table's partition key. */
const indexFields = (prefix, local = false) => [
  el('.key',
    text(local ? 'Local index' : 'Global index', `${prefix}name`, { required: true, placeholder: 'Name' }),
    choice('Attributes', `${prefix}projection`, PROJECTIONS)),
  local ? keyField('Sort key', prefix, 'RANGE', true) : keyFields(prefix),
];

/** @type {(form: FormData, prefix: string) => Key[]} */
const readKeys = (form, prefix) => ['HASH', 'RANGE'].filter((role) => form.get(`${prefix}${role}`))
  .map((role) => ({ name: String(form.get(`${prefix}${role}`)), type: String(form.get(`${prefix}${role}-type`)), role }));

/** @param {Key[]} keys */
const keySchema = (keys) => keys.map(({ name, role }) => ({ AttributeName: name, KeyType: role }));

/** @type {(form: FormData, prefix: string, keys: Key[]) => object} */
const readIndex = (form, prefix, keys) => ({
  IndexName: form.get(`${prefix}name`),
  KeySchema: keySchema(keys),
  Projection: { ProjectionType: form.get(`${prefix}projection`) },
});

/** @type {(keys: Key[], existing?: any[]) => object[]} */
function attributeDefinitions(keys, existing = []) {
  const types = new Map(existing.map((each) => [each.AttributeName, each.AttributeType]));
  for (const { name, type } of keys) {
    const known = types.get(name) ?? type;
    if (known !== type) throw new Error(`"${name}" is already a key of the type ${KEY_TYPES[known]}.`);
    types.set(name, type);
  }
  return [...new Set(keys.map((key) => key.name))].map((name) => ({ AttributeName: name, AttributeType: types.get(name) }));
}

const setTimeToLive = (account, TableName, AttributeName, Enabled) =>
  post('items/update-ttl', { account, request: { TableName, TimeToLiveSpecification: { AttributeName, Enabled } } });

async function awaitCreation(account, name) {
  for (let poll = 0; poll < CREATION_POLLS; poll++) {
    if ((await get(`table:${account}:${name}`)).description.TableStatus !== 'CREATING') return;
    await new Promise((resolve) => setTimeout(resolve, CREATION_POLL_MILLIS));
  }
}

class CreateTable extends Component {
  state = { indexes: /** @type {{prefix: string, local: boolean}[]} */ ([]) };

  added = 0;

  /** The last CreateTable that succeeded, which a second attempt at the time to live must not repeat. */
  created = '';

  /** @param {FormData} form */
  request(form) {
    const keys = readKeys(form, '');
    const indexes = this.state.indexes.map(({ prefix, local }) =>
      ({ prefix, local, keys: [...keys.slice(0, local ? 1 : 0), ...readKeys(form, prefix)] }));
    const ofKind = (local) => {
      const found = indexes.filter((index) => index.local === local).map((index) => readIndex(form, index.prefix, index.keys));
      return found.length > 0 ? found : undefined;
    };
    return {
      TableName: form.get('name'),
      BillingMode: 'PAY_PER_REQUEST',
      KeySchema: keySchema(keys),
      AttributeDefinitions: attributeDefinitions([...keys, ...indexes.flatMap((index) => index.keys)]),
      GlobalSecondaryIndexes: ofKind(false),
      LocalSecondaryIndexes: ofKind(true),
      StreamSpecification: form.has('stream') ? STREAM : undefined,
    };
  }

  /** @param {FormData} form */
  async submit(form) {
    const [account, name, ttl] = ['account', 'name', 'ttl'].map((field) => form.get(field));
    const body = { account, request: this.request(form) };
    if (this.created !== JSON.stringify(body)) await post('items/create-table', body);
    this.created = JSON.stringify(body);
    if (ttl) {
      await awaitCreation(account, name).then(() => setTimeToLive(account, name, ttl, true))
        .catch((error) => Promise.reject(new Error(`The table was created, but has no time to live: ${error.message}`)));
    }
    close();
    location.hash = `#items/${account}/${name}`;
  }

  render() {
    const { indexes } = this.state;
    const add = (local) => () => this.setState({ indexes: [...indexes, { prefix: `index${++this.added}-`, local }] });
    const remove = (index) => () => this.setState({ indexes: indexes.filter((each) => each !== index) });
    return h(Form, { title: 'Create a table', action: 'Create', submit: (form) => this.submit(form) },
      el('.key',
        text('Name', 'name', { required: true }),
        text('Account', 'account', { required: true, defaultValue: DEFAULT_ACCOUNT, size: 13 })),
      keyFields(''),
      indexes.map((index, place) => el('.index', { key: index.prefix, role: 'group', 'aria-label': `Index ${place + 1}` },
        indexFields(index.prefix, index.local), el('.actions', button('Remove index', remove(index))))),
      el('.key', button('Add global index', add(false)), button('Add local index', add(true))),
      text('Time to live attribute (optional)', 'ttl'),
      el('label.check', el('input', { type: 'checkbox', name: 'stream' }), 'With a stream of new and old images'));
  }
}

export const createTableButton = () => mayEdit() && button('Create table', () => showDialog(h(CreateTable, null)));

/**
 * Returns the changes that apply to a table as it is, by their titles.
 * @type {(account: string, description: any, settings: any) => Record<string, Change>}
 */
function possibleChanges(account, description, { ttlAttribute }) {
  const { TableName, GlobalSecondaryIndexes: indexes = [], ProvisionedThroughput: capacity } = description;
  const update = (members) => post('items/update-table', { account, request: { TableName, ...members } });
  const deletable = indexes.filter((index) => index.IndexStatus !== 'DELETING').map((index) => index.IndexName);
  const streaming = description.StreamSpecification?.StreamEnabled;
  const { ReadCapacityUnits, WriteCapacityUnits } = capacity;

  function addIndex(form) {
    const keys = readKeys(form, 'index-');
    const ProvisionedThroughput = ReadCapacityUnits > 0 ? { ReadCapacityUnits, WriteCapacityUnits } : undefined;
    return update({
      AttributeDefinitions: attributeDefinitions(keys, description.AttributeDefinitions),
      GlobalSecondaryIndexUpdates: [{ Create: { ...readIndex(form, 'index-', keys), ProvisionedThroughput } }],
    });
  }

  return {
    ...(indexes.every((index) => index.IndexStatus === 'ACTIVE') && { 'Add index': { content: indexFields('index-'), apply: addIndex } }),
    ...(deletable.length > 0 && {
      'Delete index': {
        content: [
          choice('Index', 'index-name', Object.fromEntries(deletable.map((name) => [name, name]))),
          el('p', 'Queries of the index fail from now on. The table keeps its items.'),
        ],
        apply: (form) => update({ GlobalSecondaryIndexUpdates: [{ Delete: { IndexName: form.get('index-name') } }] }),
        danger: true,
      },
    }),
    [`Turn ${ttlAttribute ? 'off' : 'on'} time to live`]: {
      content: ttlAttribute ? el('p', `Items no longer expire by "${format.visible(ttlAttribute)}".`) : [
        text('Attribute', 'ttl', { required: true }),
        el('p', 'An item is deleted permanently once this attribute, in seconds since 1970, is in the past.'),
      ],
      apply: (form) => setTimeToLive(account, TableName, ttlAttribute || form.get('ttl'), !ttlAttribute),
      danger: !ttlAttribute,
    },
    [`Turn ${streaming ? 'off' : 'on'} stream`]: {
      content: el('p', streaming ? 'Triggers and other consumers get no further changes.' : 'The stream has new and old images.'),
      apply: () => update({ StreamSpecification: streaming ? { StreamEnabled: false } : STREAM }),
      danger: streaming,
    },
  };
}

/** Follows the table while it is open, because an earlier change may still be under way. */
class ChangeTable extends Component {
  state = { chosen: Object.keys(this.changes())[0] };

  changes() {
    const { account, opened } = this.props;
    const latest = use(`table:${account}:${opened.description.TableName}`).data;
    const { description, settings } = latest?.description.KeySchema ? latest : opened;
    return possibleChanges(account, description, settings);
  }

  render({ account, opened }, { chosen }) {
    const changes = this.changes();
    const change = changes[chosen];
    const form = {
      title: `Change ${format.tableName(account, opened.description.TableName)}`,
      action: chosen,
      danger: change?.danger,
      disabled: !change,
      submit: (fields) => change.apply(fields).then(close),
    };
    return h(Form, form,
      el('label.field', 'Change',
        el('select', { name: 'change', value: chosen, onChange: (event) => this.setState({ chosen: event.target.value }) },
          Object.keys(changes).map((label) => el('option', { key: label, value: label }, label)))),
      el('.stack', { key: chosen }, change ? change.content : el('p', 'The table has changed, and this no longer applies.')));
  }
}

export const changeTableButton = (account, description, settings) => mayEdit() && description.TableStatus === 'ACTIVE'
  && button('Change table', () => showLiveDialog(() => h(ChangeTable, { account, opened: { description, settings } })));
