// Adds BullMQ jobs while a worker completes them, and prints the seconds that this took, for the benchmark "jobs".
// Usage: REDISCLI_AUTH=PASSWORD WORKER_HOST=HOST node bullmq-rate.mjs PORT JOBS
import { Queue, Worker } from 'bullmq';

const [port, jobs] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port, username: 'default', password: process.env.REDISCLI_AUTH, maxRetriesPerRequest: null };
const workerConnection = { ...connection, host: process.env.WORKER_HOST };
const concurrency = 10;

// The hash tag keeps the queue on one shard without a placement rule.
const queue = new Queue('{rate}', { connection });
const worker = new Worker('{rate}', async job => job.data.to.length, { connection: workerConnection, concurrency, removeOnComplete: { count: 0 } });
await Promise.all([queue.waitUntilReady(), worker.waitUntilReady()]);

let added = 0, completed = 0;
const done = new Promise(resolve => worker.on('completed', () => ++completed === jobs && resolve()));
const produce = async () => { while (added < jobs) await queue.add('send', { to: `user${added++}@example.com` }); };
const began = performance.now();
await Promise.all([done, ...Array.from({ length: concurrency }, produce)]);
console.log((performance.now() - began) / 1000);
await Promise.all([worker.close(), queue.close()]);
