// A client of Redis Cluster increments each key that it reads, and says the reply or the error. Usage: node counter.mjs ioredis|node-redis PORT…
import { createInterface } from 'node:readline';

const [library, ...ports] = process.argv.slice(2);
const client = library === 'ioredis'
  ? new (await import('ioredis')).Cluster(ports.map(port => ({ host: '127.0.0.1', port: Number(port) })))
  : (await import('redis')).createCluster({ rootNodes: ports.map(port => ({ url: `redis://127.0.0.1:${port}` })) });
client.on('error', () => { });
if (library === 'node-redis') await client.connect();
for await (const key of createInterface({ input: process.stdin }))
  console.log(await client.incr(key).then(String, error => `${error.constructor.name}: ${error.message}`));
process.exit();
