// Queries a table or an index by its keys. The form becomes a PartiQL statement with parameters.

import { typeOf } from './item-dialogs.js';
import { Component, el } from './ui.js';

const OPERATORS = ['=', '<', '<=', '>', '>=', 'between', 'begins with'];

const quoted = (name) => `"${name.replaceAll('"', '""')}"`;
const indexesOf = (description) => [...description.GlobalSecondaryIndexes ?? [], ...description.LocalSecondaryIndexes ?? []];

function condition(name, operator) {
  if (operator === 'begins with') return `begins_with(${quoted(name)}, ?)`;
  return `${quoted(name)} ${operator === 'between' ? 'BETWEEN ? AND ?' : `${operator} ?`}`;
}

export class QueryForm extends Component {
  state = { index: '', operators: {}, descending: false };

  keys() {
    const { description } = this.props;
    return (indexesOf(description).find((each) => each.IndexName === this.state.index) ?? description).KeySchema;
  }

  submit(event) {
    event.preventDefault();
    const { description, run } = this.props;
    const { index, operators } = this.state;
    const form = new FormData(event.target);
    const given = this.keys()
      .map(({ AttributeName: name }, place) => ({ name, operator: operators[place] ?? '=', values: form.getAll(`key${place}`) }))
      .filter(({ values }) => values.some((value) => value !== ''));
    const sortKey = this.keys().find((key) => key.KeyType === 'RANGE');
    const statement = [
      `SELECT * FROM ${[description.TableName, index].filter(Boolean).map(quoted).join('.')}`,
      given.length > 0 && `WHERE ${given.map(({ name, operator }) => condition(name, operator)).join(' AND ')}`,
      form.has('descending') && `ORDER BY ${quoted(sortKey.AttributeName)} DESC`,
    ].filter(Boolean).join(' ');
    const parameters = given.flatMap(({ name, values }) => values.map((value) => ({ [typeOf(description, name)]: value })));
    run({ statement, parameters });
  }

  keyFields({ AttributeName: name, KeyType: role }, place) {
    const { index, operators, descending } = this.state;
    const placeholder = { S: 'Any string', N: 'Any number', B: 'Any binary, in Base64' }[typeOf(this.props.description, name)];
    const required = role === 'HASH' ? descending : operators[place] === 'between';
    const value = (label) =>
      el('label.field', label, el('input', { name: `key${place}`, placeholder, required, autocomplete: 'off' }));
    const choose = (event) => this.setState({ operators: { ...operators, [place]: event.target.value } });
    return el('.key', { key: `${index}/${place}` },
      role === 'RANGE' && el('label.field', name, el('select', { name: `operator${place}`, onChange: choose },
        OPERATORS.map((operator) => el('option', operator)))),
      value(role === 'RANGE' ? 'Value' : name),
      operators[place] === 'between' && value('and'));
  }

  render({ description, busy }, { index, descending }) {
    const order = (event) => this.setState({ descending: event.target.checked });
    const choose = (event) => this.setState({ index: event.target.value, operators: {}, descending: false });
    return el('form.keys', { onSubmit: (event) => this.submit(event) },
      el('label.field', 'Index', el('select', { name: 'index', value: index, onChange: choose },
        el('option', { value: '' }, 'None'), indexesOf(description).map((each) => el('option', each.IndexName)))),
      this.keys().map((key, place) => this.keyFields(key, place)),
      this.keys().some((key) => key.KeyType === 'RANGE')
        && el('label.check', el('input', { type: 'checkbox', name: 'descending', checked: descending, onChange: order }), 'Descending'),
      el('button.primary', { 'aria-disabled': busy }, 'Query'));
  }
}
