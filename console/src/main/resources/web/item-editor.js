// The form that edits an item. It is loaded on first use, and CodeMirror with it.

import { Form } from './dialogs.js';
import { PLAIN, TYPED, notationSwitch, simplestNotation, whyNotPlain, writeItem } from './item-json.js';
import { parseItem } from './item-parser.js';
import { JsonEditor } from './json-editor.js';
import { Component, el, h } from './ui.js';

/**
 * @import { Item, Notation } from './item-json.js'
 * @import { Target } from './item-parser.js'
 * @typedef {{title: string, action: string, initial: Item, target: Target, save: (item: Item) => Promise<void>}} Props
 * @typedef {{notation: Notation, obstacle: string | null, finding?: {tone: string, text: string}}} State
 */

/** @extends {Component<Props, State>} */
export class ItemEditor extends Component {
  /** @type {State} */
  state = { notation: simplestNotation(this.props.initial), obstacle: whyNotPlain(this.props.initial) };

  host = document.createElement('div');

  editor = new JsonEditor(this.host, {
    label: 'Item',
    lint: () => [this.validate().problem ?? []].flat(),
    keys: [{ key: 'Mod-Enter', run: () => this.requestSave() }, { key: 'Escape', run: () => this.guardChanges() }],
  });

  get form() {
    return /** @type {HTMLFormElement} */ (this.base);
  }

  componentDidMount() {
    this.form.querySelector('.editor')?.append(this.host);
    this.editor.load(writeItem(this.props.initial));
    // A new item starts with the cursor in its first empty key.
    this.editor.focusAt(this.props.target.stored ? 0 : this.editor.text().indexOf('""') + 1);
  }

  componentWillUnmount() {
    this.editor.destroy();
  }

  requestSave() {
    this.form.requestSubmit();
    return true;
  }

  /** People press Escape to leave an editor. If that would discard changes, it only moves on to Cancel. */
  guardChanges() {
    const changed = this.editor.text() !== writeItem(this.props.initial, this.state.notation);
    if (changed) this.form.querySelector('footer')?.querySelector('button')?.focus();
    return changed;
  }

  /** Parses the text, and shows what is wrong with it. */
  validate() {
    const { item, problem } = parseItem(this.editor.text(), this.state.notation, this.props.target);
    this.setState({
      obstacle: item ? whyNotPlain(item) : null,
      finding: problem && {
        tone: problem.severity === 'error' ? 'bad' : 'warn',
        text: `Line ${this.editor.lineAt(problem.from)}: ${problem.message}`,
      },
    });
    return { item, problem };
  }

  /** @param {Notation} notation */
  convert(notation) {
    if (notation === this.state.notation) return;
    const { target } = this.props;
    const { item, problem } = this.validate();
    const show = (text) => {
      this.editor.load(text);
      this.setState({ notation, finding: undefined });
    };
    // A key is never a map, so the key tells whether the text was pasted in the other notation.
    const key = parseItem(this.editor.text(), PLAIN, target).item?.[target.description.KeySchema[0].AttributeName];
    if (key && notation === (key.M ? TYPED : PLAIN)) show(this.editor.text());
    else if (!item) this.editor.focusAt(problem?.from ?? 0);
    else if (notation === TYPED || !whyNotPlain(item)) show(writeItem(item, notation));
  }

  async save() {
    const { item, problem } = this.validate();
    if (problem?.severity === 'error') this.editor.focusAt(problem.from);
    else if (item) await this.props.save(item);
  }

  render() {
    const { title, action } = this.props;
    const { notation, obstacle, finding } = this.state;
    return h(Form, { title, action, submit: () => this.save() },
      notationSwitch(notation, (chosen) => this.convert(chosen), obstacle),
      el('.editor'),
      el('.verdict', { role: 'status' }, finding
        ? el(`p.notice.${finding.tone}`, finding.text)
        : el('p.caption', 'Ctrl+Enter or ⌘+Enter saves. Tab leaves the editor.')));
  }
}
