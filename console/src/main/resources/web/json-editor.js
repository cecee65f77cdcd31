// Sets up CodeMirror. The Tab key is not bound, so it leaves the editor as it leaves any field.

import { defaultKeymap, history, historyKeymap } from '@codemirror/commands';
import { json } from '@codemirror/lang-json';
import {
  HighlightStyle, bracketMatching, foldGutter, foldKeymap, indentOnInput, syntaxHighlighting,
} from '@codemirror/language';
import { linter } from '@codemirror/lint';
import { EditorState } from '@codemirror/state';
import { EditorView, highlightActiveLineGutter, highlightSpecialChars, keymap, lineNumbers } from '@codemirror/view';
import { tags } from '@lezer/highlight';

const LINT_DELAY_MILLIS = 300;

/** The colors come from console.css, and so follow the light or dark theme. */
const APPEARANCE = [
  syntaxHighlighting(HighlightStyle.define([
    { tag: tags.string, color: 'var(--good)' },
    { tag: tags.number, color: 'var(--busy)' },
    { tag: [tags.bool, tags.null], color: 'var(--warn)' },
  ])),
  EditorView.theme({
    '&': { height: '100%' },
    '&.cm-focused': { outline: 'none' },
    '.cm-scroller': { font: '13px/1.55 var(--mono)' },
    '.cm-content': { caretColor: 'var(--text)' },
    '.cm-gutters': { borderColor: 'var(--line)', background: 'var(--page)', color: 'var(--muted)' },
    '.cm-activeLineGutter': { background: 'var(--line)', color: 'var(--text)' },
    '.cm-tooltip, .cm-foldPlaceholder': { borderColor: 'var(--border)', background: 'var(--raised)', color: 'var(--text)' },
    // CodeMirror underlines with data: images, which the content security policy forbids.
    '.cm-lintRange-error': { backgroundImage: 'none', textDecoration: 'underline wavy var(--bad)' },
    '.cm-lintRange-warning': { backgroundImage: 'none', textDecoration: 'underline wavy var(--amber)' },
  }),
];

export class JsonEditor {
  /**
   * @param {HTMLElement} host
   * @param {object} options
   * @param {string} options.label
   * @param {import('@codemirror/lint').LintSource} options.lint
   * @param {import('@codemirror/view').KeyBinding[]} options.keys
   */
  constructor(host, { label, lint, keys }) {
    this.extensions = [
      json(), history(), indentOnInput(), bracketMatching(), highlightSpecialChars(),
      lineNumbers(), foldGutter(), highlightActiveLineGutter(), EditorView.lineWrapping, APPEARANCE,
      linter(lint, { delay: LINT_DELAY_MILLIS }),
      keymap.of([...keys, ...defaultKeymap, ...historyKeymap, ...foldKeymap]),
      EditorView.contentAttributes.of({ 'aria-label': label, tabindex: '0' }),
    ];
    // Outside a shadow root, CodeMirror adds a <style> element, which the content security policy forbids.
    this.view = new EditorView({ parent: host.attachShadow({ mode: 'open' }) });
  }

  text() {
    return this.view.state.doc.toString();
  }

  /**
   * Replaces the text, and clears the undo history.
   * @param {string} text
   */
  load(text) {
    this.view.setState(EditorState.create({ doc: text, extensions: this.extensions }));
  }

  /** @param {number} position */
  lineAt(position) {
    return this.view.state.doc.lineAt(position).number;
  }

  /** @param {number} position */
  focusAt(position) {
    this.view.dispatch({ selection: { anchor: position }, scrollIntoView: true });
    this.view.focus();
  }

  destroy() {
    this.view.destroy();
  }
}
