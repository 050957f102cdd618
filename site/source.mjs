// The source of each system without its planted bugs, and the lines of each bug. sim/check/bugs.hpp defines how they are written.
import {readdirSync} from 'node:fs';
import path from 'node:path';

import {read} from './facts.mjs';
import {root} from './simulate.mjs';

/** @typedef {{file: string, line: number, text: string}} BugLine */
/** @typedef {{name: string, begin: number, end: number, omits: boolean, statement: number}} Planted */

// What may contain the signs that end a statement, and those signs.
const token = /\/\/[^\n]*|"(?:\\.|[^"\\\n])*"|(?<!\w)'(?:\\.|[^'\\])'|\b(?:SIM_)?(UNLESS_)?BUG\((\w+)\)\s*|[(){};]/g;

/**
 * The end of the statement that begins at `from`.
 * @param {string} text
 * @param {number} from
 * @returns {number}
 */
function statementEnd(text, from) {
  const block = /^(\{|(if|for|while) \()/.test(text.slice(from, from + 8));
  let depth = 0;
  for (const match of text.slice(from).matchAll(token)) {
    const end = from + match.index + 1;
    if (match[0] === '(' || match[0] === '{') ++depth;
    if (match[0] === ')' || match[0] === '}') --depth;
    const closes = block && match[0] === '}' && !/^\s*(;|else\b)/.test(text.slice(end, end + 40));
    if (depth === 0 && (match[0] === ';' || closes)) return end;
  }
  throw new Error(`a bug's statement does not end: ${text.slice(from, from + 80)}`);
}

/**
 * @param {string} text
 * @returns {Planted[]}
 */
function plantedIn(text) {
  return [...text.matchAll(token)].filter(match => match[2]).map(match => {
    const statement = match.index + match[0].length;
    return {name: match[2], begin: match.index, statement, end: statementEnd(text, statement), omits: Boolean(match[1])};
  });
}

/**
 * The right protocol: no statement of a bug, and no guard before a step that a bug leaves out.
 * @param {string} text
 * @returns {string}
 */
export function withoutBugs(text) {
  let out = '';
  let at = 0;
  for (const bug of plantedIn(text)) {
    if (bug.begin < at) continue;
    out += text.slice(at, bug.begin);
    at = bug.omits ? bug.statement : bug.end;
    const rest = text.slice(at).match(/^ *(\/\/.*)?\n/);
    if (bug.omits || !rest || !/\n *$/.test(out)) continue;
    out = out.replace(/ *$/, ''); // the whole line goes
    at += rest[0].length;
  }
  return out + text.slice(at);
}

/**
 * @param {string} folder
 * @returns {string[]}
 */
function sourcesOf(folder) {
  return readdirSync(path.join(root, folder), {recursive: true, encoding: 'utf8'})
      .filter(file => /\.[ch]pp$/.test(file) && !file.startsWith('tests/')).sort().map(file => `${folder}/${file}`);
}

const systems = readdirSync(path.join(root, 'protocols'), {recursive: true, encoding: 'utf8'})
    .filter(file => file.endsWith('/index.tsv')).map(file => `protocols/${path.dirname(file)}`).concat('tools/programs/maelstrom', 'tools/programs/servers');

/**
 * The folder of a protocol's system.
 * @param {string} protocol
 * @returns {string}
 */
export const folderOf = protocol => systems.find(folder => read(`${folder}/index.tsv`).split('\n').some(line => line.startsWith(`${protocol}\t`)));

/**
 * The lines of a bug. They are in its system, or else in a part or a system that this uses.
 * @param {string} protocol
 * @param {string} mutant
 * @returns {BugLine[]}
 */
export function bugLines(protocol, mutant) {
  const folders = [folderOf(protocol)];
  for (const folder of folders) { // grows while it is read
    const lines = bugsOf(folder).get(mutant.replaceAll('-', '_'));
    if (lines) return lines;
    const used = sourcesOf(folder).flatMap(file => [...read(file).matchAll(/^#include "(protocols\/\w+\/\w+)\//gm)].map(match => match[1]));
    folders.push(...new Set(used.filter(other => !folders.includes(other))));
  }
  return [];
}

/** @type {Map<string, Map<string, BugLine[]>>} */
const known = new Map();

/**
 * @param {string} folder
 * @returns {Map<string, BugLine[]>}
 */
function bugsOf(folder) {
  if (known.has(folder)) return known.get(folder);
  const out = new Map();
  for (const file of sourcesOf(folder)) {
    const text = read(file);
    for (const {name, begin, end} of plantedIn(text)) {
      const line = text.slice(0, begin).split('\n').length;
      const indent = text.slice(text.lastIndexOf('\n', begin) + 1).match(/^ */)[0];
      out.set(name, [...out.get(name) ?? [], {file, line, text: text.slice(begin, end).replaceAll(`\n${indent}`, '\n')}]);
    }
  }
  known.set(folder, out);
  return out;
}

/**
 * The place of a system's source in the site.
 * @param {string} folder
 * @returns {string}
 */
export const sourcePlace = folder => `source/${path.basename(folder)}.md`;

/**
 * A page for each system. Its claims, its spec and its list of bugs are no part of the protocol.
 * @returns {{place: string, text: string}[]}
 */
export function sourcePages() {
  return systems.map(folder => {
    const files = sourcesOf(folder).filter(file => !/(claims|measures|bugs|mutant|spec)[\w/]*\.[ch]pp$/.test(file.slice(folder.length)));
    const order = (/** @type {string} */ file) => (file.endsWith('/node.hpp') ? 0 : file.endsWith('.hpp') ? 1 : 2);
    const parts = files.sort((a, b) => order(a) - order(b))
        .map(file => `## ${file.slice(folder.length + 1)}\n\n\`\`\`c\n${withoutBugs(read(file))}\`\`\`\n`);
    const head = `---\nsearch: false\n---\n\n# ${folder}\n\nThe source without the lines of its [planted bugs](../museum/index.md).\n\n`;
    return {place: sourcePlace(folder), text: head + parts.join('\n')};
  });
}
