// A Redis Cluster client increments keys on all shards while their masters change.
// Usage: node cluster.mjs ioredis|node-redis PORT…   Prints "N: counting" at first and after each line of input; "done" when the input ends.
import assert from 'node:assert/strict';
import { createInterface } from 'node:readline';
import { setTimeout as delay } from 'node:timers/promises';

const [library, ...ports] = process.argv.slice(2);
const keys = Array.from({ length: 30 }, (_, index) => `cluster:${library}:${index}`);
const counted = new Map(keys.map(key => [key, 0]));
let errors = [];

async function connect() {
  if (library === 'ioredis') {
    const { Cluster } = await import('ioredis');
    const client = new Cluster(ports.map(port => ({ host: '127.0.0.1', port: Number(port) })), { clusterRetryStrategy: () => 50 });
    client.on('error', () => { });
    return { incr: key => client.incr(key), get: key => client.get(key), multi: key => client.multi().incr(key).get(key).exec(), end: () => client.disconnect() };
  }
  const { createCluster } = await import('redis');
  const client = createCluster({ rootNodes: ports.map(port => ({ url: `redis://127.0.0.1:${port}` })), defaults: { socket: { reconnectStrategy: () => 50 } } });
  client.on('error', () => { });
  await client.connect();
  return { incr: key => client.incr(key), get: key => client.get(key), multi: key => client.multi().incr(key).get(key).exec(), end: () => client.destroy() };
}

const client = await connect();
let isOver = false;
const workers = keys.map(async key => {
  while (!isOver) {
    try {
      await client.incr(key);
      counted.set(key, counted.get(key) + 1);
    } catch (error) {
      errors.push(error.message);
      await delay(20);
    }
    await delay(5);
  }
});

/** Waits until every key has been incremented three more times. */
async function progress() {
  const before = new Map(counted);
  while (keys.some(key => counted.get(key) < before.get(key) + 3)) await delay(10);
}

let round = 0;
await progress();
console.log(`${round}: counting`);
for await (const _ of createInterface({ input: process.stdin })) {
  await progress();
  console.log(`${++round}: counting, errors: ${[...new Set(errors)].join('; ') || 'none'}`);
  errors = [];
}
isOver = true;
await Promise.all(workers);
for (const key of keys) assert.ok(Number(await client.get(key)) >= counted.get(key), `${key}: an acknowledged count is lost`);
await client.multi(keys[0]);
client.end();
console.log('done');
