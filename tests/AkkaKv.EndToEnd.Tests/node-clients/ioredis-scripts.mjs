// Commands of defineCommand against one address. ioredis sends EVAL once on each connection and EVALSHA from then on, and in a
// pipeline or a transaction it cannot try again after NOSCRIPT.
// Usage: node ioredis-scripts.mjs PORT PREFIX
import assert from 'node:assert/strict';
import { randomUUID } from 'node:crypto';
import { Redis } from 'ioredis';

const [port, prefix] = process.argv.slice(2);
const client = new Redis({ host: '127.0.0.1', port: Number(port), maxRetriesPerRequest: 1, retryStrategy: null });

// The Lua comment makes the script unique, so no server has it cached yet.
const define = name => client.defineCommand(name, { numberOfKeys: 1, lua: `return redis.call('INCRBY', KEYS[1], ARGV[1]) -- ${randomUUID()}` });

// Enough keys for every shard to have some.
const keys = Array.from({ length: 24 }, (_, index) => `{${prefix}:${index}}`);
await client.del(keys);

define('addInPipeline');
const pipeline = client.pipeline();
keys.forEach((key, index) => pipeline.addInPipeline(key, index));
assert.deepEqual(await pipeline.exec(), keys.map((_, index) => [null, index]));

define('addInTransaction');
const transact = key => client.multi().set(`${key}:note`, 'added').addInTransaction(key, 100).exec();
for (const [index, key] of keys.entries())
  assert.deepEqual(await transact(key), [[null, 'OK'], [null, index + 100]]);

define('addInPipelinedTransaction');
const overlapping = await Promise.all(keys.map(key => client.multi().get(`${key}:note`).addInPipelinedTransaction(key, 100).exec()));
assert.deepEqual(overlapping, keys.map((_, index) => [[null, 'added'], [null, index + 200]]));

assert.deepEqual(await client.mget(keys), keys.map((_, index) => `${index + 200}`));
client.disconnect();
console.log('done');
