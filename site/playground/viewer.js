// The viewer as the page sees it: a canvas that a worker draws on, and to which the page passes the mouse and the keys.
import {Process} from './process.js';

/** @typedef {{events: number, violated: string, decisive: number, verdict: string, digest: string, decisions: string,
 *            actions: number, edited: boolean}} Branch
 * A trace has no verdict, digest or decisions. `actions` counts those by hand. `edited`: they have changed its scenario.
 * @typedef {{branches: Branch[], running: boolean, unsaved: boolean, caption: number, active: number, event: number,
 *            curves?: string[]}} State
 * It has curves if the user chose them. `caption` is 0 if none is shown. */

// What a wheel's notch is in WheelEvent, by its deltaMode: pixels, lines or pages.
const NOTCH = [100, 3, 1];

/** @param {MouseEvent | KeyboardEvent} event */
const modifiers = event => ({shift: event.shiftKey, ctrl: event.ctrlKey || event.metaKey, alt: event.altKey});

export class Viewer {
  canvas = document.createElement('canvas');
  #observer = new ResizeObserver(() => this.#resize());
  /** @type {Map<string, (text: string) => void>} */
  #asked = new Map();
  #questions = 0;
  #answered = Promise.resolve();
  /** @type {Process | undefined} */
  #inquiry;
  #over = false;

  /** @param {import('./process.js').Request} request @param {import('./process.js').Files} files
   * @param {import('./process.js').Listeners} listeners */
  constructor(request, files, listeners) {
    this.canvas.tabIndex = 0;
    this.canvas.setAttribute('aria-label', 'The run. Press ? for its keys');
    this.process = new Process(request, files, {
      ...listeners,
      opened: () => this.#listen(),
      copy: text => navigator.clipboard?.writeText(text),
      question: recipe => this.#inquire(recipe),
      recipe: text => this.#asked.get('recipe')(text),
      places: text => this.#asked.get('places')(text),
    }, this.canvas.transferControlToOffscreen());
    this.process.ended.then(() => {
      this.#over = true;
      this.#inquiry?.stop();
      this.#observer.disconnect();
      this.canvas.remove();
    });
  }

  /** @param {'recipe' | 'places'} kind see playground/viewer/viewer.cpp @returns {Promise<string>} JSON */
  ask(kind) {
    return new Promise(resolve => {
      this.#asked.set(kind, resolve);
      this.process.send(kind);
    });
  }

  /** Looks for the reasons of a failure in another worker, one failure at a time.
   * @param {string} recipe */
  #inquire(recipe) {
    const question = this.#questions++;
    this.#answered = this.#answered.then(async () => {
      if (this.#over) return;
      let text = '';
      this.#inquiry = new Process({command: 'reasons', path: 'run.json'}, [['run.json', recipe]], {reasons: found => (text = found)});
      await this.#inquiry.ended;
      this.process.send('reasons', {question, text});
    });
  }

  #resize() {
    const scale = devicePixelRatio;
    /** @param {number} length */
    const pixels = length => Math.max(1, Math.round(length * scale));
    this.process.send('size', {width: pixels(this.canvas.clientWidth), height: pixels(this.canvas.clientHeight), scale});
  }

  /** @param {MouseEvent} event @param {number} [wheel] */
  #mouse(event, wheel = 0) {
    const away = event.type === 'pointerleave';
    const [x, y] = [event.offsetX, event.offsetY].map(place => (away ? -1e6 : place * devicePixelRatio));
    this.process.send('input', {x, y, buttons: event.buttons, wheel, ...modifiers(event)});
  }

  /** @param {KeyboardEvent} event */
  #key(event) {
    const forBrowser = /^(Tab|F\d+)$/.test(event.key) || ((event.ctrlKey || event.metaKey) && !event.altKey && /^[^a]$/.test(event.key));
    if (forBrowser) return;
    event.preventDefault();
    this.process.send('input', {key: event.key, down: event.type === 'keydown', ...modifiers(event)});
  }

  #listen() {
    const canvas = this.canvas;
    this.#observer.observe(canvas);
    canvas.onpointermove = canvas.onpointerup = canvas.onpointerleave = event => this.#mouse(event);
    canvas.onpointerdown = event => {
      canvas.setPointerCapture(event.pointerId);
      this.#mouse(event);
    };
    canvas.onwheel = event => {
      event.preventDefault();
      this.#mouse(event, -(event.deltaY || event.deltaX) / NOTCH[event.deltaMode]); // with Shift, browsers turn the wheel sideways
    };
    canvas.oncontextmenu = event => event.preventDefault();
    canvas.onkeydown = canvas.onkeyup = event => this.#key(event);
  }
}
