// The bench: the document in the editor, its run in the viewer, and the one command that works beside it.
import {Editor} from './editor.js';
import {$, save, showBranches, showOutput, showProgress} from './elements.js';
import {fragmentOf} from './link.js';
import {Process} from './process.js';
import {textOf} from './stock.js';
import {Viewer} from './viewer.js';

/** @typedef {import('./process.js').Request} Request
 * @typedef {import('./process.js').Files} Files
 * @typedef {import('./process.js').Ended} Ended
 * @typedef {object} Source
 * @property {string} path
 * @property {string | Uint8Array} content bytes are too many for the editor, or no text
 * @property {boolean} [stock] it is the stock file of that path, unchanged
 * @property {boolean} [history] it is a history of operations
 * @property {(text: string) => void} [edited] */

// Each completion and each check reads the whole text.
const MAX_EDITED_BYTES = 1 << 20;
// Chromium opens no longer address.
const MAX_LINK_LENGTH = 2_000_000;

/** @param {string | Uint8Array} content */
const head = content => textOf(content.slice(0, 1 << 16));
/** Bundles and traces have their seed and settings. @param {string | Uint8Array} content */
const isFinishedRun = content => /"kind"\s*:\s*"(bundle|trace)"/.test(head(content));

/** A bundle cannot allow its program here, so the command's advice would mislead. @param {string} output */
const forBrowser = output =>
  (output.includes('--allow') ? `${output}A browser cannot start real programs. Run this scenario with \`simulate\` on Linux.\n` : output);

export class Bench {
  /** @type {Source} */
  source = {path: 'scenario.json', content: ''};
  /** @type {Viewer | undefined} */
  viewer;
  /** @type {import('./viewer.js').State | undefined} */
  state;
  /** @type {(event: number) => void} */
  onSelect = () => {};
  onRun = () => {};
  editor = new Editor($('editor'), {
    edited: () => this.#edit(),
    run: () => this.onRun(),
    isScenario: () => typeof this.source.content === 'string' && !isFinishedRun(this.source.content) && !this.source.history,
    sets: () => this.#arguments().sets,
  });
  /** @type {Process | undefined} */
  #job;
  /** What the viewer shows. The fields may have changed since.
   * @type {{source: Source, seed: string, sets: string[]}} */
  #shown;

  /** Puts a file into the editor.
   * @param {Source} source @param {string} [seed] @param {string[]} [sets] */
  load(source, seed = '1', sets = []) {
    const editable = source.content.length <= MAX_EDITED_BYTES && !source.path.endsWith('.zst');
    this.source = editable ? {...source, content: textOf(source.content)} : source;
    $('name').textContent = source.path;
    if (editable) this.editor.load(textOf(source.content), 'A scenario, as JSON');
    else this.editor.load('', 'This file is too large for the editor, or compressed.');
    $('scenario').value = source.stock ? source.path : '';
    if ($('scenario').selectedIndex < 0) $('scenario').value = '';
    $('seed').value = seed;
    $('sets').value = sets.join('\n');
    this.#enable();
  }

  /** The editor's text has changed. */
  #edit() {
    this.source = {...this.source, path: this.source.path.replace(/[.]zst$/, ''), content: this.editor.text, stock: false};
    this.source.edited?.(this.editor.text);
    $('scenario').value = '';
    this.#enable();
  }

  /** Shows the editor's run. Resolves when the viewer has ended: at once if the file has a mistake.
   * @param {string[]} [forks] @param {Record<string, string>} [view] */
  async view(forks = [], view = {}) {
    if (!this.closeViewer()) return {code: -1, output: '', files: []};
    this.editor.clearMistakes();
    const {seed, sets} = this.#arguments();
    const shown = {source: this.source, seed, sets};
    const curves = view.curves?.split(',') ?? [];
    const light = !matchMedia('(prefers-color-scheme: dark)').matches;
    const ofLab = $('lab').value !== '';
    const viewer = new Viewer({command: 'view', ...this.#arguments(), forks, view, curves, light, ofLab}, this.#files(), {
      progress: ({text, share}) => showProgress({text: text || 'Running', share}),
      state: text => this.#take(JSON.parse(text)),
      bundle: content => this.#takeBundle(content),
      scenario: saved => this.#takeScenario(JSON.parse(saved)),
      pick: () => $('scenario').focus(),
      save: file => save(JSON.parse(file).name, JSON.parse(file).text),
    });
    this.#shown = shown;
    this.viewer = viewer;
    $('screen').replaceChildren(viewer.canvas);
    showProgress({text: 'Starting'});
    this.#enable();
    const ended = await viewer.process.ended;
    if (this.viewer === viewer) this.#removeViewer();
    if (ended.code > 0) showOutput(forBrowser(ended.output));
    if (ended.code === 2) this.editor.showMistakes();
    return ended;
  }

  /** False: the user keeps it, because of what was done by hand. */
  closeViewer() {
    if (this.state?.unsaved && !confirm('Your actions by hand are not saved; S in the viewer saves them. Discard them?')) return false;
    this.#removeViewer();
    return true;
  }

  #removeViewer() {
    this.viewer?.process.stop();
    this.viewer = undefined;
    this.state = undefined;
    $('screen').replaceChildren();
    showBranches(undefined);
    if (!this.#job) showProgress({text: ''});
    this.#enable();
  }

  /** Runs a command, and shows what it prints. One that still runs is ended.
   * @param {string} doing @param {Request} request @param {Files} files @returns {Promise<Ended>} */
  async command(doing, request, files) {
    this.#job?.stop();
    const job = new Process(request, files, {progress: ({text, share}) => showProgress({text: text || doing, share})});
    this.#job = job;
    showOutput('');
    showProgress({text: doing});
    this.#enable();
    const ended = await job.ended;
    if (this.#job !== job) return ended;
    this.#job = undefined;
    showProgress({text: ''});
    this.#enable();
    const failures = ended.files.filter(([path]) => path.startsWith('failures/'));
    showOutput(ended.code < 0 ? 'Stopped.' : forBrowser(ended.output), failures.map(([path, content]) => [`Open ${path}`, () => {
      this.load({path, content});
      this.view();
    }]));
    return ended;
  }

  /** Ends the command, or else a run that is not over. */
  stop() {
    if (this.#job) this.#job.stop();
    else this.closeViewer();
  }

  report() {
    return this.command('Running', {command: 'run', ...this.#arguments()}, this.#files());
  }

  sweep() {
    return this.command('Sweeping', {command: 'sweep', ...this.#arguments(), seeds: $('seeds').value.trim(), out: 'failures'}, this.#files());
  }

  async shrink() {
    const out = 'run.min.json';
    const recipe = await this.viewer.ask('recipe');
    const {files} = await this.command('Shrinking', {command: 'shrink', path: 'run.json', out}, [['run.json', recipe]]);
    const smallest = files.find(([path]) => path === out);
    if (!smallest) return;
    this.load({path: out, content: smallest[1]});
    this.view();
  }

  /** A scenario, a bundle or a trace goes to the viewer, and anything else to the checker of histories.
   * @param {string} path @param {Uint8Array} content */
  async open(path, content) {
    this.load({path, content});
    const {code, output} = await this.view();
    const isHistory = output.includes('this is a history of operations') || !/"(systems|kind)"|[.]ya?ml$/.test(head(content) + path);
    if (code !== 2 || !isHistory) return;
    this.load({path, content, history: true});
    const out = 'picture.svg';
    const {files} = await this.command('Checking', {command: 'check', path, out}, [[path, content]]);
    const picture = files.find(([name]) => name === out);
    if (!picture || this.viewer) return;
    // An image runs no script.
    const src = URL.createObjectURL(new Blob([textOf(picture[1])], {type: 'image/svg+xml'}));
    const image = Object.assign(new Image(), {src, alt: 'The history', onload: () => URL.revokeObjectURL(src)});
    $('screen').replaceChildren(image);
  }

  /** The address of what the viewer shows. */
  async link() {
    const run = await this.#linkedRun();
    /** @type {Record<string, string>} */
    const view = this.state.event > 0 && run.forks.length === 0 ? {at: String(this.state.event)} : {};
    if (this.state.caption > 0 && !view.at) view.caption = String(this.state.caption);
    if (this.state.curves) view.curves = this.state.curves.join(',') || 'none';
    const address = new URL(await fragmentOf({...run, view}), location.href).href;
    if (address.length > MAX_LINK_LENGTH) throw new Error('This run is too large for a link. Press S in the viewer to save it as a bundle.');
    return address;
  }

  /** A link has one scenario: that of the active branch. */
  async #linkedRun() {
    const {branches, active} = this.state;
    if (branches[active].edited) return {json: await this.viewer.ask('recipe'), seed: '', sets: [], forks: []};
    const {source, seed, sets} = this.#shown;
    const document = source.stock ? {scenario: source.path.replace(/^scenarios\/(.*)[.]json$/, '$1')} : {json: textOf(source.content)};
    return {...document, seed, sets, forks: branches.slice(1).filter(branch => !branch.edited).map(branch => branch.decisions)};
  }

  /** What was done by hand. It has the changes in it, and is not the file of a lab.
   * @param {{name: string, text: string, seed: string}} saved */
  #takeScenario({name, text, seed}) {
    const path = `${name.replace(/\W+/g, '-').replace(/^-/, '')}.json`;
    this.source = {path, content: text};
    this.editor.replace(text);
    $('name').textContent = path;
    $('seed').value = seed;
    $('sets').value = '';
    if ($('side').hidden) $('fold').click();
    showOutput(`To repeat the run outside the browser: simulate view ${path} --seed ${seed}`, [[`Download ${path}`, () => save(path, text)]]);
  }

  #arguments() {
    const fixed = typeof this.source.content !== 'string' || isFinishedRun(this.source.content);
    const sets = $('sets').value.split('\n').map((/** @type {string} */ line) => line.trim()).filter(Boolean);
    return {path: this.source.path, seed: fixed ? '' : $('seed').value.trim(), sets: fixed ? [] : sets};
  }

  /** @returns {Files} */
  #files() {
    return [[this.source.path, this.source.content]];
  }

  /** @param {import('./viewer.js').State} state */
  #take(state) {
    const selected = state.event !== this.state?.event;
    this.state = state;
    showBranches(state);
    if (!this.#job) showProgress({text: state.running ? 'Running' : ''});
    this.#enable();
    if (selected && state.active === 0) this.onSelect(state.event);
  }

  /** Most of a bundle is its packed events. The editor and links get it without them.
   * @param {string} content */
  #takeBundle(content) {
    if (this.source !== this.#shown.source) return;
    const typed = !this.source.stock && typeof this.source.content === 'string' && !this.source.content.includes('"zstd+base64"');
    if (typed) return;
    this.load({...this.source, content});
    this.#shown.source = this.source;
  }

  #enable() {
    const fixed = typeof this.source.content !== 'string' || isFinishedRun(this.source.content);
    for (const id of ['seed', 'sets', 'seeds', 'sweep', 'report']) $(id).disabled = fixed;
    const running = this.viewer !== undefined && (this.state?.running ?? true);
    const active = running ? undefined : this.state?.branches[this.state.active];
    $('link').disabled = !active?.digest;
    $('shrink').disabled = !active?.digest || !active.violated;
    $('stop').disabled = !this.#job && !running;
  }
}
