// The museum: a page for each mutant, with the smallest run that shows it.
import {existsSync} from 'node:fs';
import path from 'node:path';

import {read} from './facts.mjs';
import {addressOf} from './live.mjs';
import {code, plain, run, sentence, source, table} from './markdown.mjs';
import {root, simulate} from './simulate.mjs';
import {bugLines, folderOf, sourcePlace} from './source.mjs';

const origins = {shipped: 'shipped', paper: 'from a paper', ours: 'ours'};
const checks = {promise: 'the claim', conformance: 'the conformance check'};

/// The run as lines of text; nothing if the kept run no longer shows the bug.
async function story(mutant) {
  if (!existsSync(path.join(root, mutant.run))) return null;
  const {out, exit} = await simulate('export', mutant.run, '--to', 'story');
  return exit === 0 && out.includes('\nviolation of ') ? out : null;
}

/// The beginning and the end of a long story.
function shortened(text, most = 80) {
  const lines = text.trimEnd().split('\n');
  if (lines.length <= most) return lines.join('\n');
  return [...lines.slice(0, most / 2), `       ...  ${lines.length - most} lines more`, ...lines.slice(-most / 2)].join('\n');
}

/// Nodes often wait for a while before anything happens: the diagram begins shortly before the first line of the story.
function begin(text) {
  const times = [...text.matchAll(/^ +([0-9.]+)s /gm)].map(match => Number(match[1]));
  const first = times[0] - (times.at(-1) - times[0]) / 10;
  return times.length > 1 && first > times.at(-1) / 4 ? ['--from', `${first.toFixed(6)}s`] : [];
}

export async function page(mutant, exported, next) {
  const told = await story(mutant);
  const title = sentence(mutant.scenario.description.split(/(?<=[.!?]) /)[0]);
  const lines = [
    `# ${mutant.name}`,
    '',
    plain(mutant.scenario.description),
    '',
    `- **The bug**, in one sentence: ${sentence(plain(mutant.doc))}`,
    `- **Origin**: ${origins[mutant.origin]}${mutant.source ? ` (${source(mutant.source)})` : ''}`,
    `- **Protocol**: [${mutant.protocol.name}](../systems/${mutant.protocol.name}.md)`,
    `- **Found by**: ${checks[mutant.hunt?.check]} ${code(mutant.claim)}`,
  ];
  if (mutant.hunt) {
    lines.push(`- **How hard to find**: ${mutant.hunt.median} ${mutant.hunt.median === '1' ? 'seed' : 'seeds'} in the median, ` +
               `${mutant.hunt['90%']} in nine of ten searches`);
  }
  const planted = bugLines(mutant.protocol.name, mutant.planted);
  lines.push('', '## The bug\'s line', '', `Without it, [the protocol](../${sourcePlace(folderOf(mutant.protocol.name))}) is right.`, '', '```c',
             ...planted.map(({file, line, text}) => `// ${file}:${line}\n${text}`), '```');
  const violated = told?.match(/\nviolation of ([^\n]*)\n([^]*)$/);
  if (told) {
    const drawn = JSON.parse(read(mutant.run)).events <= 1000 ? await exported([mutant.run, ...begin(told)]) : null; // more is no picture
    lines.push('', '## What happens', '',
               `This is the smallest run that \`simulate shrink\` found. At its end, ${code(violated[1].split(' ')[0])} is violated: ` +
                   plain(violated[2].trim().replace(/\s+/g, ' ')) + '.',
               drawn ? run(drawn, `simulate view ${mutant.run}`, addressOf([mutant.run], '')) : '', '```text', shortened(told), '```');
  }
  lines.push('', '## Try it', '', '```sh');
  if (told) lines.push(`simulate view ${mutant.run}`, `simulate replay ${mutant.run} --follow violation`);
  lines.push(`simulate sweep ${mutant.scenario.file} --seeds 1..100`, '```', '',
             'With `--set \'systems.0.mutant=""\'` the last command runs the same scenario without the bug.', '',
             `Next: [${next.name}](${next.name}.md)`);
  return {text: lines.join('\n') + '\n', title, told: told !== null, planted: planted.length > 0};
}

/// The table of all bugs, for the index.
export const list = mutants => '## All bugs\n\n' + table(['bug', 'origin', 'found by', 'seeds (median)'], mutants.map(mutant => [
  `[${mutant.name}](${mutant.name}.md)`, origins[mutant.origin], `${checks[mutant.hunt?.check]} ${code(mutant.claim)}`, plain(mutant.hunt?.median),
]));
