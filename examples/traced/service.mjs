// One service of a shop: web, stock or payment. run.mjs starts them. Timers stand for their work.
import {setTimeout as sleep} from 'node:timers/promises';
import {trace} from './tracing.mjs';

const {name, file, ports, slowdown} = JSON.parse(process.argv[2]);
const {http, flush} = trace(name, file);
const agent = new http.Agent({keepAlive: true});

/** Waits for a log-normal time with this median, in milliseconds. */
function work(median) {
  const normal = Math.sqrt(-2 * Math.log(1 - Math.random())) * Math.cos(2 * Math.PI * Math.random());
  return sleep(slowdown * median * Math.exp(0.4 * normal));
}

function call(service) {
  return new Promise((resolve, reject) => {
    const request = http.get({host: '127.0.0.1', port: ports[service], agent}, (response) => {
      response.on('end', response.statusCode === 200 ? resolve : reject).resume();
    });
    request.on('error', reject);
  });
}

/** Like a pool of database connections: at most `size` tasks run, and the others wait in their order. */
function pool(size) {
  const waiting = [];
  let free = size;
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise((resolve) => waiting.push(resolve));
    await task();
    if (waiting.length > 0) waiting.shift()();
    else free += 1;
  };
}
const withConnection = pool(4);

const handlers = {
  async web(path) {
    await work(4);
    if (path === '/checkout') {
      await call('stock');
      await call('payment');
    } else if (Math.random() < 0.5) {
      await Promise.all([call('stock'), call('stock')]);  // the page is not in the cache
    }
    await work(6);
  },
  stock: () => withConnection(() => work(22)),
  async payment() {
    await work(60);
    if (Math.random() < 0.02) throw new Error('the bank does not answer');
  },
};

const server = http.createServer(async (request, response) => {
  try {
    await handlers[name](request.url);
  } catch {
    response.statusCode = 500;
  }
  response.end();
});
server.keepAliveTimeout = 0;  // or it may close a connection just as a caller uses it
server.listen(0, '127.0.0.1', () => process.send?.(server.address().port));
process.on('disconnect', () => flush().then(() => process.exit()));
