// A worker is one process of the playground: it gets files and a request, runs the command, and sends what that prints and writes.
import {Frames} from './frames.js';

/** @typedef {import('./process.js').Start} Start */

const HOME = '/faultline';
const WORK = '/work';

/** @param {string} kind @param {unknown} [data] */
const send = (kind, data) => postMessage({kind, data});

/** The engine asks for a module in the middle of a call, so this must block. A worker may.
 * @param {string} address */
function fetchNow(address) {
  const request = new XMLHttpRequest();
  request.open('GET', address, false);
  request.responseType = 'arraybuffer';
  request.send();
  if (request.status !== 200) throw new Error(`${address} cannot be fetched: HTTP status ${request.status}`);
  return new Uint8Array(request.response);
}

/** See playground/page.hpp.
 * @param {any} fs @param {Start['modules']} modules @param {string} wanted */
function fetchModule(fs, modules, wanted) {
  if (!Object.hasOwn(modules, wanted)) return [];
  /** @type {(name: string) => string[]} */
  const withUsed = name => [...modules[name].uses.flatMap(withUsed), name];
  const names = [...new Set(withUsed(wanted))];
  /** @param {string} name */
  const file = name => `${HOME}/lib/faultline/${name}.so`;
  const missing = names.filter(name => !fs.analyzePath(file(name)).exists);
  const total = missing.reduce((sum, name) => sum + modules[name].bytes, 0);
  let done = 0;
  for (const name of missing) {
    send('progress', {text: `Loading ${name}`, share: done / total});
    fs.writeFile(file(name), fetchNow(`modules/${name}.wasm`));
    done += modules[name].bytes;
  }
  send('progress', {text: ''});
  return names;
}

/** Passes on what is written to a descriptor. It stays a terminal, so that commands draw their progress.
 * @param {any} fs @param {number} descriptor */
function relay(fs, descriptor) {
  const stream = fs.getStream(descriptor);
  const decoder = new TextDecoder();
  /** @type {(stream: unknown, heap: Int8Array, offset: number, length: number) => number} */
  const write = (_, heap, offset, length) => {
    const text = decoder.decode(heap.slice(offset, offset + length), {stream: true});
    if (text.startsWith('\r')) send('progress', {text: text.slice(1).replace('\x1b[K', '')});
    else send('output', text);
    return length;
  };
  stream.stream_ops = {...stream.stream_ops, write};
}

/** @param {any} fs @param {string} folder @returns {[string, Uint8Array][]} */
function filesIn(fs, folder) {
  return fs.readdir(folder).filter((/** @type {string} */ name) => name !== '.' && name !== '..').flatMap((/** @type {string} */ name) => {
    const path = `${folder}/${name}`;
    return fs.isDir(fs.stat(path).mode) ? filesIn(fs, path) : [[path.slice(WORK.length + 1), fs.readFile(path)]];
  });
}

/** @param {Start} start */
async function instantiate(start) {
  const {default: create} = await import(new URL('faultline.js', import.meta.url).href);
  const host = await create({
    /** @type {(imports: WebAssembly.Imports, take: Function) => void} */
    instantiateWasm: (imports, take) => void take(new WebAssembly.Instance(start.host, imports), start.host),
    printErr: (/** @type {string} */ line) => send('output', `${line}\n`),
    page: {send, fetchModule: (/** @type {string} */ name) => fetchModule(host.FS, start.modules, name)},
  });
  const fs = host.FS;
  fs.mkdir(WORK);
  fs.chdir(WORK);
  for (const [path, content] of [...start.files, [`${HOME}/lib/faultline/index.tsv`, start.index]]) {
    const whole = String(path).startsWith('/') ? String(path) : `${WORK}/${path}`;
    fs.mkdirTree(whole.slice(0, whole.lastIndexOf('/')));
    fs.writeFile(whole, content);
  }
  relay(fs, 1);
  relay(fs, 2);
  return host;
}

/** Runs C++, and tells the page if that ends the process.
 * @param {() => void} work */
function guarded(work) {
  try {
    work();
  } catch (error) {
    if (error.name === 'ExitStatus') return send('exit', {code: error.status, files: []});
    send('output', `The simulation has stopped: ${error.message ?? error}. It may have needed more than a tab's 2 GB of memory.\n`);
    send('exit', {code: 5, files: []});
  }
}

/** @type {Frames | undefined} */
let frames;

/** @param {Start} start */
async function run(start) {
  const host = await instantiate(start);
  guarded(() => {
    if (start.canvas) {
      const context = host.GL.createContext(start.canvas, {majorVersion: 2, antialias: false, alpha: false});
      if (!context) {
        send('output', 'The viewer needs WebGL 2 in a worker, which this browser does not offer.\n');
        return send('exit', {code: 2, files: []});
      }
      host.GL.makeContextCurrent(context);
    }
    const code = host._playground_main(host.stringToNewUTF8(JSON.stringify(start.request)));
    if (start.canvas && code === 0) {
      frames = new Frames(host, start.canvas, guarded);
      return send('opened');
    }
    send('exit', {code, files: start.canvas ? [] : filesIn(host.FS, WORK)});
  });
}

onmessage = ({data: {kind, data}}) => {
  if (kind === 'start') run(data).catch(reportError);
  else guarded(() => frames?.take(kind, data));
};
