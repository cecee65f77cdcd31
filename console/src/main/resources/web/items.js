// The item explorer. Each query is an entry of the browser's history, but its values are not in the URL.

import { SignIn } from './dialogs.js';
import * as format from './format.js';
import { createTableButton } from './item-dialogs.js';
import { Results, describe } from './item-results.js';
import { NO_KEYS, QueryForm } from './query-form.js';
import { currentUser, historyState, resources, saveHistoryState } from './store.js';
import { Component, card, chip, el, empty, h, withData } from './ui.js';

/**
 * @import { Display, Query } from './item-results.js'
 * @import { KeyFields } from './query-form.js'
 * @typedef {{account: string, name: string}} Table
 * @typedef {{tables: Table[], initial: Table}} Props
 * @typedef {Table & Display & {statement: string, fields: KeyFields, query: Query}} Visit What Back restores.
 */

/** @type {(table: Table, view?: string) => Visit} */
function browse({ account, name }, view = 'Table') {
  const statement = `SELECT * FROM "${name}"`;
  return { account, name, statement, fields: NO_KEYS, query: { account, statement }, page: 0, view };
}

/** @extends {Component<Props, Visit>} */
class Explorer extends Component {
  hash = location.hash;

  /** @type {Visit} */
  state = historyState() ?? browse(this.props.initial);

  restore = () => {
    if (location.hash === this.hash) this.setState(historyState() ?? browse(this.props.initial));
  };

  componentDidMount() {
    addEventListener('popstate', this.restore);
  }

  componentWillUnmount() {
    removeEventListener('popstate', this.restore);
  }

  /** @param {Partial<Visit>} change */
  run(change) {
    const visit = { ...this.state, ...change, page: 0 };
    if (JSON.stringify(visit.query) !== JSON.stringify(this.state.query)) history.pushState(null, '');
    saveHistoryState(visit);
    this.setState(visit);
  }

  /** @param {Partial<Display>} change */
  display(change) {
    if (location.hash === this.hash) saveHistoryState({ ...(historyState() ?? browse(this.state)), ...change });
    this.setState(change);
  }

  statementForm() {
    const { account, name, statement, view } = this.state;
    const run = (event) => {
      event.preventDefault();
      this.run({ query: { account, statement } });
    };
    const { tables } = this.props;
    const choose = (event) => this.run(browse(tables[event.target.selectedIndex], view));
    return el('form.query', { onSubmit: run },
      el('label.field', 'Table', el('select', { value: `${account}/${name}`, onChange: choose }, tables.map((row) =>
        el('option', { value: `${row.account}/${row.name}` }, format.tableName(row.account, row.name))))),
      el('label.field', 'Statement', el('textarea', {
        name: 'statement',
        value: statement,
        rows: 2,
        required: true,
        spellcheck: false,
        autocapitalize: 'off',
        onInput: (event) => this.setState({ statement: event.target.value }),
        onKeyDown: (event) => event.key === 'Enter' && (event.ctrlKey || event.metaKey) && run(event),
      })),
      el('button.primary', { title: 'Ctrl+Enter' }, 'Run'));
  }

  render() {
    const { account, name, fields, query, page, view } = this.state;
    const description = describe(account, name);
    return el('.stack',
      card('Find items with PartiQL or by key', createTableButton() || 'Read-only. Each read is audited, without its values.',
        this.statementForm(),
        description && h(QueryForm, {
          description,
          fields,
          onChange: (changed) => this.setState({ fields: changed }),
          run: (byKey) => this.run({ query: { account, ...byKey } }),
        })),
      description?.TableStatus === 'CREATING'
        ? el('.card', empty('The table is being created'))
        // Each run has a new query object, and so replaces the results of the run before.
        : h(Results, { key: query, query, page, view, onDisplay: (change) => this.display(change) }));
  }
}

export function ItemsPage({ account, name }) {
  if (!resources.session.data.itemExplorer) {
    return el('.card', empty('The item explorer is off', 'To turn it on, remove ', chip('itemExplorer=false'),
      ' from etc/io.stillpoint.admin.cfg.'));
  }
  // Signing out removes the explorer, and with it the items that it has read.
  if (!currentUser()) return el('.card.narrow', h(SignIn, { cancel: null, title: 'Sign in to read items' }));
  return withData('tables', (tables) => {
    const initial = name ? { account, name } : tables[0];
    return initial
      ? h(Explorer, { tables, initial })
      : el('.card', empty('No tables yet', createTableButton() || 'Create one with an AWS SDK or aws dynamodb create-table.'));
  });
}
