// A LangGraph graph keeps its checkpoints and its long-term memory in the server.
// Usage: node langgraph-redis.mjs PORT
import assert from 'node:assert/strict';
import { Annotation, END, START, StateGraph } from '@langchain/langgraph';
import { RedisSaver } from '@langchain/langgraph-checkpoint-redis';
import { RedisStore } from '@langchain/langgraph-checkpoint-redis/store';
import { createClient } from 'redis-4';
import { dimensions, FakeEmbeddings } from './fake-embeddings.mjs';

const url = `redis://127.0.0.1:${process.argv[2]}`;

// If the library cannot create an index, it only logs an error. Make that fail the test.
console.error = (...words) => assert.fail(words.join(' '));

async function checkpoints() {
  const State = Annotation.Root({ said: Annotation({ reducer: (earlier, more) => earlier.concat(more), default: () => [] }) });
  const compile = checkpointer => new StateGraph(State)
    .addNode('answer', state => ({ said: [`heard ${state.said.at(-1)}`] }))
    .addEdge(START, 'answer')
    .addEdge('answer', END)
    .compile({ checkpointer });
  const [ann, bob] = ['ann-1', 'bob-1'].map(thread_id => ({ configurable: { thread_id } }));

  const first = await RedisSaver.fromUrl(url);
  await compile(first).invoke({ said: ['hello'] }, ann);
  await compile(first).invoke({ said: ['hi'] }, bob);
  await first.end();

  // This saver finds the indexes already created, as an application does after a restart.
  const saver = await RedisSaver.fromUrl(url);
  const graph = compile(saver);
  assert.deepEqual(await graph.invoke({ said: ['again'] }, ann), { said: ['hello', 'heard hello', 'again', 'heard again'] });
  const steps = async (thread, options) => {
    const found = [];
    for await (const checkpoint of saver.list(thread, options))
      found.push(checkpoint.metadata.step);
    return found.sort((left, right) => left - right);
  };
  assert.deepEqual(await steps(ann), [-1, 0, 1, 2, 3, 4]);
  assert.deepEqual(await steps(ann, { filter: { source: 'input' } }), [-1, 2]);
  assert.deepEqual(await steps(bob, { filter: { step: 1 } }), [1]);

  await saver.deleteThread('ann-1');
  assert.deepEqual(await steps(ann), []);
  assert.deepEqual((await graph.getState(bob)).values, { said: ['hi', 'heard hi'] });
  await saver.deleteThread('bob-1');
  await saver.end();
}

async function memory() {
  const store = await RedisStore.fromConnString(url, { index: { dims: dimensions, embed: new FakeEmbeddings(), fields: ['text'] } });
  await store.put(['users', 'ann'], 'pet-1', { text: 'has a dog', since: 2019 });
  await store.put(['users', 'ann'], 'pet-1', { text: 'has a cat', since: 2020 });
  await store.put(['users', 'ann'], 'pet-2', { text: 'has a cat and a fish', since: 2022 });
  await store.put(['users', 'bob'], 'pet-3', { text: 'has a bird', since: 2023 });
  await store.put(['shops'], 'stock', { text: 'sells a cat', since: 2001 });
  const keys = async (namespace, options) => (await store.search(namespace, options)).map(item => item.key);

  assert.deepEqual((await store.get(['users', 'ann'], 'pet-1')).value, { text: 'has a cat', since: 2020 });
  assert.deepEqual((await keys(['users', 'ann'])).sort(), ['pet-1', 'pet-2']);
  assert.deepEqual(await keys(['users'], { filter: { since: { $gt: 2022 } } }), ['pet-3']);
  const nearest = await store.search(['users'], { query: 'cat', limit: 2 });
  assert.deepEqual(nearest.map(item => [item.key, item.score.toFixed(3)]).sort(), [['pet-1', '1.000'], ['pet-2', '0.854']]);
  assert.deepEqual(await store.listNamespaces(), [['shops'], ['users', 'ann'], ['users', 'bob']]);

  await store.delete(['users', 'ann'], 'pet-1');
  assert.equal(await store.get(['users', 'ann'], 'pet-1'), null);
  assert.deepEqual(await keys(['users'], { query: 'cat', limit: 1 }), ['pet-2']);

  const client = await createClient({ url }).connect();
  for (const index of await client.ft._list())
    if (/^(store|checkpoint)/.test(index))
      await client.ft.dropIndex(index, { DD: true });
  await client.quit();
  // The library tells a missing index from a failure by the error's text.
  assert.equal(await store.get(['users', 'ann'], 'pet-2'), null);
  await store.close();
}

await checkpoints();
await memory();
console.log('done');
