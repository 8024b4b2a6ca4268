// A Redis Cluster client increments each key named on standard input, and prints the reply or the error.
// Usage: node counter.mjs ioredis|iovalkey|node-redis|valkey-glide PORT…
import { createInterface } from 'node:readline';

const [library, ...ports] = process.argv.slice(2);
const addresses = ports.map(port => ({ host: '127.0.0.1', port: Number(port) }));
const connect = {
  'ioredis': async () => new (await import('ioredis')).Cluster(addresses).on('error', () => { }),
  'iovalkey': async () => new (await import('iovalkey')).Cluster(addresses).on('error', () => { }),
  'node-redis': async () => (await import('redis')).createCluster({ rootNodes: addresses.map(socket => ({ socket })) }).on('error', () => { }).connect(),
  'valkey-glide': async () => {
    const { GlideClusterClient, Logger } = await import('@valkey/valkey-glide');
    Logger.init('off');
    // GLIDE's default timeout of 250 ms is too short on a busy test machine.
    return GlideClusterClient.createClient({ addresses, requestTimeout: 10_000, advancedConfiguration: { connectionTimeout: 10_000 } });
  },
};
const client = await connect[library]();
for await (const key of createInterface({ input: process.stdin }))
  console.log(await client.incr(key).then(String, error => `${error.constructor.name}: ${error.message.split('\n')[0]}`));
process.exit();
