// What the program and its scenarios know: protocols, scenarios and mutants.
import {execFileSync} from 'node:child_process';
import {existsSync, readdirSync, readFileSync} from 'node:fs';
import path from 'node:path';

import {expectExit, root} from './simulate.mjs';

export const read = file => readFileSync(path.join(root, file), 'utf8');

/// The labs, in their order.
export const labs = readdirSync(path.join(root, 'labs'), {withFileTypes: true})
    .filter(entry => existsSync(path.join(root, 'labs', entry.name, 'lab.json'))).map(({name}) => {
  const {number, title} = JSON.parse(read(`labs/${name}/lab.json`));
  return {name, number, title};
}).sort((a, b) => a.number - b.number);

function scenariosIn(folder) {
  return readdirSync(path.join(root, folder), {withFileTypes: true}).sort((a, b) => (a.name < b.name ? -1 : 1)).flatMap(entry => {
    const file = path.join(folder, entry.name);
    if (entry.isDirectory()) return scenariosIn(file);
    return entry.name.endsWith('.json') ? [{file, ...JSON.parse(read(file))}] : [];
  });
}

/// Every protocol, as `describe --json` tells it, in the order of `simulate list`.
async function protocols() {
  const {out} = await expectExit([0], 'list');
  const names = [...out.matchAll(/^([a-z0-9][a-z0-9-]*) +\S/gm)].map(match => match[1]);
  return Promise.all(names.map(async name => JSON.parse((await expectExit([0], 'describe', name, '--json')).out)));
}

/// The table that `simulate mutants --table` writes: by scenario, its cells by their titles.
function hunts() {
  const lines = read('docs/museum/mutants.tsv').trimEnd().split('\n');
  const cells = line => line.split('\t');
  const titles = cells(lines[0]);
  return new Map(lines.slice(1).map(line => [cells(line)[0], Object.fromEntries(cells(line).map((cell, i) => [titles[i], cell]))]));
}

export async function facts() {
  const all = scenariosIn('scenarios');
  const known = await protocols();
  const measured = hunts();
  const mutants = all.filter(scenario => scenario.expect && scenario.file.startsWith('scenarios/mutants/')).map(scenario => {
    const system = scenario.systems.find(one => one.mutant) ?? scenario.systems[0];
    const protocol = known.find(one => one.name === system.protocol);
    const {doc, source, origin} = protocol.mutants.find(one => one.name === system.mutant);
    return {
      name: scenario.name,
      scenario,
      protocol,
      doc,
      source,
      origin,
      planted: system.mutant,
      claim: scenario.expect.replace(/^violation of /, ''),
      hunt: measured.get(scenario.name),
      run: `docs/museum/runs/${scenario.name}.json`,
    };
  });
  return {protocols: known, scenarios: all.filter(scenario => !scenario.file.startsWith('scenarios/mutants/')), mutants};
}

/// The commit that the site shows, for its footer.
export function commit() {
  try {
    return execFileSync('git', ['-C', root, 'rev-parse', '--short', 'HEAD'], {encoding: 'utf8', stdio: ['ignore', 'pipe', 'ignore']}).trim();
  } catch {
    return '';
  }
}
