// Headless Chromium before the playground's files, which a plain server on loopback gives out with no special header.
import {spawnSync} from 'node:child_process';
import {existsSync, readFileSync, statSync} from 'node:fs';
import {createServer} from 'node:http';
import {createRequire} from 'node:module';
import path from 'node:path';
import {fileURLToPath} from 'node:url';

export const root = fileURLToPath(new URL('../..', import.meta.url));
export const dist = path.join(root, 'build/playground/dist');
const program = process.env.SIMULATE || path.join(root, 'build/release/bin/simulate');
const {chromium} = createRequire(path.join(root, 'build/site/'))('playwright-core');

const TYPES = {'.html': 'text/html', '.js': 'text/javascript', '.css': 'text/css'};

/** What the command prints. @param {string[]} args */
export const simulate = (...args) => spawnSync(program, args, {cwd: root, encoding: 'utf8', maxBuffer: 1 << 28}).stdout;

export async function launch() {
  /** @type {string[]} */
  const requests = [];
  const server = createServer((request, response) => {
    requests.push(`${request.method} ${request.url}`);
    const file = path.join(dist, new URL(request.url, 'http://127.0.0.1').pathname);
    if (!existsSync(file) || !statSync(file).isFile()) return response.writeHead(404).end();
    response.writeHead(200, {'Content-Type': TYPES[path.extname(file)] ?? 'application/octet-stream'}).end(readFileSync(file));
  });
  await new Promise(listening => server.listen(0, '127.0.0.1', listening));
  const executablePath = process.env.CHROMIUM ||
      process.env.PATH.split(':').map(folder => path.join(folder, 'chromium')).find(existsSync);
  const browser = await chromium.launch({executablePath, args: ['--use-angle=swiftshader', '--enable-unsafe-swiftshader', '--disable-quic']});
  const home = `http://127.0.0.1:${server.address().port}/index.html`;
  return {
    requests,
    /** A tab with empty storage. @param {string} fragment @param {object} [options] of Playwright's newPage */
    async open(fragment, options = {}) {
      const page = await browser.newPage({viewport: {width: 1500, height: 900}, ...options});
      page.setDefaultTimeout(180_000);
      await page.goto(home + fragment);
      return page;
    },
    async close() {
      await browser.close();
      server.close();
    },
  };
}

/** Waits until the page's state passes a test, and returns it. An error message on the page fails instead.
 * @param {any} page @param {(state: import('../../site/playground/viewer.js').State) => unknown} [test] */
export async function stateOf(page, test = () => true) {
  for (const until = Date.now() + 180_000; Date.now() < until; await page.waitForTimeout(50)) {
    const {state, open} = await page.evaluate('import("./main.js").then(({bench}) => ({state: bench.state, open: !!bench.viewer}))');
    if (state && !state.running && test(state)) return state;
    if (!open && await page.isVisible('#output')) throw new Error(await page.textContent('#output'));
  }
  throw new Error(`the viewer did not get there: ${test}`);
}

/** Clicks on a place of the viewer by its name; `x` and `y` are shares of its size.
 * @param {any} page @param {string} name */
export async function clickInViewer(page, name, x = 0.5, y = 0.5) {
  const ask = async () => JSON.parse(await page.evaluate('import("./main.js").then(({bench}) => bench.viewer.ask("places"))'));
  // The last click may still be on its way, and a menu needs some frames to find its place.
  let places = await ask();
  for (const until = Date.now() + 30_000; Date.now() < until;) {
    const earlier = places[name];
    await page.waitForTimeout(300);
    places = await ask();
    if (earlier && String(earlier) === String(places[name])) break;
  }
  if (!places[name]) throw new Error(`the viewer has no ${name}, only ${Object.keys(places)}`);
  const [left, top, right, bottom] = places[name];
  await page.click('canvas', {position: {x: left + x * (right - left), y: top + y * (bottom - top)}});
}
