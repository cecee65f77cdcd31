// The frame of all dialogs, signing in, and the dialogs that change swaps.

import * as format from './format.js';
import { currentUser, may, post, resources, showDialog, signIn, use } from './store.js';
import { Component, button, chip, el, h, notice, table } from './ui.js';

export const close = () => showDialog(null);

/** Runs `submit` with the form's fields, and shows its progress and its error. */
export class Form extends Component {
  async submit(event) {
    event.preventDefault();
    // The fields are disabled only at the next redraw.
    if (this.submitting) return;
    this.submitting = true;
    const fields = new FormData(event.target);
    this.setState({ busy: true, error: null });
    try {
      await this.props.submit(fields);
    } catch (error) {
      this.setState({ error: error.message });
    }
    this.submitting = false;
    this.setState({ busy: false });
  }

  render({ title, action, danger, disabled, cancel = close, dismiss = 'Cancel', children }, { busy, error }) {
    return el('form', { onSubmit: (event) => this.submit(event) }, el('fieldset', { disabled: busy },
      el('h2', { id: 'form-title' }, title),
      children,
      error && notice('bad', error),
      el('footer',
        cancel && button(dismiss, cancel),
        el(danger ? 'button.danger' : 'button.primary', { disabled }, busy ? 'Working…' : action))));
  }
}

/** Replaces the open dialog with what its command has printed. */
export const showOutput = (title, output) => showDialog(
  h(Form, { key: 'output', title, action: 'Close', cancel: null, submit: close }, el('pre', output)));

const dataOption = (folder) => (folder ? ` --data '${folder.replaceAll("'", "'\\''")}'` : '');

/** @param {{ cancel?: ?(() => void), title?: string, onSignedIn?: () => void }} props */
export function SignIn({ cancel, title = 'Sign in', onSignedIn = () => {} }) {
  const submit = (fields) => signIn(fields.get('token')).then(onSignedIn);
  return h(Form, { title, action: 'Sign in', submit, cancel },
    el('p', 'Run this on the server, then paste the token that it prints. An operator’s token works too.'),
    el('pre', `bin/stillpoint console:token${dataOption(resources.session.data?.dataFolder)}`),
    el('label.field', 'Token', el('input', { name: 'token', type: 'password', required: true, autocomplete: 'off' })));
}

export const showSignIn = () => showDialog(h(SignIn, { onSignedIn: close }));

/** Shows a dialog. Every dialog needs a session, so this asks to sign in first. */
export class Modal extends Component {
  get element() {
    return /** @type {HTMLDialogElement} */ (this.base);
  }

  focusFirstControl() {
    /** @type {?HTMLElement} */ (this.element.querySelector(':is(input, select, button):enabled'))?.focus();
  }

  componentDidMount() {
    this.opener = /** @type {?HTMLElement} */ (document.activeElement);
    this.element.showModal();
    // The browser may have chosen a box that only scrolls.
    if (document.activeElement?.matches('.fields, .scroll')) this.focusFirstControl();
    // A form replaces its fields after a sign-in, and disables them while it works. Either drops the focus.
    this.observer = new MutationObserver(() => {
      if (!this.element.contains(document.activeElement) || document.activeElement?.matches(':disabled')) {
        this.focusFirstControl();
      }
    });
    this.observer.observe(this.element, { subtree: true, childList: true, attributeFilter: ['disabled'] });
  }

  componentWillUnmount() {
    this.observer?.disconnect();
    queueMicrotask(() => this.opener?.focus({ preventScroll: true }));
  }

  render({ children }) {
    const content = currentUser() || children.type === SignIn ? children : h(SignIn, null);
    // Closing while an action runs would hide its error.
    const onCancel = (event) => this.element.querySelector('fieldset:disabled') && event.preventDefault();
    return el('dialog', { onCancel, onClose: close, 'aria-labelledby': 'form-title' }, content);
  }
}

/** Returns whether a table with a status has items that can be read. */
export const isServing = (status) => ['ACTIVE', 'UPDATING'].includes(status);

const targetsFor = (tables) => (use('backends').data ?? [])
  .map((instance) => instance.summary)
  .filter(({ instance, status }) => status === 'SERVING' && tables.every((row) => row.instance !== instance));

/** Starts a swap of `tables`, but only after a dry run for the chosen target has passed. */
class MoveTables extends Component {
  async submit(target, passed) {
    const { tables } = this.props;
    const request = {
      account: tables[0].account,
      tables: tables.map((row) => row.name),
      target,
      allowVolatile: this.state.allowVolatile,
    };
    if (passed) {
      await post('swaps/start', request);
      close();
      location.hash = 'jobs';
    } else {
      this.setState({ target, dryRun: await post('swaps/dry-run', request) });
    }
  }

  render({ tables }, { target: chosen, allowVolatile, dryRun }) {
    const targets = targetsFor(tables);
    const target = chosen ?? targets[0]?.instance;
    const blockers = [...new Set(dryRun?.plans.flatMap((plan) => plan.blockers))];
    const passed = dryRun && blockers.length === 0;
    const change = (state) => this.setState({ ...state, dryRun: null });
    const form = {
      title: `Move ${tables.length === 1 ? tables[0].name : format.plural(tables.length, 'table')}`,
      action: passed ? 'Start swap' : 'Dry run',
      disabled: !target,
      submit: () => this.submit(target, passed),
    };
    return h(Form, form,
      el('p', 'Requests continue during the copy. Writes pause briefly at cutover, and you can revert afterwards.'),
      el('label.field', 'Target instance',
        el('select', { value: target, onChange: (event) => change({ target: event.target.value }) },
          targets.map(({ instance, backend }) => el('option', { value: instance }, `${instance} (${backend})`)))),
      targets.some((row) => row.instance === target && !row.durable) && el('label.check',
        el('input', {
          type: 'checkbox',
          checked: allowVolatile,
          onChange: (event) => change({ allowVolatile: event.target.checked }),
        }),
        'Accept that this instance loses its tables when it stops'),
      dryRun && table(dryRun.plans, {
        Table: (plan) => el('strong', plan.table),
        From: (plan) => chip(plan.source),
        '#Items': (plan) => format.count(plan.items),
        '#Size': (plan) => format.bytes(plan.bytes),
        '#Estimate': (plan) => format.duration(plan.estimatedSeconds),
      }),
      dryRun?.warnings.map((text) => notice('warn', text)),
      blockers.map((text) => notice('bad', text)),
      passed && notice('good', 'The dry run passed. Nothing has changed yet.'));
  }
}

const isInSwap = ({ account, name }) =>
  use('swaps').data?.some((swap) => swap.state !== 'ENDED' && swap.account === account && swap.table === name);

/** Returns whether a swap of these tables could start. The dry run checks the rest. */
export const canMove = (tables) => may('ADMINISTER', 'MOVE_TABLES') && targetsFor(tables).length > 0
  && tables.every((row) => row.status === 'ACTIVE' && !isInSwap(row));

export function moveButton(tables) {
  const ask = () => showDialog(h(MoveTables, { tables }));
  return canMove(tables) && (tables.length === 1
    ? button('Move', ask, 'plain', { 'aria-label': `Move ${format.tableName(tables[0].account, tables[0].name)}` })
    : button(`Move ${tables.length} tables`, ask, 'primary'));
}

const SWAP_ACTIONS = {
  abort: ['Abort', 'The move is canceled, and each table ends up where it was before.'],
  back: ['Revert', 'The old copy catches up with the writes made since cutover, and then serves again.'],
  finish: ['Finish', 'The old copy is deleted permanently. After this, the swap cannot be reverted.'],
};

/** Returns a button that asks before it applies an action to the swap with the given tables. */
export function swapButton(action, members) {
  const [verb, effect] = SWAP_ACTIONS[action];
  const request = { account: members[0].account, tables: members.map((member) => member.table) };
  const form = {
    title: `${verb} this swap?`,
    action: `${verb} swap`,
    danger: action !== 'back',
    submit: () => post(`swaps/${action}`, request).then(close),
  };
  const details = table(members, {
    Table: (member) => el('strong', member.table),
    'Served by': (member) => chip(member.servingInstance),
    [action === 'abort' ? 'Target' : 'Old copy']: (member) => chip(member.otherInstance),
  });
  return button(verb, () => showDialog(h(Form, form, el('p', effect), details)), 'plain', { key: action });
}
