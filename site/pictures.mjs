// The pictures of the pages, drawn by the viewer. `node site/pictures.mjs [NAME...]` draws those in docs/pictures again.
import {mkdirSync, mkdtempSync, rmSync} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {pathToFileURL} from 'node:url';

import {read} from './facts.mjs';
import {root, runAlways, searchAlways} from './simulate.mjs';

/**
 * An entry of site/pictures.json is the arguments of `simulate view`, or a list that ends with them and begins with the commands
 * that make the run. TMP stands for a folder for their files, and a + for a blank within an argument. With --diagram at the end,
 * the picture has the diagram alone.
 * @param {string | string[]} entry
 * @param {string} file
 */
async function drawOne(entry, file) {
  const scratch = mkdtempSync(path.join(os.tmpdir(), 'picture-'));
  const commands = [entry].flat().map(line => line.split(' ').map(arg => arg.replaceAll('+', ' ').replace(/^TMP/, () => scratch)));
  try {
    for (const command of commands.slice(0, -1)) await searchAlways(...command);
    const view = commands.at(-1);
    await runAlways('view', ...view, ...(view.at(-1) === '--diagram' ? [] : ['--screenshot']), file);
  } finally {
    rmSync(scratch, {recursive: true});
  }
}

/**
 * Draws the pictures with these names into a folder, or all.
 * @param {string} folder
 * @param {string[]} names
 */
export async function draw(folder, names = []) {
  mkdirSync(folder, {recursive: true});
  const pictures = Object.entries(JSON.parse(read('site/pictures.json'))).filter(([name]) => names.length === 0 || names.includes(name));
  await Promise.all(pictures.map(([name, entry]) => drawOne(entry, path.join(folder, `${name}.png`))));
  return pictures.length;
}

if (import.meta.url === pathToFileURL(process.argv[1]).href)
  console.log(`${await draw(path.join(root, 'docs/pictures'), process.argv.slice(2))} pictures`);
