// The playground in headless Chromium, beside the command: node tests/playground/playground.mjs [WORD...]
// It needs `./faultline playground --build`. With words, only the tests with one of them in their names run.
import assert from 'node:assert/strict';
import {mkdtempSync, readFileSync, rmSync, writeFileSync} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {deflateSync} from 'node:zlib';

import {clickInViewer, dist, launch, root, simulate, stateOf} from './browser.mjs';

const scratch = mkdtempSync(path.join(os.tmpdir(), 'playground-'));
const browser = await launch();
const read = file => readFileSync(path.resolve(root, file), 'utf8');
const catalog = JSON.parse(read(path.join(dist, 'catalog.json')));
const digestOf = (...args) => JSON.parse(simulate(...args, '--json')).digest;
const jsonLink = text => `#json=${deflateSync(text).toString('base64url')}`;
const MUTANT = 'mutants/raft-votes-not-voters';

let passed = 0;
let failed = 0;
async function test(name, fragment, body) {
  const words = process.argv.slice(2);
  if (words.length > 0 && !words.some(word => name.includes(word))) return;
  const page = await browser.open(fragment);
  const errors = [];
  page.on('pageerror', error => errors.push(error.message));
  page.on('console', message => message.text().includes('Content Security Policy') && errors.push(message.text()));
  try {
    await body(page);
    assert.deepEqual(errors, []);
    console.log(`ok      ${name}`);
    ++passed;
  } catch (error) {
    console.log(`FAILED  ${name}: ${error.stack}`);
    ++failed;
  }
  await page.close();
}

/** Waits for an output, and holds it against the pattern. */
async function expectOutput(page, pattern) {
  await page.waitForSelector('#output');
  assert.match((await page.textContent('#output')).replace(/\s+/g, ' '), pattern);
}

// CodeMirror has only the visible lines in the page.
const editorText = page => page.evaluate('import("./main.js").then(({bench}) => bench.editor.text)');

async function typeOver(page, text) {
  await page.press('.cm-content', 'ControlOrMeta+a');
  await page.keyboard.insertText(text);
}

/** To look at what a test saw: FAULTLINE_WINDOW_SHOTS names a folder. */
async function shoot(page, name) {
  if (process.env.FAULTLINE_WINDOW_SHOTS) await page.screenshot({path: path.join(process.env.FAULTLINE_WINDOW_SHOTS, `${name}.png`)});
}

async function drop(page, name, content) {
  const dataTransfer = await page.evaluateHandle(([file, bytes]) => {
    const transfer = new globalThis.DataTransfer();
    transfer.items.add(new File([new Uint8Array(bytes)], file));
    return transfer;
  }, [name, [...Buffer.from(content)]]);
  await page.dispatchEvent('body', 'drop', {dataTransfer});
}

async function copiedLink(page) {
  await page.click('#link');
  await page.waitForSelector('#status:has-text("The link is")');
  return new URL(page.url()).hash;
}

/** For each module of a system, the first stock scenario that begins with one of its protocols, or else has one. */
function scenarioOfEachSystem() {
  const scenarios = catalog.files.filter(file => file.startsWith('scenarios/')).map(file => ({file, ...JSON.parse(read(file))}));
  const plain = scenarios.filter(({file}) => !/^scenarios\/(mutants|explore|incidents)\//.test(file));
  const rows = catalog.index.trim().split('\n').map(line => line.split('\t')).filter(([module, family]) => family && catalog.modules[module]);
  return [...new Set(rows.map(([module]) => module))].map(module => {
    const own = system => rows.some(row => row[0] === module && row[2] === system.protocol);
    const found = plain.find(it => own(it.systems[0])) ?? scenarios.find(it => it.systems.some(own));
    return [module, found?.file];
  });
}

await test('a click selects an event; a fork and its link have the digest of its bundle', '#scenario=raft/partition&seed=7&at=11.1s&zoom=300ms', async page => {
  const first = await stateOf(page);
  assert.equal(first.branches[0].digest, digestOf('run', 'raft/partition', '--seed', '7'));
  assert.deepEqual(browser.requests.filter(line => /modules\/(?!part_)/.test(line)), ['GET /modules/raft.wasm']);
  // Down the plot, left of the selected event. A click on nothing selects nothing.
  let clicked = first;
  for (let y = 0.1; y < 0.6 && [0, first.event].includes(clicked.event); y += 0.02) {
    await clickInViewer(page, 'plot/0', 0.4, y);
    await page.waitForTimeout(1000);
    clicked = await stateOf(page);
  }
  assert.ok(clicked.event > 0 && clicked.event < first.event, `event ${clicked.event}`);

  await clickInViewer(page, 'fork/crash');
  const {branches} = await stateOf(page, state => state.branches.length === 2);
  assert.notEqual(branches[1].digest, branches[0].digest);
  assert.equal(JSON.parse(branches[1].decisions).interventions[0].after, clicked.event);
  const [download] = await Promise.all([page.waitForEvent('download'), page.keyboard.press('s')]);
  const bundle = path.join(scratch, 'fork.json');
  await download.saveAs(bundle);
  assert.equal(digestOf('replay', bundle), branches[1].digest);

  const other = await browser.open(await copiedLink(page));
  assert.deepEqual((await stateOf(other)).branches, branches);
  await other.close();
});

await test('an edited scenario with a large seed and a change survives a link', '', async page => {
  const seed = '9223372036854775807';
  const file = path.join(scratch, 'edited.json');
  const before = await stateOf(page);
  const edited = JSON.parse(await editorText(page));
  edited.systems[0].nodes = 7;
  writeFileSync(file, JSON.stringify(edited));
  await typeOver(page, read(file));
  await page.fill('#seed', seed);
  await page.fill('#sets', 'network.loss=3%');
  await page.click('#run');
  const {digest} = (await stateOf(page, state => state.branches[0].digest !== before.branches[0].digest)).branches[0];
  assert.equal(digest, digestOf('run', file, '--seed', seed, '--set', 'network.loss=3%'));
  const other = await browser.open(await copiedLink(page));
  assert.equal((await stateOf(other)).branches[0].digest, digest);
  await other.close();
});

const THREE = '{\n  "name": "three",\n  "systems": [{"protocol": "raft", "nodes": 3}],\n  "duration": "1s"\n}';

await test('what is done by hand goes into the editor and a link, and gives the same run', `${jsonLink(THREE)}&seed=5&panel=hand`, async page => {
  await stateOf(page);
  const after = actions => stateOf(page, state => state.branches[1]?.actions === actions);
  const actions = [['cluster/n2', 'hand/menu/fire/ElectionTimeout'], ['hand/send'], ['hand/deliver/0'], ['hand/crash/n1'], ['hand/restart/n1'],
                   ['hand/group/n3', 'hand/split'], ['hand/heal']];
  for (const [i, clicks] of actions.entries()) {
    for (const name of clicks) await clickInViewer(page, name);
    await after(i + 1);
  }
  await page.keyboard.press('u');
  const {digest} = (await after(actions.length - 1)).branches[1];
  await clickInViewer(page, 'hand/save');
  await expectOutput(page, /simulate view three-by-hand.json --seed 5/);
  await shoot(page, 'by-hand');
  const file = path.join(scratch, 'by-hand.json');
  writeFileSync(file, await editorText(page));
  assert.equal(digestOf('run', file, '--seed', '5'), digest);
  const other = await browser.open(await copiedLink(page));
  assert.equal((await stateOf(other)).branches[0].digest, digest);
  await other.close();
  await page.press('.cm-content', 'ControlOrMeta+Enter');
  assert.equal((await stateOf(page, state => state.branches.length === 1)).branches[0].digest, digest);
  await page.press('.cm-content', 'ControlOrMeta+z');
  assert.equal(await editorText(page), THREE);
});

await test('captions are stepped through by one key, and a link has the one that is shown', '#scenario=raft/figure-8', async page => {
  await page.setViewportSize({width: 1280, height: 720});
  await stateOf(page);
  await clickInViewer(page, 'captions');
  for (const key of ['y', 'PageDown', 'PageDown', 'PageUp']) await page.keyboard.press(key, {delay: 200});
  await stateOf(page, state => state.caption === 3);
  await shoot(page, 'caption');
  const other = await browser.open(await copiedLink(page));
  assert.equal((await stateOf(other)).caption, 3);
  await other.close();
});

await test('a split vote by keys is not lost without a question', '#scenario=raft/play', async page => {
  await page.setViewportSize({width: 1280, height: 720});
  await stateOf(page);
  for (const key of ['ArrowUp', 'c', 'ArrowDown', 'f', 'ArrowDown', 'f', 'ArrowDown', 'm', 'Enter']) await page.press('canvas', key, {delay: 200});
  await stateOf(page, state => state.branches[1]?.actions === 4);
  for (let i = 0; i < 5; ++i) await page.press('canvas', 'ArrowRight', {delay: 200});
  await shoot(page, 'play');
  const questions = [];
  page.on('dialog', dialog => (questions.push(dialog.message()) === 1 ? dialog.dismiss() : dialog.accept()));
  await page.click('#run');
  assert.match(questions[0], /not saved/);
  assert.equal((await stateOf(page)).branches[1].actions, 4);
  await page.click('#run');
  await stateOf(page, state => state.branches.length === 1);
});

await test('the editor completes fields, protocols and their settings', jsonLink(THREE), async page => {
  await stateOf(page);
  const cases = [['{"$schema": "scenario.schema.json", ', '}', '"dur', 'duration', /, "duration".*}$/],
                 ['{"systems": [{"protocol": ', '}]}', '"raf', 'raft', /"protocol": "raft"}]}$/],
                 ['{"systems": [{"protocol": "raft", "config": {', '}}]}', 'heartb', 'heartbeat_interval', /{"heartbeat_interval": ""}}]}$/]];
  for (const [before, behind, typed, label, result] of cases) {
    await typeOver(page, before + behind);
    for (let i = 0; i < behind.length; ++i) await page.keyboard.press('ArrowLeft');
    await page.keyboard.type(typed);
    const option = page.locator('.cm-tooltip-autocomplete:not(.cm-tooltip-autocomplete-disabled)').getByText(label, {exact: true});
    await option.waitFor();
    await shoot(page, 'completion');
    await option.click();
    assert.match(await editorText(page), result);
  }
});

await test('the editor marks mistakes at their lines', jsonLink(THREE.replace('"nodes": 3', '"nodes": 3,\n    "confg": {}')), async page => {
  const mistake = pattern => page.locator('.cm-panel-lint .cm-diagnostic', {hasText: pattern}).waitFor();
  await mistake(/line 4: unknown field "confg".*config/);
  assert.equal((await page.locator('.cm-lintRange-error').allTextContents()).join(''), '"confg": {}');
  await shoot(page, 'mistake');
  await typeOver(page, THREE.replace('"three"', 'three'));
  await mistake(/line 2: .*double quotes/);
  await typeOver(page, `# a {comment\n${THREE.replace('"1s"', '"1s",\n"faults": [\n{"at": "0s", "crash": "<b>n9"},\n]')}`);
  await mistake(/line 7: unknown node "<b>n9"/);
  await typeOver(page, THREE);
  await page.waitForSelector('.cm-panel-lint', {state: 'detached'});
});

await test('a link keeps the chosen curves', '#scenario=raft/partition&curves=term,latency', async page => {
  assert.deepEqual((await stateOf(page)).curves, ['store: term', 'latency']);
  assert.equal(new URLSearchParams(await copiedLink(page)).get('curves'), 'store: term,latency');
});

await test('a sweep finds a failure, which is explained and shrunk', `#scenario=${MUTANT}`, async page => {
  await stateOf(page);
  await page.fill('#seeds', '1..40');
  await page.click('#sweep');
  await page.click('#files button');
  const found = (await stateOf(page, state => state.branches[0].decisive > 0)).branches[0];
  const seed = (await page.textContent('#name')).match(/-(\d+)[.]json$/)[1];
  assert.equal(found.digest, digestOf('run', MUTANT, '--seed', seed));
  await page.click('#shrink');
  const small = (await stateOf(page, state => state.branches[0].events < found.events)).branches[0];
  assert.equal(small.violated, found.violated);
  const bundle = path.join(scratch, 'small.json');
  writeFileSync(bundle, await editorText(page));
  assert.equal(digestOf('replay', bundle), small.digest);
});

await test('a long sweep shows its progress, leaves the viewer usable, and can be stopped', '#scenario=raft/partition&at=100', async page => {
  await stateOf(page);
  await page.fill('#seeds', '1..100000000');
  await page.click('#sweep');
  await page.waitForSelector('#status:has-text("a second")');
  await page.press('canvas', 'ArrowRight');
  await stateOf(page, state => state.event > 100);
  await page.click('#stop');
  await expectOutput(page, /Stopped/);
});

await test('dropped bundles and histories are read in the browser', '', async page => {
  await stateOf(page);
  const seen = browser.requests.length;
  const bundle = 'docs/museum/runs/raft-votes-not-voters.json';
  await drop(page, 'bug.json', read(bundle));
  assert.equal((await stateOf(page, state => state.branches[0].violated)).branches[0].digest, digestOf('replay', bundle));
  const operations = [[':invoke', ':write', 1], [':ok', ':write', 1], [':invoke', ':read', 'nil'], [':ok', ':read', 2]];
  await drop(page, 'stale.edn', operations.map(([type, f, value], i) => `{:process 0 :type ${type} :f ${f} :value ${value} :time ${i}.5}\n`).join(''));
  await page.waitForSelector('#screen img');
  await expectOutput(page, /not linearizable|invalid/i);
  const own = line => /^GET \/([a-z]+[.]js|modules\/\w+[.]wasm)$/.test(line);
  assert.deepEqual(browser.requests.slice(seen).filter(line => !own(line)), []);
});

const markup = '<img id=planted src=x>';
const refusals = [
  ['markup stays text', jsonLink(JSON.stringify({name: markup, systems: [{protocol: markup}]})), /<img id=planted src=x>/],
  ['only stock files are fetched', '#scenario=../catalog.json', /no stock scenario/],
  ['a link that unpacks to more than 64 MiB', jsonLink(' '.repeat((64 << 20) + 1)), /more than 64 MiB/],
  ['a link that is cut short', jsonLink(read('scenarios/raft/partition.json')).slice(0, -20), /damaged/],
  ['deep nesting', jsonLink(`{"systems":${'['.repeat(100_000)}`), /200/],
  ['too many nodes', '#scenario=raft/partition&set=systems.0.nodes=4294967299', /systems\/0\/nodes/],
  ['too large a seed', '#scenario=raft/partition&seed=9223372036854775808', /2\^63 - 1/],
  ['a fork of a node that does not exist', '#scenario=raft/partition&fork={"messages":{"n99":[1]}}', /fork: .*n99/],
  ['real servers', jsonLink('{"name":"x","duration":"1s","systems":[{"protocol":"servers","nodes":1}]}'), /real programs, which a browser cannot/],
  ['a lab that needs a compiler', '#lab=agree', /need `simulate lab`/],
];
for (const [name, fragment, pattern] of refusals) {
  await test(`refused: ${name}`, fragment, async page => {
    await expectOutput(page, pattern);
    assert.equal(await page.locator('#planted, canvas').count(), 0);
  });
}

await test('lab: a hunt refuses a wrong rule, takes the right one, and remembers it', '#lab=two-leaders', async page => {
  const [, event, rule] = JSON.parse(read('tests/labs/two-leaders/progress.json')).found[0].split(' ');
  await stateOf(page, state => state.branches[0].decisive > 0);
  for (const [index, pattern] of [[Number(rule) - 1, /not yet/], [Number(rule), /solved/]]) {
    await page.fill('#event', event);
    await page.selectOption('#rule', {index});
    await page.click('#submit');
    await expectOutput(page, pattern);
  }
  await page.reload();
  await stateOf(page);
  assert.match(await page.textContent('#stage option'), /solved/);
});

await test('lab: an experiment fails as given, has hints, and passes with the solution', '#lab=what-can-go-wrong', async page => {
  await stateOf(page);
  await shoot(page, 'lab');
  await page.click('#submit');
  await expectOutput(page, /not yet/);
  await page.click('#hint');
  await expectOutput(page, /more: simulate lab hint/);
  await typeOver(page, read('tests/labs/what-can-go-wrong/1-loss.json'));
  await page.click('#submit');
  await expectOutput(page, /solved: 1 run/);
});

for (const [system, file] of scenarioOfEachSystem()) {
  await test(`digest of ${system}`, `#scenario=${file}&seed=7`, async page => {
    const {digest, verdict} = JSON.parse(simulate('run', file, '--seed', '7', '--json'));
    const [branch] = (await stateOf(page)).branches;
    assert.deepEqual([file, branch.digest, branch.verdict], [file, digest, verdict]);
  });
}

await browser.close();
rmSync(scratch, {recursive: true});
console.log(`${passed} passed, ${failed} failed`);
process.exitCode = failed > 0 || passed === 0 ? 1 : 0;
