// Puts the playground together in build/playground/dist: its page, what playground/build.sh has compiled, fonts and stock files.
import {cpSync, existsSync, mkdirSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync} from 'node:fs';
import {createRequire} from 'node:module';
import path from 'node:path';
import {fileURLToPath} from 'node:url';

const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const wasm = path.join(root, 'build/playground/wasm');
const dist = path.join(root, 'build/playground/dist');
const packages = path.join(root, 'build/site/node_modules');
const FONTS = '/usr/share/fonts/truetype/dejavu';

/** @param {string} file */
const read = file => readFileSync(path.resolve(root, file), 'utf8');
/** @param {string} from @param {string} to */
const copy = (from, to) => cpSync(path.resolve(root, from), path.join(dist, to), {recursive: true});
/** @param {string} file */
const size = file => statSync(path.join(dist, file)).size;

/** Without them the viewer has Dear ImGui's own font. */
function copyFonts() {
  const there = ['DejaVuSans.ttf', 'DejaVuSans-Bold.ttf', 'DejaVuSansMono.ttf'].filter(name => existsSync(path.join(FONTS, name)));
  for (const name of there) copy(path.join(FONTS, name), `fonts/${name}`);
  return there.map(name => `fonts/${name}`);
}

/** Bundles the editor's libraries, and returns the names of the packages that went into it. */
function bundleLibraries() {
  const {metafile} = createRequire(`${packages}/`)('esbuild').buildSync({
    entryPoints: [path.join(root, 'site/playground/libraries.js')],
    outfile: path.join(dist, 'libraries.js'),
    nodePaths: [packages],
    bundle: true,
    minify: true,
    format: 'esm',
    metafile: true,
  });
  return [...new Set(Object.keys(metafile.inputs).flatMap(file => file.match(/node_modules\/((@[^/]+\/)?[^/]+)/)?.[1] ?? []))].sort();
}

/** @param {string} name of a package */
function licenceOf(name) {
  const file = readdirSync(path.join(packages, name)).find(entry => /^licen[cs]e/i.test(entry));
  return path.join(packages, name, file ?? 'package.json');
}

/** The playground contains these works of others, whose licences ask for their notices.
 * @param {string[]} bundled */
function writeNotices(bundled) {
  const notices = {
    'Dear ImGui': 'build/playground/sources/imgui/LICENSE.txt',
    'Zstandard': 'build/playground/sources/libzstd/LICENSE',
    'fmt': '/usr/share/doc/libfmt-dev/copyright',
    'nlohmann-json': '/usr/share/doc/nlohmann-json3-dev/copyright',
    'DejaVu fonts': '/usr/share/doc/fonts-dejavu-core/copyright',
    ...Object.fromEntries(bundled.map(name => [name, licenceOf(name)])),
  };
  const there = Object.entries(notices).filter(([, file]) => existsSync(path.resolve(root, file)));
  writeFileSync(path.join(dist, 'notices.txt'), there.map(([name, file]) => `==== ${name}\n\n${read(file)}\n`).join(''));
}

function modules() {
  const lines = [...read(path.join(wasm, 'uses.txt')).trim().split('\n'), 'tool_commands'].map(line => line.trim().split(' '));
  return Object.fromEntries(lines.map(([name, ...uses]) => [name, {bytes: size(`modules/${name}.wasm`), uses}]));
}

/** Protocols that need the operating system are listed without a module, so that a scenario with one is told why it cannot run. */
function index() {
  const absent = ['maelstrom', 'servers'].flatMap(name =>
    read(`tools/programs/${name}/index.tsv`).trim().split('\n').map(line => `${name}\tprograms\t${line}\n`));
  return read(path.join(wasm, 'faultline/lib/faultline/index.tsv')) + absent.join('');
}

function copyRuns() {
  const files = ['scenarios', 'docs/museum/runs', 'docs/start/runs']
      .flatMap(folder => readdirSync(path.join(root, folder), {recursive: true}).map(file => `${folder}/${file}`))
      .filter(file => /[.]jsonl?$/.test(file)).sort();
  for (const file of files) copy(file, `files/${file}`);
  return files;
}

/** Those that need no compiler. */
function copyLabs() {
  const names = readdirSync(path.join(root, 'labs')).filter(name => existsSync(path.join(root, 'labs', name, 'lab.json')));
  const labs = names.map(name => ({...JSON.parse(read(`labs/${name}/lab.json`)), name})).filter(lab => lab.kind !== 'build');
  return labs.sort((a, b) => a.number - b.number).map(({name, number, title}) => {
    const files = readdirSync(path.join(root, 'labs', name), {recursive: true, encoding: 'utf8'}).filter(file => /[.](json|md)$/.test(file));
    for (const file of files) copy(`labs/${name}/${file}`, `files/labs/${name}/${file}`);
    return {name, number, title, files};
  });
}

rmSync(dist, {recursive: true, force: true});
mkdirSync(dist, {recursive: true});
copy('site/playground', '.');
copy(path.join(wasm, 'out'), '.');
writeNotices(bundleLibraries());
/** @type {import('./playground/stock.js').Catalog} */
const catalog = {
  shared: Object.fromEntries(['faultline.wasm', ...copyFonts()].map(file => [file, size(file)])),
  modules: modules(),
  index: index(),
  files: copyRuns(),
  labs: copyLabs(),
};
writeFileSync(path.join(dist, 'catalog.json'), JSON.stringify(catalog));
console.log(`${Object.keys(catalog.modules).length} modules, ${catalog.files.length} files, ${catalog.labs.length} labs`);
