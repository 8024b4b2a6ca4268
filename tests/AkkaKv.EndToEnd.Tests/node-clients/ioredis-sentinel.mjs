// ioredis in sentinel mode: writes until it has followed the given number of failovers.
// Usage: node ioredis-sentinel.mjs FAILOVERS SENTINEL-PORT…   Prints "N: writing to PORT" after the Nth failover (0 at first), "done" at the end.
import assert from 'node:assert/strict';
import { setTimeout as delay } from 'node:timers/promises';
import { Redis } from 'ioredis';

const sentinels = process.argv.slice(3).map(port => ({ host: '127.0.0.1', port: Number(port) }));
const client = new Redis({
  sentinels, name: 'mymaster', failoverDetector: true, sentinelRetryStrategy: () => 50, retryStrategy: () => 50,
  reconnectOnError: error => error.message.startsWith('READONLY') ? 2 : false,
});
client.on('error', () => { }); // a connection that breaks in a failover is expected
const portOf = async () => Number(/tcp_port:(\d+)/.exec(await client.info('server'))[1]);

const replica = new Redis({ sentinels, name: 'mymaster', role: 'slave', sentinelRetryStrategy: () => 50, lazyConnect: true });
replica.on('error', () => { });
await replica.connect();
assert.match(await replica.info('replication'), /role:slave/);
replica.disconnect();

const failovers = Number(process.argv[2]);
let master;
let followed = -1;
while (followed < failovers) {
  try {
    await client.set('ioredis:sentinel', followed);
    const port = await portOf();
    if (port !== master) console.log(`${++followed}: writing to ${port}`);
    master = port;
  } catch { /* during the failover */ }
  await delay(20);
}
client.disconnect();
console.log('done');
