// ioredis as a Sentinel and as a Cluster client of akkakv start.
// Usage: node ioredis-live-router.mjs PASSWORD HOST…   Prints "working", and "done" once both have written again after a line of input.
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { Cluster, Redis } from 'ioredis';

const [password, ...hosts] = process.argv.slice(2);
const sentinels = hosts.map(host => ({ host, port: 26379 }));
const clients = [
  new Redis({ sentinels, name: 'mymaster', password, sentinelPassword: password, failoverDetector: true, maxRetriesPerRequest: null }),
  new Cluster(hosts.map(host => ({ host, port: 6379 })), { redisOptions: { password } }),
];
clients.forEach(client => client.on('error', () => { })); // the connection to the router that dies breaks

for (const [number, client] of clients.entries()) assert.equal(await client.set(`ioredis:${number}`, 'before'), 'OK');
assert.equal(clients[1].nodes().length, 1);
console.log('working');
await once(process.stdin, 'data');
process.stdin.destroy();

for (const [number, client] of clients.entries()) {
  assert.equal(await client.getset(`ioredis:${number}`, 'after'), 'before');
  client.disconnect();
}
console.log('done');
