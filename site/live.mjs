// Links from the site's pages into the playground. A site that is built without the playground has none.
import {existsSync, readFileSync} from 'node:fs';
import path from 'node:path';
import {fileURLToPath} from 'node:url';

import {VIEW_OPTIONS} from './playground/link.js';

export const folder = fileURLToPath(new URL('../build/playground/dist', import.meta.url));
export const built = existsSync(path.join(folder, 'catalog.json'));
/** @type {Pick<import('./playground/stock.js').Catalog, 'files' | 'labs'>} */
const catalog = built ? JSON.parse(readFileSync(path.join(folder, 'catalog.json'), 'utf8')) : {files: [], labs: []};

/** The address of a run, or an empty text if the playground lacks its file.
 * @param {string[]} args of `simulate export`: the file, with its seed and settings
 * @param {string} command the `simulate view` that says where to look */
export function addressOf([file, ...args], command) {
  if (!catalog.files.includes(file)) return '';
  const fields = new URLSearchParams({scenario: file});
  args.forEach((word, i) => {
    if (word === '--seed' || word === '--set') fields.append(word.slice(2), args[i + 1]);
  });
  for (const [, name, quoted, plain] of command.matchAll(/ --([a-z]+) (?:'([^']*)'|(\S+))/g)) {
    if (VIEW_OPTIONS.includes(name)) fields.set(name, quoted ?? plain);
  }
  return `/playground/index.html#${fields.toString().replaceAll('%2F', '/')}`;
}

/** A lesson, with a link below its title if the playground has its lab.
 * @param {string} lesson @param {string} name */
export function withLabLink(lesson, name) {
  if (!catalog.labs.some(lab => lab.name === name)) return lesson;
  const link = `<a href="../playground/index.html#lab=${name}" target="_blank">Solve this lab in your browser.</a>`;
  return lesson.replace(/^# .*\n/m, title => `${title}\n${link} You need to install nothing.\n`);
}
