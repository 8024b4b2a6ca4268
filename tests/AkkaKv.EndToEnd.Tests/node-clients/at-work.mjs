// Runs a job queue on a client library while the master changes: it keeps adding jobs and processing them.
// Usage: node at-work.mjs ioredis|node-redis|bullmq router PORT | … sentinel PORT…
// For each line "N planned" or "N crash" on standard input, it prints "N: working" once a job that was added after that line is done. After a planned failover
// it first waits for all earlier jobs, and prints "N: missing X, twice Y". After a crash, earlier jobs are not checked, because replication is asynchronous.
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';
import { createClient, createSentinel } from 'redis';
import { FlowProducer, Queue, Worker } from 'bullmq';

const [library, way, ...ports] = process.argv.slice(2);
const addresses = ports.map(port => ({ host: '127.0.0.1', port: Number(port) }));
const prefix = `{work-${library}-${way}}`;
const done = new Map();
const added = new Set();
let from = 0, last = 0, isPaused = false;
const finish = number => done.set(number, (done.get(number) ?? 0) + 1);
const say = error => console.log(`error: ${error?.message ?? error}`);

const add = await ({ ioredis, 'node-redis': nodeRedis, bullmq })[library]();
(async () => {
  for (; ; await delay(20)) {
    if (isPaused) continue;
    const number = ++last;
    try {
      await add(number);
      added.add(number);
    } catch (error) { say(error); }
  }
})();

for await (const line of createInterface({ input: process.stdin })) {
  const [round, kind] = line.split(' ');
  if (kind === 'end') break;
  const since = last;
  while (![...done.keys()].some(number => number > since)) await delay(10);
  isPaused = true;
  if (kind === 'planned') {
    const missing = () => [...added].filter(number => number > from && !done.has(number)).length;
    for (let waited = 0; missing() > 0 && waited < 1000; waited++) await delay(10);
    const twice = [...done].filter(([number, times]) => number > from && times > 1).length;
    console.log(`${round}: missing ${missing()}, twice ${twice}`);
  }
  from = last;
  isPaused = false;
  console.log(`${round}: working`);
}
console.log('done');
process.exit(0);

// A simple job queue on Redis lists: one connection waits for jobs, and another adds them.
async function ioredis() {
  const connect = () => {
    const client = way === 'router' ? new Redis(addresses[0]) : new Redis({ sentinels: addresses, name: 'mymaster' });
    return client.on('error', () => { });
  };
  const [producer, worker] = [connect(), connect()];
  (async () => {
    for (; ;) {
      try {
        const taken = await worker.blpop(prefix, 5);
        if (taken) finish(Number(taken[1]));
      } catch (error) { say(error); }
    }
  })();
  return number => producer.rpush(prefix, number);
}

async function nodeRedis() {
  const connect = async () => {
    const client = way === 'router'
      ? createClient({ socket: addresses[0] })
      : createSentinel({ name: 'mymaster', sentinelRootNodes: addresses, masterPoolSize: 2 });
    client.on('error', () => { });
    return await client.connect();
  };
  const [producer, worker] = [await connect(), await connect()];
  (async () => {
    for (; ;) {
      try {
        const taken = await worker.blPop(prefix, 5);
        if (taken) finish(Number(taken.element));
      } catch (error) {
        say(error);
        await delay(20);
      }
    }
  })();
  return number => producer.rPush(prefix, `${number}`);
}

// Jobs, and flows of a parent with a child, which BullMQ adds by scripts inside a transaction.
async function bullmq() {
  const connection = way === 'router'
    ? { ...addresses[0], maxRetriesPerRequest: null }
    : { sentinels: addresses, name: 'mymaster', maxRetriesPerRequest: null };
  const options = { connection, prefix };
  const queue = new Queue('work', options);
  const flows = new FlowProducer(options);
  const worker = new Worker('work', async job => finish(job.data.number), { ...options, drainDelay: 2 });
  for (const one of [queue, flows, worker]) one.on('error', () => { });
  return number => number % 5 > 0
    ? queue.add('job', { number })
    : flows.add({ name: 'parent', queueName: 'work', data: { number }, children: [{ name: 'child', queueName: 'work', data: { number: -number } }] });
}
