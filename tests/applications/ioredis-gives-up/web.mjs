// The mistake: once `retryStrategy` has returned no number, ioredis never connects again.
import http from 'node:http';
import Redis from 'ioredis';

const attempts = process.env.FIXED ? Infinity : 3;
const retryStrategy = attempt => attempt > attempts ? null : Math.min(attempt * 100, 2000);
const cache = new Redis({host: 'cache', retryStrategy, commandTimeout: 2000});
cache.on('error', error => console.log(error.message));

http.createServer(async (request, response) => {
  if (request.url !== '/visits') {
    response.statusCode = request.url === '/' ? 200 : 404;
    response.setHeader('Content-Type', 'text/html');
    response.end('<a href="/visits">Visits</a>');
    return;
  }
  try {
    const visits = await cache.incr('visits');
    response.end(String(visits));
  } catch (error) {
    response.statusCode = 500;
    response.end(error.message);
  }
}).listen(8080);
