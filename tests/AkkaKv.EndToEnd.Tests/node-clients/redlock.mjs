// Redlock over several servers at once.
// Usage: node redlock.mjs PORT…
import assert from 'node:assert/strict';
import { Redis } from 'ioredis';
import { default as Redlock, ExecutionError } from 'redlock';

const clients = process.argv.slice(2).map(port => new Redis({ host: '127.0.0.1', port: Number(port) }));
// The library goes on as soon as a majority has answered.
const isMajority = answers => answers.filter(answer => answer).length > clients.length / 2;
const patient = new Redlock(clients, { retryCount: 200, retryDelay: 20, retryJitter: 20 });
const impatient = new Redlock(clients, { retryCount: 0 });

const lock = await patient.acquire(['redlock:a', 'redlock:b'], 10_000);
await assert.rejects(impatient.acquire(['redlock:b'], 10_000), ExecutionError);
const extended = await lock.extend(20_000);
assert.ok(extended.expiration > lock.expiration - 1);
assert.ok(isMajority(await Promise.all(clients.map(async client => await client.pttl('redlock:a') > 10_000))));
await extended.release();
assert.ok(isMajority(await Promise.all(clients.map(async client => await client.exists('redlock:a', 'redlock:b') === 0))));

// Only one client holds the lock at a time, however many compete for it.
let inside = 0;
let entries = 0;
await Promise.all(Array.from({ length: 3 }, () => patient.using(['redlock:a'], 5000, async () => {
  assert.equal(++inside, 1);
  await new Promise(resolve => setImmediate(resolve));
  entries++;
  inside--;
})));
assert.equal(entries, 3);
for (const client of clients) client.disconnect();
console.log('done');
