// Measures the playground: the bytes before the first picture of Raft, and the time of runs beside the command's.
import {readFileSync} from 'node:fs';
import path from 'node:path';
import {gzipSync} from 'node:zlib';

import {dist, launch, simulate, stateOf} from './browser.mjs';

const SEEDS = '1..200';

/** Seconds of the processor that have been used by the threads of these processes. @param {number[]} ids */
const processorSeconds = ids => ids.map(id => readFileSync(`/proc/${id}/stat`, 'utf8').split(') ')[1].split(' '))
    .reduce((sum, fields) => sum + Number(fields[11]) + Number(fields[12]), 0) / 100;
const childrenSeconds = () => readFileSync('/proc/self/stat', 'utf8').split(') ')[1].split(' ').slice(13, 15)
    .reduce((sum, ticks) => sum + Number(ticks), 0) / 100;

const browser = await launch();
const page = await browser.open('#scenario=raft/partition&seed=7');
await stateOf(page);
const files = browser.requests.map(line => readFileSync(path.join(dist, line.split(' ')[1])));
const megabytes = size => (files.reduce((sum, file) => sum + size(file), 0) / 1e6).toFixed(2);
console.log(`first picture: ${files.length} files, ${megabytes(file => file.length)} MB, with gzip ${megabytes(file => gzipSync(file).length)} MB`);

const session = await page.context().browser().newBrowserCDPSession();
const tabs = (await session.send('SystemInfo.getProcessInfo')).processInfo.filter(it => it.type === 'renderer').map(it => it.id);
await page.fill('#seeds', SEEDS);
const tabBefore = processorSeconds(tabs);
await page.evaluate('import("./main.js").then(({bench}) => bench.sweep()).then(() => 0)');
const inBrowser = processorSeconds(tabs) - tabBefore;
const commandBefore = childrenSeconds();
simulate('sweep', 'raft/partition', '--seeds', SEEDS, '--jobs', '1');
const inCommand = childrenSeconds() - commandBefore;
console.log(`seeds ${SEEDS} with start-up, CPU seconds: tab ${inBrowser.toFixed(2)}, command ${inCommand.toFixed(2)}, ratio ${(inBrowser / inCommand).toFixed(2)}`);
await browser.close();
