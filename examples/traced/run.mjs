// node run.mjs FOLDER [--seconds 60] [--rate 40] [--slow-payment 10] [--dead-payment]
// Starts the shop on loopback, sends requests at random times, and leaves a file of spans for each service in FOLDER.
import {fork} from 'node:child_process';
import {once} from 'node:events';
import {mkdirSync} from 'node:fs';
import http from 'node:http';
import {join} from 'node:path';
import {setTimeout as sleep} from 'node:timers/promises';
import {parseArgs} from 'node:util';

const {values: options, positionals: [folder = 'traces']} = parseArgs({
  allowPositionals: true,
  options: {
    'seconds': {type: 'string', default: '60'},
    'rate': {type: 'string', default: '40'},
    'slow-payment': {type: 'string', default: '1'},
    'dead-payment': {type: 'boolean', default: false},
  },
});
const agent = new http.Agent({keepAlive: true});
const ports = {};

async function start(name, slowdown = 1) {
  const settings = {name, file: join(folder, `${name}.pb`), ports, slowdown};
  const child = fork(new URL('service.mjs', import.meta.url), [JSON.stringify(settings)]);
  [ports[name]] = await once(child, 'message');
  return child;
}

async function stop(child) {
  if (!child.connected) return;
  child.disconnect();
  await once(child, 'exit');
}

async function request(headers) {
  const [method, path] = Math.random() < 0.3 ? ['POST', '/checkout'] : ['GET', '/product'];
  const began = performance.now();
  const [response] = await once(http.request({host: '127.0.0.1', port: ports.web, method, path, headers, agent}).end(), 'response');
  await once(response.resume(), 'end');
  return {ok: response.statusCode === 200, ms: performance.now() - began};
}

/** An open loop: no request waits for another. */
async function offerLoad(seconds, headers = {}) {
  const results = [];
  const end = performance.now() + 1000 * seconds;
  for (let due = performance.now(); due < end; due -= 1000 * Math.log(1 - Math.random()) / Number(options.rate)) {
    if (due > performance.now()) await sleep(due - performance.now());
    results.push(request(headers));
  }
  return Promise.all(results);
}

mkdirSync(folder, {recursive: true});
const [stock, payment] = await Promise.all([start('stock'), start('payment', Number(options['slow-payment']))]);
const web = await start('web');
// Requests that are not sampled warm the compiler up.
await offerLoad(4, {traceparent: `00-${'1'.repeat(32)}-${'1'.repeat(16)}-00`});
if (options['dead-payment']) await stop(payment);
const results = await offerLoad(Number(options.seconds));
await Promise.all([web, stock, payment].map(stop));
agent.destroy();

const times = results.map((result) => result.ms).sort((a, b) => a - b);
const percentile = (share) => times[Math.floor(share * times.length)].toFixed(1);
const errors = 100 * results.filter((result) => !result.ok).length / results.length;
console.log(`${folder}: ${results.length} requests, ${errors.toFixed(1)}% errors, p50 ${percentile(0.5)}ms, p99 ${percentile(0.99)}ms`);
