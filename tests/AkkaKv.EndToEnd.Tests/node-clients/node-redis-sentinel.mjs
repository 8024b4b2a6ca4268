// node-redis in sentinel mode: writes until it has followed the given number of failovers.
// Usage: node node-redis-sentinel.mjs FAILOVERS SENTINEL-PORT…   Prints "N: writing to PORT" after the Nth failover (0 at first), "done" at the end.
import { setTimeout as delay } from 'node:timers/promises';
import { createSentinel } from 'redis';

const sentinel = createSentinel({
  name: 'mymaster', sentinelRootNodes: process.argv.slice(3).map(port => ({ host: '127.0.0.1', port: Number(port) })), scanInterval: 500,
});
sentinel.on('error', () => { }); // a connection that breaks in a failover is expected
await sentinel.connect();

const failovers = Number(process.argv[2]);
let master;
let followed = -1;
while (followed < failovers) {
  try {
    await sentinel.set('node-redis:sentinel', `${followed}`);
    const { port } = sentinel.getMasterNode();
    if (port !== master) console.log(`${++followed}: writing to ${port}`);
    master = port;
  } catch { /* during the failover */ }
  await delay(20);
}
sentinel.destroy();
console.log('done');
