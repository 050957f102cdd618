// The mistake: the pool reports the loss of an idle connection as an `error` event, which ends Node.js if nothing listens.
import http from 'node:http';
import pg from 'pg';

// The pool is lazy: it connects only for a request.
const pool = new pg.Pool({host: 'db', user: 'postgres', max: 2, connectionTimeoutMillis: 2000, query_timeout: 2000});
if (process.env.FIXED) pool.on('error', error => console.log(error.message));

http.createServer(async (request, response) => {
  try {
    const result = await pool.query('SELECT id FROM orders');
    response.end(JSON.stringify(result.rows));
  } catch (error) {
    response.statusCode = 500;
    response.end(error.message);
  }
}).listen(8080);
