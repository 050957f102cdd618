// The solutions of the labs, with the seeds of many keys. A teacher's key adds new seeds to each scenario of a lab, and no key may take
// points from a right solution. So this program tests the solutions in tests/labs with 1,000 keys, and keeps the result in a table.
//
//   node tests/labs/keys.mjs [--minutes N] [--measure] [--again] [LAB...]
//
// It continues where the table ends: first the scenarios that need the least time. --minutes: stop after this time; default 10.
// --measure: only find out how long a seed takes. --again: forget what the table says about these labs, for example because a solution
// has changed. Exit 1: a seed fails a solution. The table is in tests/labs/README.md, or in the file $FAULTLINE_KEYS.
// $FAULTLINE_SOLUTIONS is another folder of solutions. Several processes can test different labs at the same time.
import { execFileSync, spawn } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';

const KEYS = 1000;
const SOON = 50_000; // seeds that each scenario gets before another one gets more
const FIRST_SEED = 20_000_001; // far from the seeds of the tests and of the soak
const TURN = 60; // seconds until the table is written again
const HEAD = '| lab | stage | scenario | ms for a seed | seeds | keys | failed |';
const LINE = '| ---: | --- | --- | ---: | ---: | ---: | ---: |';

const root = resolve(dirname(fileURLToPath(import.meta.url)), '../..');
const simulate = process.env.SIMULATE ?? join(root, 'build/release/bin/simulate');
const page = process.env.FAULTLINE_KEYS ?? join(root, 'tests/labs/README.md');
const solved = process.env.FAULTLINE_SOLUTIONS ?? join(root, 'tests/labs');
const workshop = process.env.FAULTLINE_SOLUTIONS ? join(solved, 'build') : join(root, 'build/keys');
const grouped = (number) => String(number).replace(/\B(?=(\d{3})+$)/g, ',');

/**
 * The scenarios that must hold with each seed: one row for each. If several stages have the same one, it must reach the goals of all. A
 * trial with `fails` needs only one seed, and has fixed ones. A stage without points has none to lose.
 */
function rowsOf(name) {
  const lab = JSON.parse(readFileSync(join(root, 'labs', name, 'lab.json'), 'utf8'));
  const rows = [];
  lab.stages.forEach((stage, i) => {
    for (const trial of stage.trials ?? []) {
      if (trial.fails || stage.points === 0) continue;
      let row = rows.find((it) => it.file === trial.scenario);
      if (!row) {
        row = { name, number: lab.number, kind: lab.kind, stages: [], file: trial.scenario, goals: [], perKey: 0, ms: 0, seeds: 0, failed: 0 };
        rows.push(row);
      }
      row.stages.push(i + 1);
      row.goals.push(...(stage.goals ?? []));
      row.perKey = Math.max(row.perKey, trial.seeds ?? 50);
    }
  });
  return rows;
}

const id = (row) => `${row.name} ${row.file}`;

/** Takes over what an earlier run has written. */
function recall(rows) {
  const known = new Map(rows.map((row) => [id(row), row]));
  for (const line of readFileSync(page, 'utf8').split('\n')) {
    const cells = line.split('|').map((cell) => cell.trim());
    const lab = /\/labs\/([a-z-]+)\/lesson\.md/.exec(cells[2] ?? '')?.[1];
    const row = known.get(`${lab} ${(cells[3] ?? '').replaceAll('`', '')}.json`);
    if (!row) continue;
    row.ms = Number(cells[4]);
    row.seeds = Number(cells[5].replaceAll(',', ''));
    row.failed = Number(cells[7]);
  }
}

/** Writes all rows. Those that are not in `mine` may have changed, because another process tests these labs. */
function remember(rows, mine) {
  recall(rows.filter((row) => !mine.includes(row)));
  const lines = rows.map((row) => `| ${row.number} | [${row.name}](../../labs/${row.name}/lesson.md) ${row.stages.join(', ')} | \`${row.file.replace('.json', '')}\` | ` +
    `${row.ms.toFixed(row.ms < 1 ? 2 : row.ms < 10 ? 1 : 0)} | ${grouped(row.seeds)} | ${grouped(Math.floor(row.seeds / row.perKey))} | ${row.failed} |`);
  const text = readFileSync(page, 'utf8');
  const table = ['<!-- keys: begin -->', '', HEAD, LINE, ...lines, '', '<!-- keys: end -->'].join('\n');
  const fresh = `${page}.${process.pid}`; // another process never reads half a page
  writeFileSync(fresh, text.replace(/<!-- keys: begin -->[^]*<!-- keys: end -->/, () => table));
  renameSync(fresh, page);
}

/** A folder with the solution of a lab, and its program. The folder stays, so that the next run need not compile again. */
const solutions = new Map();
function solutionOf(row) {
  if (solutions.has(row.name)) return solutions.get(row.name);
  const folder = join(workshop, row.name);
  const given = `${folder}.given`;
  rmSync(given, { recursive: true, force: true });
  execFileSync(simulate, ['lab', '--labs', join(root, 'labs'), 'start', row.name, given]);
  const own = join(solved, row.name);
  for (const file of readdirSync(own)) if (statSync(join(own, file)).isFile()) cpSync(join(own, file), join(given, file));
  mkdirSync(folder, { recursive: true });
  for (const file of readdirSync(given)) { // an equal file keeps its time, so that it is not compiled again
    const text = readFileSync(join(given, file));
    if (!existsSync(join(folder, file)) || !text.equals(readFileSync(join(folder, file)))) writeFileSync(join(folder, file), text);
  }
  rmSync(given, { recursive: true });
  if (row.kind === 'build' && !existsSync(join(folder, 'lab.cpp'))) {
    execFileSync(simulate, ['lab', 'check', '1', '--labs', join(root, 'labs')], { cwd: folder }); // builds a program in the lab's language
  } else if (row.kind === 'build') {
    const build = join(folder, 'build');
    const engine = resolve(dirname(simulate), '../engine');
    if (!existsSync(join(build, 'build.ninja')))
      execFileSync('cmake', ['-S', folder, '-B', build, '-GNinja', '-DCMAKE_BUILD_TYPE=Release', `-DCMAKE_PREFIX_PATH=${engine}`]);
    execFileSync('cmake', ['--build', build]); // does nothing if nothing has changed
  }
  solutions.set(row.name, { folder, program: row.kind === 'build' ? join(folder, 'build/lab') : simulate });
  return solutions.get(row.name);
}

/** The processor time of the children, from the last line of the shell's `times`. */
const secondsIn = (times) => [...times.split('\n').pop().matchAll(/(\d+)m([\d.]+)s/g)].reduce((sum, it) => sum + 60 * it[1] + Number(it[2]), 0);

/** Runs seeds as `lab grade` does, for TURN seconds at most. Returns how many it has run, the processor time, and the first failure. */
function judge(row, first, count) {
  const { folder, program } = solutionOf(row);
  const document = JSON.parse(readFileSync(join(folder, row.file), 'utf8'));
  delete document.requires; // the fixed seeds reach these claims
  const seeds = Array.from({ length: count }, (_, i) => first + i);
  const token = 'verdict:';
  const question = { token, cases: [{ file: row.file, document, seeds, fails: false, about: '' }], goals: row.goals, story: false, keep: '' };
  return new Promise((done, failed) => {
    // The judge prints a verdict before each run and one at the end. The last one counts.
    const command = `{ timeout ${TURN} "$0" lab judge; echo "exit $?" >&2; } | tail -n 1; times >&2`;
    const child = spawn('sh', ['-c', command, program], { cwd: folder });
    let answer = '';
    let errors = '';
    child.stdout.on('data', (text) => (answer += text));
    child.stderr.on('data', (text) => (errors += text));
    child.on('error', failed);
    child.on('close', () => {
      if (!answer.startsWith(token)) return failed(new Error(`${program} lab judge: ${errors}`));
      const { runs, solved: holds, failure } = JSON.parse(answer.slice(token.length));
      const seconds = secondsIn(errors.trim());
      if (errors.includes('exit 124')) return done({ runs: runs - 1, seconds }); // it was stopped in the middle of a run
      if (!errors.includes('exit 0')) failure.happened = `the program ended: ${errors}`;
      return done({ runs, seconds, failure: holds ? undefined : failure });
    });
    child.stdin.end(JSON.stringify(question));
  });
}

async function turn(row, count) {
  const result = await judge(row, FIRST_SEED + row.seeds, count);
  row.seeds += result.runs;
  if (result.runs > 0) row.ms = (1000 * result.seconds) / result.runs;
  if (!result.failure) return;
  row.failed += 1;
  console.log(`${row.name}, ${row.file}, seed ${result.failure.seed}: ${result.failure.promise}; but ${result.failure.happened}`);
}

async function main() {
  const labs = [];
  const options = { '--minutes': 10 };
  for (let i = 2; i < process.argv.length; ++i) {
    const word = process.argv[i];
    if (word === '--minutes') options[word] = Number(process.argv[++i]);
    else if (word.startsWith('--')) options[word] = true;
    else labs.push(word);
  }
  const all = readdirSync(join(root, 'labs')).filter((name) => existsSync(join(root, 'labs', name, 'lab.json')))
    .filter((name) => !name.startsWith('project-')).flatMap(rowsOf) // a seed of the project takes a second: project/fresh-seeds.sh
    .sort((a, b) => a.number - b.number);
  recall(all);
  const rows = all.filter((row) => labs.length === 0 || labs.includes(row.name));
  if (options['--again']) for (const row of rows) row.seeds = row.ms = row.failed = 0;
  const before = rows.reduce((sum, row) => sum + row.failed, 0);

  // Twenty seeds are enough to measure a slow scenario. For a fast one, they take less time than the start of the program.
  for (const row of rows) {
    if (row.seeds < 20) await turn(row, 20);
    if (row.failed === 0 && row.seeds < 1000 && row.ms < 3) await turn(row, 1000);
    remember(all, rows);
  }
  let soon = true;
  const until = Date.now() + 60_000 * options['--minutes'];
  while (!options['--measure'] && Date.now() < until) {
    const left = (row) => (soon ? Math.min(SOON, KEYS * row.perKey) : KEYS * row.perKey) - row.seeds;
    const next = rows.filter((row) => left(row) > 0).sort((a, b) => left(a) * a.ms - left(b) * b.ms)[0];
    if (!next && soon) {
      soon = false;
      continue;
    }
    if (!next) break;
    await turn(next, Math.min(left(next), 100_000));
    remember(all, rows);
  }
  return rows.reduce((sum, row) => sum + row.failed, 0) > before ? 1 : 0;
}

process.exitCode = await main();
