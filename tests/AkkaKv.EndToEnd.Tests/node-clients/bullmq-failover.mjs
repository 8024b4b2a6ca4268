// BullMQ adds and processes jobs across failovers, and reports after each failover that it works.
// Usage: node bullmq-failover.mjs FAILOVERS router PORT | FAILOVERS sentinel PORT…
// Prints "0: working" at first, and "done" at the end. For each line on standard input it prints "N: working" once a job added after that line is done.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Queue, Worker } from 'bullmq';

const [failovers, way, ...ports] = process.argv.slice(2);
const addresses = ports.map(port => ({ host: '127.0.0.1', port: Number(port) }));
const retryStrategy = () => 50;
const connection = way === 'router'
  ? { ...addresses[0], maxRetriesPerRequest: null, retryStrategy }
  : { sentinels: addresses, name: 'mymaster', failoverDetector: true, maxRetriesPerRequest: null, retryStrategy, sentinelRetryStrategy: retryStrategy };
const prefix = `failover-${way}`;

const queue = new Queue('work', { connection, prefix });
const finished = new Set();
const worker = new Worker('work', async job => { finished.add(job.data.round); }, { connection, prefix, drainDelay: 1, stalledInterval: 1000 });
for (const one of [queue, worker]) one.on('error', () => { }); // a connection that breaks in a failover is expected

const rounds = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
for (let round = 0; round <= Number(failovers); round++) {
  if (round > 0) await rounds.next();
  // Replication is asynchronous, so a job acknowledged just before a failover may be lost. Keep adding jobs until one is done.
  while (!finished.has(round)) {
    await queue.add('job', { round }).catch(() => { });
    await delay(20);
  }
  console.log(`${round}: working`);
}
console.log('done');
process.exit(0);
