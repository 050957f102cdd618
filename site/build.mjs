// Writes the pages of the web site into build/site/pages: those of docs/ and the lessons of the labs, with runs that one can click
// on, and those that the program can write itself (what `simulate describe` knows, the museum, the map of consistency models).
import {cpSync, existsSync, mkdirSync, readdirSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {createHash} from 'node:crypto';
import path from 'node:path';

import {map} from './consistency.mjs';
import {commit, facts, labs, read} from './facts.mjs';
import * as live from './live.mjs';
import {run} from './markdown.mjs';
import * as museum from './museum.mjs';
import {draw} from './pictures.mjs';
import {root, simulate} from './simulate.mjs';
import {sourcePages} from './source.mjs';
import * as systems from './systems.mjs';

const pages = path.join(root, 'build/site/pages');
const write = (file, text) => {
  mkdirSync(path.dirname(path.join(pages, file)), {recursive: true});
  writeFileSync(path.join(pages, file), text);
};

const known = new Map();
/// The address of a run as a page of its own, from the arguments of `simulate export`.
function exported(args) {
  const name = createHash('sha256').update(args.join(' ')).digest('hex').slice(0, 12) + '.html';
  if (!known.has(name)) {
    known.set(name, (async () => {
      const {out, err, exit} = await simulate('export', ...args, '--to', 'html', '--embed');
      if (exit === 0) write(`public/runs/${name}`, out);
      else problems.push(`simulate export ${args.join(' ')}: exit ${exit}: ${err.trim()}`);
      return exit === 0 ? `/runs/${name}` : null;
    })());
  }
  return known.get(name);
}
const problems = []; // what the pages lack; the rest of the site is built

const lessons = new Set(labs.map(lab => `labs/${lab.name}/lesson.md`));

/// Where the site shows a Markdown file of the project.
function place(file) {
  if (file.startsWith('docs/')) return file.slice('docs/'.length);
  if (file === 'README.md') return 'index.md';
  if (file === 'CHANGELOG.md') return 'project/changelog.md';
  if (lessons.has(file)) return `labs/${path.basename(path.dirname(file))}.md`;
  return `code/${file.replace(/\/README\.md$/, '.md')}`;
}
const beside = new Set(['CHANGELOG.md']); // Markdown files outside docs/ that a page leads to

/// The links of a Markdown file, as they must be where the site shows it. Of code and scenarios the site has copies, as text.
function relinked(file) {
  return read(file).replace(/(\]\()([^)\s:#]+)(#[^)\s]*)?\)/g, (all, begin, link, anchor = '') => {
    const target = path.relative(root, path.resolve(root, path.dirname(file), link));
    const to = name => `](${path.relative(path.dirname(place(file)), name) || path.basename(name)}${anchor})`;
    if (target.endsWith('.md')) {
      if (!target.startsWith('docs/') && !lessons.has(target) && target !== 'README.md') beside.add(target);
      return to(place(target));
    }
    if (target.startsWith('docs/pictures/')) return to(place(target));
    const there = statSync(path.join(root, target), {throwIfNoEntry: false});
    if (!there) throw new Error(`${file}: a link leads to ${target}, which is not there`);
    if (there.isDirectory()) {
      if (!existsSync(path.join(root, target, 'README.md'))) return '](/)';
      beside.add(`${target}/README.md`);
      return to(place(`${target}/README.md`));
    }
    write(`public/files/${target}.txt`, read(target));
    return `](/files/${target}.txt)`;
  });
}

async function replaced(text, pattern, make) {
  const parts = await Promise.all([...text.matchAll(pattern)].map(async match => [match, await make(...match.slice(1))]));
  let out = '', at = 0;
  for (const [match, by] of parts) {
    out += text.slice(at, match.index) + by;
    at = match.index + match[0].length;
  }
  return out + text.slice(at);
}

async function staged(file, all) {
  let text = relinked(file);
  // Without the site, a reader has the command that follows.
  text = await replaced(text, /^<!-- run: (.*) -->\n(?:\nLook at this run: `(.*)`(?: \(in the source folder\))?$)?/gm, async (args, command) => {
    const src = await exported(args.split(/\s+/));
    if (!command) problems.push(`${file}: behind the run ${args} stands no line "Look at this run: \`simulate view ...\`"`);
    return src && command ? run(src, command, live.addressOf(args.split(/\s+/), command)) : '';
  });
  text = await replaced(text, /^<!-- consistency: map -->$/gm, map);
  text = await replaced(text, /^<!-- systems: table -->[^]*?<!-- end -->$/gm, () => systems.index(all));
  const protocol = all.protocols.find(one => file === `docs/systems/${one.name}.md`);
  if (protocol) text += systems.generated(protocol, all);
  if (lessons.has(file)) text = live.withLabLink(text, path.basename(path.dirname(file)));
  text = text.replace('<!-- mutants: list -->', () => museum.list(all.mutants));
  return text;
}

const begun = Date.now();
rmSync(pages, {recursive: true, force: true});
const all = await facts();
for (const protocol of all.protocols) {
  if (!existsSync(path.join(root, `docs/systems/${protocol.name}.md`))) write(`systems/${protocol.name}.md`, systems.page(protocol, all));
}
const files = readdirSync(path.join(root, 'docs'), {recursive: true}).map(file => path.join('docs', file));
await Promise.all([...files.filter(file => file.endsWith('.md')), ...lessons].map(async file => write(place(file), await staged(file, all))));
cpSync(path.join(root, 'docs/pictures'), path.join(pages, 'pictures'), {recursive: true});
if ((await simulate('view', '--help')).exit === 0) await draw(path.join(pages, 'pictures')); // not if it was built without the viewer
for (const file of beside) write(place(file), relinked(file)); // grows while it is read

for (const {place: to, text} of sourcePages()) write(to, text);

const rooms = await Promise.all(all.mutants.map((mutant, i) => museum.page(mutant, exported, all.mutants[(i + 1) % all.mutants.length])));
rooms.forEach((room, i) => write(`museum/${all.mutants[i].name}.md`, room.text));
all.mutants.forEach((mutant, i) => {
  if (!rooms[i].planted) problems.push(`${mutant.name}: no line BUG(...) or UNLESS_BUG(...) plants ${mutant.planted}`);
  if (!rooms[i].told) problems.push(`${mutant.run} does not show the bug any more: simulate mutants ${mutant.scenario.file} --shrink --keep docs/museum/runs`);
});

if (live.built) cpSync(live.folder, path.join(pages, 'public/playground'), {recursive: true});
cpSync(path.join(root, 'site/vitepress'), path.join(pages, '.vitepress'), {recursive: true});
write('.vitepress/facts.json', JSON.stringify({
  commit: commit(),
  families: all.protocols.map(({name, family}) => ({name, family})),
  mutants: all.mutants.map(({name, protocol}) => ({name, protocol: protocol.name})),
  labs,
  playground: live.built,
}));
const count = readdirSync(pages, {recursive: true}).filter(file => file.endsWith('.md')).length;
console.log(`${count} pages, ${known.size} runs, ${all.mutants.length} mutants, in ${((Date.now() - begun) / 1000).toFixed(1)} s`);
for (const problem of problems) console.error(problem);
if (problems.length) process.exit(1);
