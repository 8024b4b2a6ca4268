// The vector stores of @langchain/redis, with the node-redis that the package depends on.
// Usage: node langchain-redis.mjs PORT
import assert from 'node:assert/strict';
import { FluentRedisVectorStore, Geo, Num, RedisVectorStore, Tag, Text } from '@langchain/redis';
import { createClient } from 'redis-4';
import { FakeEmbeddings } from './fake-embeddings.mjs';

const redisClient = await createClient({ url: `redis://127.0.0.1:${process.argv[2]}`, socket: { reconnectStrategy: false } })
  .on('error', error => { throw error; })
  .connect();
const embeddings = new FakeEmbeddings();

// In the order of their distance from "cat".
const documents = [
  { pageContent: 'a cat sleeps', metadata: { room: 'living-room', year: 2020, note: 'in quiet afternoons', place: '13.4,52.52' } },
  { pageContent: 'a cat and a cat chase a dog', metadata: { room: 'garden', year: 2021, note: 'in running shoes', place: '13.06,52.4' } },
  { pageContent: 'a cat watches a fish', metadata: { room: 'kitchen', year: 2022, note: 'in quiet evenings', place: '2.35,48.86' } },
  { pageContent: 'a cat, a bird and a bird', metadata: { room: 'garden', year: 2023, note: 'in loud mornings', place: '-0.13,51.51' } },
  { pageContent: 'a dog barks', metadata: { room: 'yard', year: 2024, note: 'in loud nights', place: '12.5,41.9' } },
];
const years = found => found.map(document => document.metadata.year);

// A batch is a transaction, so behind the router of a sharded cluster its keys must share a slot.
async function batchInOneSlot() {
  const store = await RedisVectorStore.fromDocuments(documents, embeddings, { redisClient, indexName: 'lc-batch', keyPrefix: '{lc-batch}:' });
  const nearest = await store.similaritySearchWithScore('cat', 3);
  assert.deepEqual(nearest.map(([{ pageContent, metadata }]) => ({ pageContent, metadata })), documents.slice(0, 3));
  assert.deepEqual(nearest.map(([, distance]) => distance.toFixed(4)), ['0.0000', '0.1056', '0.2929']);
  // The store escapes the quotes in the metadata, so they become part of a value's first and last word.
  assert.deepEqual(years(await store.similaritySearch('cat', 5, ['running', 'loud'])), [2021, 2023, 2024]);
  assert.deepEqual(years(await store.asRetriever(1).invoke('where is the dog?')), [2024]);

  await store.delete({ ids: ['0'] });
  assert.deepEqual(years(await store.similaritySearch('cat', 2)), [2021, 2022]);
  await store.delete({ deleteAll: true });
  assert.equal(await store.checkIndexExists(), false);
  assert.deepEqual(await redisClient.keys('{lc-batch}:*'), []);
}

// The store numbers its keys by the document count in FT.INFO, so a count that is stale or covers only one shard would overwrite documents.
async function oneByOneInAllSlots() {
  const store = new RedisVectorStore(embeddings, { redisClient, indexName: 'lc-spread', indexOptions: { ALGORITHM: 'FLAT', DISTANCE_METRIC: 'L2' }, ttl: 600 });
  for (const document of documents)
    await store.addDocuments([document]);
  assert.deepEqual((await redisClient.keys('doc:lc-spread:*')).sort(), documents.map((_, number) => `doc:lc-spread:${number}`));
  const nearest = await store.similaritySearchWithScore('cat cat dog', 2);
  assert.deepEqual(nearest.map(([document, distance]) => [document.metadata.year, distance]), [[2021, 0], [2020, 2]]);
  assert.equal(await store.dropIndex(true), true);
  assert.equal(await store.dropIndex(), false);
  assert.deepEqual(await redisClient.keys('doc:lc-spread:*'), []);
}

async function typedFilters() {
  const customSchema = [{ name: 'room', type: 'tag' }, { name: 'year', type: 'numeric', options: { sortable: true } }, { name: 'note', type: 'text' }, { name: 'place', type: 'geo' }];
  const store = new FluentRedisVectorStore(embeddings, { redisClient, indexName: 'lc-fluent', customSchema });
  for (const { pageContent, metadata } of documents)
    await store.addDocuments([{ pageContent, metadata: { ...metadata, room: [metadata.room] } }]);
  const find = async filter => years(await store.similaritySearch('cat', 5, filter));
  assert.deepEqual(await find(), [2020, 2021, 2022, 2023, 2024]);
  assert.deepEqual(await find(Tag('room').eq(['living-room', 'yard'])), [2020, 2024]);
  assert.deepEqual(await find(Tag('room').ne('garden').and(Num('year').gt(2020))), [2022, 2024]);
  assert.deepEqual(await find(Num('year').between(2021, 2022).or(Text('note').eq('loud nights'))), [2021, 2022, 2024]);
  assert.deepEqual(await find(Text('note').match('run')), [2021]);
  assert.deepEqual(await find(Text('note').wildcard('even*')), [2022]);
  assert.deepEqual(await find(Text('note').fuzzy('quiat')), [2020, 2022]);
  assert.deepEqual(await find(Geo('place').within(13.4, 52.5, 50, 'km')), [2020, 2021]);
  assert.deepEqual((await store.similaritySearch('fish', 1))[0].metadata, { ...documents[2].metadata, place: [2.35, 48.86] });
  await store.delete({ deleteAll: true });
  assert.equal(await store.checkIndexState(), 'none');
}

await batchInOneSlot();
await oneByOneInAllSlots();
await typedFilters();
await redisClient.quit();
console.log('done');
