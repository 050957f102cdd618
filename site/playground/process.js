// Each command runs in a worker of its own, as in a process. So the page never waits, and can end any of them.
import {catalog, download} from './stock.js';

/** @typedef {object} Request what playground/host/main.cpp takes
 * @property {string} command view, reasons, mistakes, schema, run, sweep, shrink, check, or lab start, lab check, lab hint or lab answer
 * @property {string} [path]
 * @property {string} [seed]
 * @property {string} [seeds]
 * @property {string[]} [sets]
 * @property {string[]} [forks] the decisions of each, as JSON
 * @property {Record<string, string>} [view] options of `simulate view`
 * @property {string[]} [protocols]
 * @property {string[]} [curves]
 * @property {boolean} [light]
 * @property {boolean} [ofLab] the run opens on a span in which single messages can be read
 * @property {string} [out]
 * @property {string} [lab]
 * @property {string} [stage]
 * @property {string} [event]
 * @property {string} [rule]
 *
 * @typedef {[string, string | Uint8Array][]} Files by path; a relative one is in the working folder
 * @typedef {{host: WebAssembly.Module, index: string, modules: import('./stock.js').Catalog['modules'], request: Request,
 *            files: Files, canvas?: OffscreenCanvas}} Start
 * @typedef {{text: string, share?: number}} Progress an empty text ends it
 * @typedef {{code: number, output: string, files: [string, Uint8Array][]}} Ended the code is -1 after stop()
 *
 * @typedef {Record<string, (data: any) => void>} Listeners by the kind of message: `progress`; of the viewer `opened`, `state`,
 * `bundle`, `recipe`, `places`, `save`, `scenario`, `copy`, `pick` and `question`; the answer to a question, `reasons`; and for
 * the editor, `answer` */

/** @type {Promise<{host: WebAssembly.Module, fonts: Files}> | undefined} */
let shared;

/** @param {(progress: Progress) => void} show */
async function fetchShared(show) {
  const {shared: sizes} = await catalog();
  const total = Object.values(sizes).reduce((sum, bytes) => sum + bytes, 0);
  let done = 0;
  /** @param {number} bytes */
  const count = bytes => {
    done += bytes;
    show({text: 'Loading the simulator', share: done / total});
  };
  const names = Object.keys(sizes);
  const contents = await Promise.all(names.map(name => download(name, count)));
  const host = await WebAssembly.compile(contents[names.indexOf('faultline.wasm')]);
  /** @type {Files} */
  const files = names.map((name, i) => [`/${name}`, contents[i]]);
  return {host, fonts: files.filter(([path]) => path.startsWith('/fonts/'))};
}

export class Process {
  #worker = new Worker(new URL('worker.js', import.meta.url), {type: 'module'});
  #output = '';
  /** @type {(ended: Ended) => void} */
  #resolve;

  /** @param {Request} request @param {Files} files @param {Listeners} listeners @param {OffscreenCanvas} [canvas] */
  constructor(request, files, listeners, canvas) {
    /** @type {Promise<Ended>} */
    this.ended = new Promise(resolve => (this.#resolve = resolve));
    this.#worker.onmessage = ({data: {kind, data}}) => {
      if (kind === 'output') this.#output += data;
      else if (kind === 'exit') this.#end(data.code, data.files);
      else listeners[kind]?.(data);
    };
    this.#worker.onerror = error => this.#fail(error.message ?? 'a script is missing');
    this.#start(request, files, listeners, canvas).catch(error => this.#fail(error.message));
  }

  /** @param {string} kind @param {unknown} [data] */
  send(kind, data) {
    this.#worker.postMessage({kind, data});
  }

  stop() {
    this.#end(-1, []);
  }

  /** @param {Request} request @param {Files} files @param {Listeners} listeners @param {OffscreenCanvas} [canvas] */
  async #start(request, files, listeners, canvas) {
    shared ??= fetchShared(progress => listeners.progress?.(progress));
    shared.catch(() => (shared = undefined)); // the next command tries again
    const {host, fonts} = await shared;
    const {index, modules} = await catalog();
    /** @type {Start} */
    const data = {host, index, modules, request, files: canvas ? [...files, ...fonts] : files, canvas};
    this.#worker.postMessage({kind: 'start', data}, canvas ? [canvas] : []);
  }

  /** @param {string} why */
  #fail(why) {
    this.#output += `The playground cannot start: ${why}\n`;
    this.#end(2, []);
  }

  /** @param {number} code @param {Ended['files']} files */
  #end(code, files) {
    this.#worker.onmessage = null;
    this.#worker.terminate();
    this.#resolve({code, output: this.#output, files});
  }
}
