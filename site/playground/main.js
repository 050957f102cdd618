// The playground's page: connects its controls, its address and dropped files to the bench.
import {Bench} from './bench.js';
import {$, showOutput} from './elements.js';
import {Lab} from './lab.js';
import {linkOf} from './link.js';
import {catalog, stockFile} from './stock.js';

// A file is held in memory three times. Scenarios and bundles have the lower limit of the command.
const MAX_FILE_BYTES = 256 << 20;

export const bench = new Bench();

/** A listener that shows its errors.
 * @template T @param {(argument: T) => unknown} work @returns {(argument?: T) => Promise<void>} */
const shown = work => async argument => {
  try {
    await work(argument);
  } catch (error) {
    showOutput(error.message);
  }
};

/** @param {string} path of a stock scenario */
const isToPlay = path => path.endsWith('/play.json');

function leaveLab() {
  $('lab').value = '';
  $('lab-panel').hidden = true;
  showOutput('');
}

async function followLink() {
  if (!bench.closeViewer()) return undefined;
  leaveLab();
  const link = await linkOf(location.hash || '#scenario=raft/partition&seed=7');
  if (link.lab) {
    $('lab').value = link.lab;
    return new Lab(link.lab, bench).start();
  }
  if (link.json === undefined) {
    const {path, text} = await stockFile(link.scenario ?? '');
    bench.load({path, content: text, stock: true}, link.seed, link.sets);
    if (isToPlay(path) && !$('side').hidden) $('fold').click(); // the cluster's picture needs the editor's room
  } else {
    bench.load({path: 'scenario.json', content: link.json}, link.seed, link.sets);
  }
  return bench.view(link.forks, link.view);
}

/** @param {Record<string, string>} fields */
function go(fields) {
  history.pushState(null, '', `#${new URLSearchParams(fields).toString().replaceAll('%2F', '/')}`);
  return followLink();
}

/** @param {File | undefined} file */
async function openFile(file) {
  if (!file) return;
  if (file.size > MAX_FILE_BYTES) throw new Error(`${file.name} has more than 256 MiB. Use \`simulate\` for it.`);
  leaveLab();
  await bench.open(file.name, new Uint8Array(await file.arrayBuffer()));
}

async function copyLink() {
  const address = await bench.link();
  history.replaceState(null, '', address);
  // Only a page that came by HTTPS or from this machine has a clipboard.
  const copied = await navigator.clipboard?.writeText(address).then(() => true, () => false);
  $('status').textContent = copied ? 'The link is copied.' : 'The link is in the address bar.';
}

function run() {
  showOutput('');
  return bench.view();
}

async function listStock() {
  const {files, labs} = await catalog();
  /** @type {Map<string, HTMLOptGroupElement>} */
  const groups = new Map();
  const scenarios = files.filter(file => file.startsWith('scenarios/'));
  for (const path of [...scenarios.filter(isToPlay), ...scenarios.filter(file => !isToPlay(file))]) {
    const name = path.slice('scenarios/'.length, -'.json'.length);
    const label = isToPlay(path) ? 'to play with' : name.split('/')[0];
    if (!groups.has(label)) groups.set(label, Object.assign(document.createElement('optgroup'), {label}));
    groups.get(label).append(new Option(name, path));
  }
  const mutants = groups.get('mutants'); // most are, and they would bury the rest
  $('scenario').append(...[...groups.values()].filter(group => group !== mutants), mutants);
  $('lab').append(...labs.map(lab => new Option(`Lab ${lab.number}: ${lab.title}`, lab.name)));
}

$('scenario').onchange = shown(() => go({scenario: $('scenario').selectedOptions[0].text}));
$('lab').onchange = shown(() => ($('lab').value ? go({lab: $('lab').value}) : leaveLab()));
$('sets').onkeydown = shown((/** @type {KeyboardEvent} */ key) => key.key === 'Enter' && (key.ctrlKey || key.metaKey) && run());
$('seed').onkeydown = shown((/** @type {KeyboardEvent} */ key) => key.key === 'Enter' && run());
$('run').onclick = shown(run);
$('report').onclick = shown(() => bench.report());
$('sweep').onclick = shown(() => bench.sweep());
$('shrink').onclick = shown(() => bench.shrink());
$('stop').onclick = () => bench.stop();
$('link').onclick = shown(copyLink);
$('close').onclick = () => showOutput('');
$('choose').onclick = () => $('file').click();
$('file').onchange = shown(() => {
  const [file] = $('file').files;
  $('file').value = ''; // so that the same file can be chosen again
  return openFile(file);
});
$('fold').onclick = () => {
  $('side').hidden = !$('side').hidden;
  $('fold').setAttribute('aria-expanded', String(!$('side').hidden));
};
bench.onRun = shown(run);
bench.onSelect = event => ($('event').value = event || '');
addEventListener('dragover', event => event.preventDefault());
addEventListener('drop', shown((/** @type {DragEvent} */ event) => {
  if (event.dataTransfer.files.length > 0) event.preventDefault();
  return openFile(event.dataTransfer.files[0]);
}));
addEventListener('hashchange', shown(followLink));
addEventListener('beforeunload', event => {
  if (bench.state?.unsaved) event.preventDefault();
});
shown(async () => {
  await listStock();
  await followLink();
})();
