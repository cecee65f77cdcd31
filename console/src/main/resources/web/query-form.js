// Queries a table or an index by its keys. The form becomes a PartiQL statement with parameters.

import { typeOf } from './item-dialogs.js';
import { el } from './ui.js';

/**
 * @typedef {{operator: string, value: string, upper: string}} Comparison
 * @typedef {{index: string, comparisons: Record<number, Comparison>, descending: boolean}} KeyFields
 */

/** @type {KeyFields} */
const NO_KEYS = { index: '', comparisons: {}, descending: false };

const ANY_VALUE = { operator: '=', value: '', upper: '' };
const OPERATORS = ['=', '<', '<=', '>', '>=', 'between', 'begins with'];

/** A key with several attributes has up to four of each role. */
const MAX_KEY_ATTRIBUTES = 8;

const quoted = (name) => `"${name.replaceAll('"', '""')}"`;
const indexesOf = (description) => [...description.GlobalSecondaryIndexes ?? [], ...description.LocalSecondaryIndexes ?? []];

function condition(name, operator) {
  if (operator === 'begins with') return `begins_with(${quoted(name)}, ?)`;
  return `${quoted(name)} ${operator === 'between' ? 'BETWEEN ? AND ?' : `${operator} ?`}`;
}

const keysOf = (description, index) => (indexesOf(description).find((each) => each.IndexName === index) ?? description).KeySchema;

/**
 * Reads the fields from the query of a URL, such as index=ByDay&key0=Ada&op1=between&key1=1&to1=9.
 * @type {(url: URLSearchParams) => KeyFields}
 */
export const readFields = (url) => ({
  index: url.get('index') ?? '',
  descending: url.has('descending'),
  comparisons: Array.from({ length: MAX_KEY_ATTRIBUTES }, (_, place) => ({
    operator: OPERATORS.find((each) => each === url.get(`op${place}`)) ?? '=',
    value: url.get(`key${place}`) ?? '',
    upper: url.get(`to${place}`) ?? '',
  })),
});

/** @type {(fields: KeyFields) => URLSearchParams} */
export const writeFields = ({ index, comparisons, descending }) => new URLSearchParams([
  ['index', index],
  ...Object.entries(comparisons).filter(([, { value }]) => value).flatMap(([place, { operator, value, upper }]) => [
    [`op${place}`, operator === '=' ? '' : operator], [`key${place}`, value], [`to${place}`, operator === 'between' ? upper : ''],
  ]),
  ['descending', descending ? 'true' : ''],
].filter(([, value]) => value));

/** @type {(description: any, fields: KeyFields) => {statement: string, parameters: object[]}} */
export function queryByKey(description, { index, comparisons, descending }) {
  const keys = keysOf(description, index);
  const sortKey = keys.find((key) => key.KeyType === 'RANGE');
  const given = keys.map((key, place) => ({ name: key.AttributeName, ...comparisons[place] })).filter(({ value }) => value);
  const statement = [
    `SELECT * FROM ${[description.TableName, index].filter(Boolean).map(quoted).join('.')}`,
    given.length > 0 && `WHERE ${given.map(({ name, operator }) => condition(name, operator)).join(' AND ')}`,
    descending && sortKey && `ORDER BY ${quoted(sortKey.AttributeName)} DESC`,
  ].filter(Boolean).join(' ');
  const parameters = given.flatMap(({ name, operator, value, upper }) =>
    (operator === 'between' ? [value, upper] : [value]).map((each) => ({ [typeOf(description, name)]: each })));
  return { statement, parameters };
}

/**
 * @param {object} props
 * @param {any} props.description
 * @param {KeyFields} props.fields
 * @param {(fields: KeyFields) => void} props.onChange
 * @param {() => void} props.run
 */
export function QueryForm({ description, fields, onChange, run }) {
  const { index, comparisons, descending } = fields;
  const keys = keysOf(description, index);
  const sortKey = keys.find((key) => key.KeyType === 'RANGE');

  function submit(event) {
    event.preventDefault();
    run();
  }

  function keyFields({ AttributeName: name, KeyType: role }, place) {
    const comparison = comparisons[place] ?? ANY_VALUE;
    const between = comparison.operator === 'between';
    const set = (part) => (event) =>
      onChange({ ...fields, comparisons: { ...comparisons, [place]: { ...comparison, [part]: event.target.value } } });
    const input = (label, part) => el('label.field', label, el('input', {
      name: `key${place}`,
      value: comparison[part],
      placeholder: { S: 'Any string', N: 'Any number', B: 'Any binary, in Base64' }[typeOf(description, name)],
      required: role === 'HASH' ? descending : between,
      autocomplete: 'off',
      onInput: set(part),
    }));
    return el('.key',
      role === 'RANGE' && el('label.field', name,
        el('select', { name: `operator${place}`, value: comparison.operator, onChange: set('operator') },
          OPERATORS.map((operator) => el('option', operator)))),
      input(role === 'RANGE' ? 'Value' : name, 'value'),
      between && input('and', 'upper'));
  }

  const order = (event) => onChange({ ...fields, descending: event.target.checked });
  const choose = (event) => onChange({ ...NO_KEYS, index: event.target.value });
  return el('form.keys', { onSubmit: submit },
    el('label.field', 'Index', el('select', { name: 'index', value: index, onChange: choose },
      el('option', { value: '' }, 'None'), indexesOf(description).map(({ IndexName: value, IndexStatus: state }) =>
        (['CREATING', 'DELETING'].includes(state)
          ? el('option', { value, disabled: true }, `${value} (${state.toLowerCase()})`)
          : el('option', { value }, value))))),
    keys.map(keyFields),
    sortKey && el('label.check', el('input', { type: 'checkbox', name: 'descending', checked: descending, onChange: order }), 'Descending'),
    el('button.primary', 'Query'));
}
