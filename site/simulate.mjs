// The program, asked by the site's builder. Answers are kept in build/site/answers until the program or a file it reads changes.
import {execFile} from 'node:child_process';
import {createHash} from 'node:crypto';
import {existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync} from 'node:fs';
import os from 'node:os';
import path from 'node:path';
import {fileURLToPath} from 'node:url';

export const root = path.resolve(path.dirname(fileURLToPath(import.meta.url)), '..');
const program = process.env.SIMULATE || path.join(root, 'build/release/bin/simulate');
const answers = path.join(root, 'build/site/answers');
const modules = path.join(path.dirname(program), '../lib/faultline');
const files = readdirSync(modules, {withFileTypes: true}).filter(entry => !entry.isDirectory()).map(entry => entry.name);
const version = [program, ...files.sort().map(file => path.join(modules, file))]
    .reduce((hash, file) => hash.update(readFileSync(file)), createHash('sha256')).digest('hex');
mkdirSync(answers, {recursive: true});

let running = 0;
const waiting = [];
async function turn(work) {
  if (running >= os.availableParallelism()) await new Promise(resolve => waiting.push(resolve));
  ++running;
  try {
    return await work();
  } finally {
    --running;
    waiting.shift()?.();
  }
}

/// Runs `simulate ARGUMENTS...` in the project's folder. Returns {out, err, exit}.
export function simulate(...args) {
  const hash = createHash('sha256').update(version);
  for (const arg of args) {
    const file = path.join(root, arg);
    hash.update(arg + '\0');
    if (arg !== '' && existsSync(file) && /\.(json|jsonl|edn)$/.test(arg)) hash.update(readFileSync(file));
  }
  const kept = path.join(answers, hash.digest('hex') + '.json');
  if (existsSync(kept)) return Promise.resolve(JSON.parse(readFileSync(kept, 'utf8')));
  return ask(args).then(answer => {
    writeFileSync(kept, JSON.stringify(answer));
    return answer;
  });
}

function ask(args) {
  return turn(() => new Promise((resolve, reject) => {
    execFile(program, args, {cwd: root, maxBuffer: 1 << 28}, (error, out, err) => {
      if (error && typeof error.code !== 'number') return reject(error);
      resolve({out, err, exit: error ? error.code : 0});
    });
  }));
}

function checked(answer, codes, args) {
  if (codes.includes(answer.exit)) return answer;
  throw new Error(`simulate ${args.join(' ')}: exit ${answer.exit}, expected ${codes.join(' or ')}\n${answer.err}`);
}

/// The same. Any other exit code than these ends the build.
export const expectExit = async (codes, ...args) => checked(await simulate(...args), codes, args);

/// Runs it every time, because it writes a file. Any exit code but 0 ends the build.
export const runAlways = async (...args) => checked(await ask(args), [0], args);

/// The same for a command that may find a violation.
export const searchAlways = async (...args) => checked(await ask(args), [0, 1], args);
