// The dialogs that add, change and remove shared instances. Their fields come from what each bundle declares.

import { Form, close } from './dialogs.js';
import { mayEdit } from './item-dialogs.js';
import { may, post, showDialog } from './store.js';
import { Component, button, el, h, notice } from './ui.js';

function field(setting, values) {
  const input = {
    name: `setting:${setting.key}`, defaultValue: values[setting.key], required: setting.required,
    placeholder: setting.fallback, autocomplete: 'off',
  };
  return el('label.field', { key: setting.key }, setting.key, el('input', input),
    el('span.caption', `${setting.description} Use ${setting.allowed}.`));
}

/** Offers a field for each declared key, and free text for the others. */
function fields(declared, values) {
  const single = declared.filter(({ key }) => !key.includes('<'));
  const isMain = (setting) => setting.required || setting.role !== 'PLAIN' || setting.key in values;
  const lines = Object.entries(values).filter(([key]) => !single.some((setting) => setting.key === key));
  const needsText = single.length === 0 || single.length < declared.length || lines.length > 0;
  return [
    single.filter(isMain).map((setting) => field(setting, values)),
    single.some((setting) => !isMain(setting)) && el('details', el('summary', 'More settings'),
      single.filter((setting) => !isMain(setting)).map((setting) => field(setting, values))),
    needsText && el('label.field', 'Other settings, one KEY=VALUE on each line',
      el('textarea', { name: 'lines', defaultValue: lines.map((pair) => pair.join('=')).join('\n') })),
  ];
}

function assignments(form) {
  const filled = [...form].filter(([name, value]) => name.startsWith('setting:') && value.trim() !== '');
  const lines = (form.get('lines') ?? '').split('\n').map((line) => line.trim()).filter(Boolean);
  return [...filled.map(([name, value]) => `${name.replace('setting:', '')}=${value}`), ...lines];
}

/** Adds an instance or changes an `existing` one, but only after a test of its settings has passed. */
class EditInstance extends Component {
  async submit(form, backend) {
    const { existing } = this.props;
    const settings = assignments(form);
    const isUnset = (key) => !settings.some((assignment) => assignment.startsWith(`${key}=`));
    const request = existing
      ? { name: existing.name, settings, unset: Object.keys(existing.settings).filter(isUnset) }
      : { name: form.get('name'), backend, settings };
    if (this.state.passed) {
      await post(existing ? 'instances/change' : 'instances/add', request);
      close();
    } else {
      await post('instances/test', request);
      this.setState({ passed: true });
    }
  }

  render({ backends, existing }, { chosen, passed }) {
    const backend = existing?.backend ?? chosen ?? Object.keys(backends)[0];
    const form = {
      title: existing ? `Change ${existing.name}` : 'Add an instance',
      action: passed ? 'Save on all servers' : 'Test',
      submit: (values) => this.submit(values, backend),
    };
    return h(Form, form,
      !mayEdit() && el('p.caption', 'For this, sign in with a token from operator:create --edit-items, or use the shell.'),
      el('.fields', { onInput: () => passed && this.setState({ passed: false }) },
        !existing && [
          el('label.field', 'Name', el('input', { name: 'name', required: true, autocomplete: 'off' })),
          el('label.field', 'Backend',
            el('select', { value: backend, onInput: (event) => this.setState({ chosen: event.target.value }) },
              Object.keys(backends).map((name) => el('option', { value: name }, name)))),
        ],
        el('.fields', { key: backend }, fields(backends[backend] ?? [], existing?.settings ?? {}))),
      passed && notice('good', 'The test passed. Nothing is saved yet.'));
  }
}

export const addButton = ({ backends }) =>
  may('ADMINISTER') && button('Add instance', () => showDialog(h(EditInstance, { backends })), 'primary');

/** Returns the buttons for an instance, or nothing if a file or an option defines it. */
export function instanceButtons({ instances, backends }, name) {
  const existing = instances.find((each) => each.name === name && each.owners[0].kind === 'DEPLOYMENT');
  const removal = {
    title: `Remove ${name}?`, action: 'Remove', danger: true,
    submit: () => post('instances/remove', { name }).then(close),
  };
  const action = (label, dialog) => button(label, () => showDialog(dialog), 'plain', { 'aria-label': `${label} ${name}` });
  return existing && may('ADMINISTER') && [
    action('Change', h(EditInstance, { backends, existing })),
    action('Remove', h(Form, removal, el('p', 'All servers stop using it. Its database is not deleted.'))),
  ];
}
