// BullMQ against one address (a data node or the router): jobs, priorities, delays, repetition, retries, flows, rate limits, events.
// Usage: node bullmq.mjs PORT PREFIX
import assert from 'node:assert/strict';
import { FlowProducer, Queue, QueueEvents, Worker } from 'bullmq';
import { untilEqual } from './until.mjs';

const [port, prefix] = process.argv.slice(2);
const connection = { host: '127.0.0.1', port: Number(port), maxRetriesPerRequest: null };
const open = [];
const opened = one => (open.push(one), one);
const queueOf = name => opened(new Queue(name, { connection, prefix }));
const workerOf = (name, process, options = {}) => opened(new Worker(name, process, { connection, prefix, ...options }));
const eventsOf = async name => {
  const events = opened(new QueueEvents(name, { connection, prefix, lastEventId: '0' }));
  await events.waitUntilReady();
  return events;
};

// A job returns its result, and listeners get an event for every step.
const mail = queueOf('mail');
await mail.obliterate({ force: true });
const mailEvents = await eventsOf('mail');
const steps = [];
for (const step of ['waiting', 'active', 'progress', 'completed']) mailEvents.on(step, ({ jobId }) => steps.push(`${jobId} ${step}`));
workerOf('mail', async job => {
  await job.updateProgress(50);
  if (job.name === 'flaky' && job.attemptsMade < 2) throw new Error('not yet');
  if (job.name === 'hopeless') throw new Error('no such address');
  return job.data.to.toUpperCase();
}, { concurrency: 4 });
const first = await mail.add('send', { to: 'ann' }, { jobId: 'first' });
assert.equal(await first.waitUntilFinished(mailEvents), 'ANN');

// waitUntilFinished also asks for the job's state, so it can return before the events have arrived.
const firstSteps = () => steps.filter(step => step.startsWith('first'));
await untilEqual(firstSteps, ['first waiting', 'first active', 'first progress', 'first completed'], 'the events of a job');

// Retries with a pause between them; a job that fails for good.
const flaky = await mail.add('flaky', { to: 'bob' }, { attempts: 3, backoff: { type: 'exponential', delay: 10 } });
assert.equal(await flaky.waitUntilFinished(mailEvents), 'BOB');
assert.equal((await mail.getJob(flaky.id)).attemptsMade, 3);
const hopeless = await mail.add('hopeless', { to: 'nobody' }, { attempts: 2 });
await assert.rejects(hopeless.waitUntilFinished(mailEvents), /no such address/);
assert.equal(await hopeless.getState(), 'failed');

// A delayed job does not start early. The state is read of one that cannot become due meanwhile.
const distant = await mail.add('send', { to: 'joe' }, { delay: 3_600_000 });
assert.equal(await distant.getState(), 'delayed');
await distant.remove();
const delayed = await mail.add('send', { to: 'eve' }, { delay: 200 });
assert.equal(await delayed.waitUntilFinished(mailEvents), 'EVE');
const ended = await mail.getJob(delayed.id);
assert.ok(ended.processedOn >= ended.timestamp + 200, 'begun too early');

// A thousand jobs in one bulk call.
const many = await mail.addBulk(Array.from({ length: 1000 }, (_, index) => ({ name: 'send', data: { to: `user-${index}` } })));
await Promise.all(many.map(job => job.waitUntilFinished(mailEvents)));
assert.deepEqual(await mail.getJobCounts('waiting', 'active', 'delayed', 'completed', 'failed'), { waiting: 0, active: 0, delayed: 0, completed: 1003, failed: 1 });

// The lowest priority number runs first; jobs of equal priority run in the order in which they were added.
const ranked = queueOf('ranked');
await ranked.obliterate({ force: true });
const rankedEvents = await eventsOf('ranked');
const jobs = [];
for (const priority of [7, 1, 3, 1]) jobs.push(await ranked.add(`${priority}-${jobs.length}`, {}, { priority }));
const order = [];
workerOf('ranked', async job => { order.push(job.name); });
await Promise.all(jobs.map(job => job.waitUntilFinished(rankedEvents)));
assert.deepEqual(order, ['1-1', '1-3', '3-2', '7-0']);

// A repeating job.
const ticks = queueOf('ticks');
await ticks.obliterate({ force: true });
const ticked = new Promise(resolve => {
  let count = 0;
  workerOf('ticks', async () => { if (++count === 3) resolve(); });
});
await ticks.upsertJobScheduler('every-50', { every: 50 }, { name: 'tick' });
await ticked;
assert.equal((await ticks.getJobSchedulers()).length, 1);
assert.ok(await ticks.removeJobScheduler('every-50'));

// A flow: the parent runs after its children and has their results.
const flows = opened(new FlowProducer({ connection, prefix }));
const sums = queueOf('sums');
await sums.obliterate({ force: true });
const sumsEvents = await eventsOf('sums');
workerOf('parts', async job => job.data.value);
workerOf('sums', async job => Object.values(await job.getChildrenValues()).reduce((sum, value) => sum + value, 0));
const flow = await flows.add({ name: 'sum', queueName: 'sums', children: [1, 2, 39].map(value => ({ name: 'part', queueName: 'parts', data: { value } })) });
assert.equal(await flow.job.waitUntilFinished(sumsEvents), 42);

// A rate limit of two jobs per 200 ms.
const slow = queueOf('slow');
await slow.obliterate({ force: true });
const slowEvents = await eventsOf('slow');
const limited = await slow.addBulk(Array.from({ length: 5 }, () => ({ name: 'call', data: {} })));
workerOf('slow', async () => { }, { limiter: { max: 2, duration: 200 } });
await Promise.all(limited.map(job => job.waitUntilFinished(slowEvents)));
const begun = (await Promise.all(limited.map(job => slow.getJob(job.id)))).map(job => job.processedOn).sort((a, b) => a - b);
assert.ok(begun[4] - begun[0] >= 200, `no limit: ${begun}`);

await Promise.all(open.map(one => one.close()));
console.log('done');
