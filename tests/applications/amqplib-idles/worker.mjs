// The mistake: amqplib does not reconnect, and the worker only logs the loss. Its timer keeps the process alive.
import amqp from 'amqplib';

// The twin's back-off is long on purpose: it is silent for that time, and correct.
const BACK_OFF_MS = 40_000;
const log = error => console.log(error.message);
let jobs = 0;

function lost() {
  console.log('no connection to the broker');
  if (process.env.FIXED) setTimeout(connect, BACK_OFF_MS);
}

async function consume(connection) {
  const channel = await connection.createChannel();
  await channel.assertQueue('jobs', {durable: true});
  await channel.consume('jobs', () => {
    jobs += 1;
    console.log('done');
  }, {noAck: true});
}

function connect() {
  amqp.connect('amqp://broker', {timeout: 3000}).then(connection => {
    connection.on('error', log);
    connection.on('close', lost);
    consume(connection).catch(log);
  }, lost);
}

connect();
setInterval(() => console.log(`${jobs} jobs so far`), 60_000);
