// The mistake: a client whose query fails is not released. Once the pool is empty, each request waits for ever.
import http from 'node:http';
import pg from 'pg';

const pool = new pg.Pool({host: 'db', user: 'postgres', max: 2, idleTimeoutMillis: 0, query_timeout: 1000});
const log = error => console.log(error.message);
pool.on('error', log);
pool.on('connect', client => client.on('error', log));

async function firstRow(sql) {
  const client = await pool.connect();
  try {
    const result = await client.query(sql);
    client.release();
    return result.rows[0];
  } catch (error) {
    if (process.env.FIXED) client.release(error);
    throw error;
  }
}

http.createServer(async (request, response) => {
  if (request.url !== '/summary') {
    response.statusCode = request.url === '/' ? 200 : 404;
    response.setHeader('Content-Type', 'text/html');
    response.end('<a href="/summary">Summary of the orders</a>');
    return;
  }
  try {
    const rows = await Promise.all([firstRow('SELECT count(*) FROM orders'), firstRow('SELECT max(id) FROM orders')]);
    response.end(JSON.stringify(rows));
  } catch (error) {
    response.statusCode = 500;
    response.end(error.message);
  }
}).listen(8080);
