// The panel of a lab. `simulate lab` itself judges: each command gets the student's folder, and gives it back.
import {$, showOutput} from './elements.js';
import {catalog, download, textOf} from './stock.js';

/** @typedef {{name: string, title: string, task: string, run?: string, rules?: string[], trials?: {scenario: string}[]}} Stage */

const LABS = '/faultline/share/faultline/labs';
const PROGRESS = 'progress.json';

export class Lab {
  /** @type {import('./process.js').Files} */
  #originals = [];
  /** @type {{edit: string[], stages: Stage[]}} */
  #facts;
  /** The student's folder. @type {Map<string, string>} */
  #folder = new Map();

  /** @param {string} name @param {import('./bench.js').Bench} bench */
  constructor(name, bench) {
    this.name = name;
    this.bench = bench;
  }

  async start() {
    const listed = (await catalog()).labs.find(lab => lab.name === this.name);
    if (!listed) throw new Error(`The playground has no lab "${this.name}". Labs in which you write a program need \`simulate lab\`.`);
    const contents = await Promise.all(listed.files.map(file => download(`files/labs/${this.name}/${file}`)));
    this.#originals = listed.files.map((file, i) => [`${LABS}/${this.name}/${file}`, contents[i]]);
    const {code, files} = await this.bench.command('Starting the lab', {command: 'lab start', lab: this.name}, this.#originals);
    if (code !== 0) return;
    showOutput('');
    this.#folder = new Map([...files.map(([path, content]) => /** @type {[string, string]} */ ([path, textOf(content)])), ...this.#kept()]);
    this.#folder.delete('lesson.md');  // it is the newest edition's, and kept work may have begun with another
    this.#readFacts();
    $('lesson').href = `../labs/${this.name}.html`;
    $('lab-panel').hidden = false;
    $('stage').onchange = () => this.#showStage();
    $('rule').onchange = () => ($('rule-text').textContent = this.#stage().rules[$('rule').selectedIndex - 1] ?? '');
    $('submit').onclick = () => this.#submit();
    $('hint').onclick = () => this.#command('Looking for a hint', {command: 'lab hint'});
    this.#listStages();
    $('stage').selectedIndex = Math.max(this.#facts.stages.findIndex(stage => !this.#solved(stage)), 0);
    this.#showStage();
  }

  /** Those of the edition that the work began with. */
  #readFacts() {
    const {edition} = JSON.parse(this.#folder.get(PROGRESS));
    const originals = new Map(this.#originals);
    const folder = `${LABS}/${this.name}`;
    this.#facts = JSON.parse(textOf(originals.get(`${folder}/editions/${edition}/lab.json`) ?? originals.get(`${folder}/lab.json`)));
  }

  /** @returns {Stage} */
  #stage() {
    return this.#facts.stages[$('stage').selectedIndex];
  }

  /** @param {Stage} stage */
  #solved(stage) {
    return JSON.parse(this.#folder.get(PROGRESS)).solved?.includes(stage.name) ?? false;
  }

  #listStages() {
    const chosen = $('stage').selectedIndex;
    const title = (/** @type {Stage} */ stage, /** @type {number} */ i) => `${i + 1}. ${stage.title}${this.#solved(stage) ? ' (solved)' : ''}`;
    $('stage').replaceChildren(...this.#facts.stages.map((stage, i) => new Option(title(stage, i))));
    $('stage').selectedIndex = chosen;
  }

  #showStage() {
    const stage = this.#stage();
    $('task').textContent = stage.task;
    $('hunt').hidden = $('event-label').hidden = !stage.run;
    $('submit').textContent = stage.run ? 'Answer' : 'Check';
    $('rule').replaceChildren(new Option('Which rule is missing?'), ...(stage.rules ?? []).map((rule, i) => new Option(`${i + 1}. ${rule}`)));
    $('rule-text').textContent = '';
    const path = stage.run ?? (stage.trials.find(trial => this.#facts.edit.includes(trial.scenario)) ?? stage.trials[0]).scenario;
    /** @param {string} text */
    const edited = text => {
      this.#folder.set(path, text);
      this.#keep();
    };
    this.bench.load({path, content: this.#folder.get(path), edited: this.#facts.edit.includes(path) ? edited : undefined});
    this.bench.view();
  }

  #submit() {
    if (!this.#stage().run) return this.#command('Checking', {command: 'lab check'});
    if ($('rule').selectedIndex === 0) return showOutput('Choose the rule that is missing, and select the decisive event in the run.');
    return this.#command('Checking', {command: 'lab answer', event: $('event').value.trim(), rule: String($('rule').selectedIndex)});
  }

  /** @param {string} doing @param {import('./process.js').Request} request */
  async #command(doing, request) {
    const {files} = await this.bench.command(doing, {...request, stage: this.#stage().name}, [...this.#originals, ...this.#folder]);
    const progress = files.find(([path]) => path === PROGRESS);
    if (!progress) return;
    this.#folder.set(PROGRESS, textOf(progress[1]));
    this.#keep();
    this.#readFacts();
    if ($('lab').value !== this.name) return;
    this.#listStages();
    $('task').textContent = this.#stage().task;
  }

  // A browser may refuse storage. Then the work lasts as long as the page.

  /** @returns {[string, string][]} */
  #kept() {
    try {
      return JSON.parse(localStorage.getItem(`faultline-lab-${this.name}`)) ?? [];
    } catch {
      return [];
    }
  }

  #keep() {
    const own = [...this.#folder].filter(([path]) => path === PROGRESS || this.#facts.edit.includes(path));
    try {
      localStorage.setItem(`faultline-lab-${this.name}`, JSON.stringify(own));
    } catch {
      $('status').textContent = 'This browser does not keep your work.';
    }
  }
}
