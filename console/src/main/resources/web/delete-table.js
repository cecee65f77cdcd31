// The dialog that deletes a table.

import { Form, close } from './dialogs.js';
import * as format from './format.js';
import { post, resources, showDialog } from './store.js';
import { Component, button, el, h, notice } from './ui.js';

class DeleteTable extends Component {
  async submit() {
    const { account, description } = this.props;
    await post('items/delete-table', { account, table: description.TableName });
    close();
    location.hash = 'tables';
  }

  render({ account, description }, { typed }) {
    const form = {
      title: `Delete ${format.tableName(account, description.TableName)}?`,
      action: 'Delete table',
      danger: true,
      disabled: typed !== description.TableName,
      submit: () => this.submit(),
    };
    if (description.DeletionProtectionEnabled) {
      return h(Form, form, notice('warn', 'This table has deletion protection. Turn that off with UpdateTable first.'));
    }
    return h(Form, form,
      el('p', 'Its items and indexes are deleted permanently. Its backups are kept.'),
      el('label.field', 'To confirm, type the name of the table', el('input', {
        name: 'confirmation',
        autocomplete: 'off',
        onInput: (event) => this.setState({ typed: event.target.value.trim() }),
      })));
  }
}

export const deleteTableButton = (account, description) =>
  resources.session.data.mayEdit && description.TableStatus !== 'DELETING' &&
  button('Delete table', () => showDialog(h(DeleteTable, { account, description })), 'destructive');
