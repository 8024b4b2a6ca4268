// Adds and processes BullMQ jobs, and prints the script calls for the benchmark "lua" to replay: one per line, each argument in Base64.
// Usage: node bullmq-record.mjs PORT JOBS
import { Queue, Worker } from 'bullmq';
import { Command } from 'ioredis';

const [port, jobs] = process.argv.slice(2).map(Number);
const connection = { host: '127.0.0.1', port, maxRetriesPerRequest: null };
setTimeout(() => process.exit(1), 120_000).unref();

const lines = [];
const toWritable = Command.prototype.toWritable;
Command.prototype.toWritable = function (socket) {
  if (this.name.startsWith('eval')) lines.push([this.name, ...this.args].map(argument => Buffer.from(argument).toString('base64')).join(' '));
  return toWritable.call(this, socket);
};

// One call at a time, so that the replay has the same order.
const queue = new Queue('mail', { connection });
for (let i = 0; i < jobs; i++) await queue.add('send', { to: `user${i}@example.com` }, { attempts: 3 });
const worker = new Worker('mail', async job => job.data.to.length, { connection, skipStalledCheck: true });
let completed = 0;
await new Promise(resolve => worker.on('completed', () => ++completed === jobs && resolve()));
console.log(lines.join('\n'));
await Promise.all([worker.close(), queue.close()]);
