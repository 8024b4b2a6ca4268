// Three socket.io servers that find each other by the sharded adapter (SSUBSCRIBE, SPUBLISH, PUBSUB SHARDNUMSUB) at one address.
// Usage: node socket-io.mjs PORT PREFIX
import assert from 'node:assert/strict';
import { once } from 'node:events';
import { createServer } from 'node:http';
import { createShardedAdapter } from '@socket.io/redis-adapter';
import { createClient } from 'redis';
import { Server } from 'socket.io';
import { io } from 'socket.io-client';
import { untilEqual } from './until.mjs';

const [port, channelPrefix] = process.argv.slice(2);
const connect = () => createClient({ url: `redis://127.0.0.1:${port}`, socket: { reconnectStrategy: false } })
  .on('error', error => { throw error; })
  .connect();

// Each room has a channel of its own; these are enough for every shard to have some.
const rooms = Array.from({ length: 12 }, (_, index) => `room${index}`);

async function startServerWithOneSocket() {
  const [publisher, subscriber] = await Promise.all([connect(), connect()]);
  const http = createServer().listen(0, '127.0.0.1');
  await once(http, 'listening');
  const server = new Server(http, { adapter: createShardedAdapter(publisher, subscriber, { channelPrefix }) });
  server.on('connection', socket => socket.join(rooms));
  const socket = io(`http://127.0.0.1:${http.address().port}`, { transports: ['websocket'], reconnection: false });
  const heard = [];
  socket.on('news', text => heard.push(text));
  socket.on('question', answer => answer(socket.id));
  await once(socket, 'connect');

  // The adapter does not wait for its subscriptions. The server confirms them before it answers this PING.
  await subscriber.ping();
  return { publisher, subscriber, server, socket, heard };
}

const nodes = await Promise.all([1, 2, 3].map(startServerWithOneSocket));
const idsOf = some => some.map(node => node.socket.id).sort();
const fetchIds = async node => (await node.server.fetchSockets()).map(socket => socket.id).sort();

for (const node of nodes) {
  assert.deepEqual(await fetchIds(node), idsOf(nodes));
  assert.deepEqual((await node.server.timeout(20_000).emitWithAck('question')).sort(), idsOf(nodes));
}

for (const room of rooms) nodes[0].server.to(room).emit('news', room);
for (const node of nodes) await untilEqual(() => node.heard.toSorted(), rooms.toSorted(), 'the rooms that a socket heard from');

// A socket.io server waits for one answer per subscriber of the channel, so a server that has left must not be counted.
const [left, ...staying] = nodes;
await left.server.close();
await left.subscriber.ping();
for (const node of staying) assert.deepEqual(await fetchIds(node), idsOf(staying));

for (const node of staying) await node.server.close();
for (const node of nodes) {
  await node.subscriber.ping();
  node.publisher.destroy();
  node.subscriber.destroy();
}

// Exit explicitly, because the adapter keeps the timers of answered requests running.
process.stdout.write('done\n', () => process.exit());
