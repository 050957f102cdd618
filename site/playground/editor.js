// The editor: CodeMirror, with completion and mistakes for scenarios.
import {complete, mistakesOf} from './language.js';
import {
  acceptCompletion, basicSetup, EditorState, EditorView, HighlightStyle, json, jsonLanguage, keymap, linter, lintGutter, placeholder,
  setDiagnostics, syntaxHighlighting, tags,
} from './libraries.js';

/** @typedef {object} Owner
 * @property {() => void} edited
 * @property {() => void} run
 * @property {() => boolean} isScenario a bundle, a trace or a history is not checked
 * @property {() => string[]} sets */

// Each check starts a worker, so it waits for a pause of this many milliseconds.
const CHECK_DELAY = 600;

// The colours are those of style.css.
const look = () => [
  EditorView.theme({
    '&': {height: '100%', background: 'var(--panel)'},
    '.cm-scroller': {fontFamily: 'inherit'},
    '.cm-gutters, .cm-panels, .cm-tooltip': {background: 'var(--ground)'},
    '.cm-completionIcon': {display: 'none'},
    '.cm-tooltip-lint': {maxWidth: '60ch'},
  }, {dark: matchMedia('(prefers-color-scheme: dark)').matches}),
  syntaxHighlighting(HighlightStyle.define([
    {tag: tags.propertyName, color: 'var(--key)'},
    {tag: [tags.number, tags.bool, tags.null], color: 'var(--literal)'},
  ])),
];

export class Editor {
  #view;
  #owner;
  /** A text that was only loaded is not checked: its run does that. */
  #checks = false;

  /** @param {HTMLElement} host @param {Owner} owner */
  constructor(host, owner) {
    this.#owner = owner;
    // In a shadow root CodeMirror needs no <style> element, which the page's content security policy forbids.
    const root = host.attachShadow({mode: 'open'});
    this.#view = new EditorView({parent: root, root});
    this.load('', '');
  }

  /** @returns {string} */
  get text() {
    return this.#view.state.doc.toString();
  }

  /** Another file, with a history of its own. @param {string} doc @param {string} hint is shown while it is empty */
  load(doc, hint) {
    this.#checks = false;
    this.#view.setState(EditorState.create({doc, extensions: [...this.#extensions(), placeholder(hint)]}));
  }

  /** An edit of the whole text, which the user can undo. @param {string} insert */
  replace(insert) {
    this.#view.dispatch({changes: {from: 0, to: this.#view.state.doc.length, insert}});
  }

  /** Marks the mistakes now, and scrolls to the first. */
  async showMistakes() {
    this.#checks = true;
    const {doc} = this.#view.state;
    const mistakes = await this.#mistakes();
    if (doc !== this.#view.state.doc) return;
    this.#view.dispatch(setDiagnostics(this.#view.state, mistakes), {effects: mistakes.slice(0, 1).map(({from}) => EditorView.scrollIntoView(from))});
  }

  clearMistakes() {
    this.#view.dispatch(setDiagnostics(this.#view.state, []));
  }

  async #mistakes() {
    return this.#checks && this.#owner.isScenario() ? mistakesOf(this.#view.state.doc, this.#owner.sets()) : [];
  }

  #extensions() {
    const run = () => {
      this.#owner.run();
      return true;
    };
    return [
      keymap.of([{key: 'Mod-Enter', run}, {key: 'Tab', run: acceptCompletion}]),
      basicSetup,
      json(),
      jsonLanguage.data.of({autocomplete: (/** @type {unknown} */ context) => (this.#owner.isScenario() ? complete(context) : null)}),
      linter(() => this.#mistakes(), {delay: CHECK_DELAY, autoPanel: true}),
      lintGutter(),
      look(),
      EditorView.lineWrapping,
      EditorView.contentAttributes.of({'aria-label': 'The scenario'}),
      // The page opens a dropped file.
      EditorView.domEventHandlers({drop: (/** @type {DragEvent} */ event) => event.dataTransfer.files.length > 0}),
      EditorView.updateListener.of((/** @type {{docChanged: boolean}} */ update) => {
        if (!update.docChanged) return;
        this.#checks = true;
        this.#owner.edited();
      }),
    ];
  }
}
