// The viewer's loop, in its worker: it draws after input and while the picture moves, and otherwise sleeps.

/** @typedef {{shift: boolean, ctrl: boolean, alt: boolean}} Modifiers
 * @typedef {Modifiers & {x: number, y: number, buttons: number, wheel: number, key?: undefined}} Mouse
 * @typedef {Modifiers & {key: string, down: boolean}} Key
 * @typedef {{width: number, height: number, scale: number}} Size in device pixels */

// Frames after an input, until new parts know their size.
const SETTLE = 3;
// A search field waits for the next key before it searches, so one more frame comes after this many milliseconds.
const LATE_FRAME = 500;

export class Frames {
  /** @type {(Mouse | Key)[]} */
  #inputs = [];
  /** @type {Size | undefined} */
  #size;
  #buttons = 0;
  #settling = 0;
  #requested = false;
  #last = performance.now();
  /** @type {ReturnType<typeof setTimeout> | undefined} */
  #late;

  /** @param {any} host @param {OffscreenCanvas} canvas @param {(work: () => void) => void} guarded */
  constructor(host, canvas, guarded) {
    this.host = host;
    this.canvas = canvas;
    this.guarded = guarded;
  }

  /** A message of the page.
   * @param {string} kind @param {any} data */
  take(kind, data) {
    if (kind === 'recipe') return this.host._viewer_recipe();
    if (kind === 'places') return this.host._viewer_places();
    if (kind === 'size') this.#size = data;
    if (kind === 'input') this.#inputs.push(data);
    if (kind === 'reasons') this.#withText(data.text, text => this.host._viewer_reasons(data.question, text));
    this.#settling = SETTLE;
    this.#request();
    clearTimeout(this.#late);
    this.#late = setTimeout(() => this.#request(), LATE_FRAME);
  }

  /** @param {string} text @param {(address: number) => void} use */
  #withText(text, use) {
    const address = this.host.stringToNewUTF8(text);
    use(address);
    this.host._free(address);
  }

  #request() {
    if (this.#requested) return;
    this.#requested = true;
    requestAnimationFrame(() => this.guarded(() => this.#draw()));
  }

  /** Dear ImGui looks at the buttons and keys once a frame. So a press or a release gets a frame of its own. */
  #feed() {
    for (let first = true; this.#inputs.length > 0; first = false) {
      const input = this.#inputs[0];
      const changes = 'down' in input || input.buttons !== this.#buttons;
      if (changes && !first) return;
      this.#inputs.shift();
      this.#settling = SETTLE;
      this.host._viewer_modifiers(input.shift, input.ctrl, input.alt);
      if ('down' in input) {
        this.#withText(input.key, name => this.host._viewer_key(name, input.down, input.shift, input.ctrl, input.alt));
        const isCharacter = [...input.key].length === 1 && input.ctrl === input.alt; // both: AltGr
        if (input.down && isCharacter) this.host._viewer_character(input.key.codePointAt(0));
      } else {
        this.#buttons = input.buttons;
        this.host._viewer_mouse(input.x, input.y, input.buttons, input.wheel);
      }
      if (changes) return;
    }
  }

  #draw() {
    this.#requested = false;
    if (!this.#size) return;
    const {width, height, scale} = this.#size;
    if (this.canvas.width !== width || this.canvas.height !== height) Object.assign(this.canvas, {width, height});
    this.#feed();
    const now = performance.now();
    const moves = this.host._viewer_frame(width, height, scale, (now - this.#last) / 1000);
    this.#last = now;
    this.#settling = moves ? SETTLE : this.#settling - 1;
    if (this.#settling > 0) this.#request();
  }
}
