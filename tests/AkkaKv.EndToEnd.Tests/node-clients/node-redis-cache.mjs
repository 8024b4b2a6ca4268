// The client-side cache of node-redis against one address: it serves repeated reads, and forgets each key that changes.
// Usage: node node-redis-cache.mjs PORT PREFIX
import assert from 'node:assert/strict';
import { BasicClientSideCache, createClient } from 'redis';
import { untilEqual } from './until.mjs';

const [port, prefix] = process.argv.slice(2);
const connect = options => createClient({ url: `redis://127.0.0.1:${port}`, RESP: 3, database: 6, socket: { reconnectStrategy: false }, ...options })
  .on('error', error => { throw error; })
  .connect();
const cache = new BasicClientSideCache();
const reader = await connect({ clientSideCache: cache });
const writer = await connect();

// Enough keys for every shard to have some.
const keys = Array.from({ length: 24 }, (_, index) => `${prefix}:${index}`);
const all = value => keys.map(() => value);
const setEach = value => Promise.all(keys.map(key => writer.set(key, value)));
const getEach = () => Promise.all(keys.map(key => reader.get(key)));

async function assertCached(value) {
  // An invalidation of the last change may still be on its way, and costs one more miss.
  await untilEqual(async () => {
    const hits = cache.stats().hitCount;
    assert.deepEqual(await getEach(), all(value));
    return cache.stats().hitCount - hits;
  }, keys.length, 'reads that the cache served');
}

await setEach('first');
await assertCached('first');

await setEach('second');
await untilEqual(getEach, all('second'), 'after SET by another client');
await assertCached('second');

await reader.mSet(keys.map(key => [key, 'own']));
await untilEqual(getEach, all('own'), 'after an MSET of its own');

// One entry of the cache that depends on keys of all shards.
const values = all('own');
assert.deepEqual(await reader.mGet(keys), values);
for (const [index, key] of keys.entries()) {
  await writer.set(key, values[index] = 'third');
  await untilEqual(() => reader.mGet(keys), values, `MGET after a change of ${key}`);
}

await untilEqual(getEach, all('third'), 'after the changes');
await assertCached('third');
await writer.flushDb();
await untilEqual(getEach, all(null), 'after FLUSHDB');

for (const one of [reader, writer]) one.destroy();
console.log('done');
