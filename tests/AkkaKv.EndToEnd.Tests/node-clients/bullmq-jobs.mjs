// A BullMQ worker or producer for JobFrameworkTests. JobFramework.cs describes input and output.
// Usage: node bullmq-jobs.mjs work|produce [PREFIX [remove-completed]]
import { appendFileSync } from 'node:fs';
import { createInterface } from 'node:readline';
import { Queue, Worker } from 'bullmq';

const { hostname, port, username, password, pathname } = new URL(process.env.REDIS_URL);
const connection = { host: hostname, port: Number(port), username, password, db: Number(pathname.slice(1)) };
const options = { connection, prefix: process.argv[3] ?? 'bull' };

if (process.argv[2] === 'work') {
  const worker = new Worker('jobs', async job => appendFileSync(process.env.JOB_LOG, `${job.data}\n`), options);
  worker.on('error', error => console.log('error:', error));
  process.on('SIGTERM', () => worker.close());
} else {
  const queue = new Queue('jobs', { ...options, defaultJobOptions: { removeOnComplete: process.argv[4] === 'remove-completed' } });
  queue.on('error', error => console.log('error:', error));
  for await (const line of createInterface({ input: process.stdin })) await queue.add('record', line);
  console.log(`unfinished: ${await queue.getJobCountByTypes('waiting', 'active', 'delayed', 'failed')}`);
  await queue.close();
}
