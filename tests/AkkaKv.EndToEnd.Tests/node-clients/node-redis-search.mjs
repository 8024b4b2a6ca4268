// node-redis creates, changes and searches indexes, with RESP 2 or 3.
// Usage: node node-redis-search.mjs PORT RESP
import assert from 'node:assert/strict';
import { createClient } from 'redis';

const [port, resp] = process.argv.slice(2);
const client = await createClient({ url: `redis://127.0.0.1:${port}`, RESP: Number(resp), socket: { reconnectStrategy: false } })
  .on('error', error => { throw error; })
  .connect();
const { ft } = client;
const [index, alias, prefix] = ['index', 'alias', ''].map(name => `node-search-${resp}:${name}`);

// node-redis returns maps as objects without a prototype. Convert them to plain objects for comparison.
const plain = value => JSON.parse(JSON.stringify(value));
const names = reply => reply.documents.map(document => document.id.slice(prefix.length));
const bytes = (...vector) => Buffer.from(new Float32Array(vector).buffer);

const products = {
  lamp: { title: 'bright reading lamp', kind: 'light', price: 20, stock: 3, embedding: [0, 0] },
  torch: { title: 'torch that reads maps', kind: 'light', price: 10, stock: 0, embedding: [1, 0] },
  desk: { title: 'oak desk', kind: 'furniture', price: 200, stock: 1, embedding: [0, 2] },
  chair: { title: 'oak chair for reading', kind: 'furniture', price: 80, stock: 0, embedding: [3, 0] },
  rug: { title: 'wool rug', kind: 'textile', price: 50, stock: 7, embedding: [4, 4] },
};
const schema = {
  '$.title': { type: 'TEXT', AS: 'title', PHONETIC: 'dm:en' },
  '$.kind': { type: 'TAG', AS: 'kind' },
  '$.price': { type: 'NUMERIC', AS: 'price', SORTABLE: true },
  '$.embedding': { type: 'VECTOR', AS: 'embedding', ALGORITHM: 'HNSW', TYPE: 'FLOAT32', DIM: 2, DISTANCE_METRIC: 'L2' },
};

async function create() {
  assert.equal(await ft.create(index, schema, { ON: 'JSON', PREFIX: prefix }), 'OK');
  await assert.rejects(ft.create(index, schema), /Index already exists/);
  for (const [name, product] of Object.entries(products))
    await client.json.set(prefix + name, '$', product);
  assert.ok((await ft._list()).includes(index));
  const info = await ft.info(index);
  assert.deepEqual([info.index_name, Number(info.num_docs), info.index_definition.key_type], [index, 5, 'JSON']);
  assert.deepEqual(info.attributes.map(field => [field.attribute, field.type]), Object.values(schema).map(field => [field.AS, field.type]));
}

async function search() {
  assert.deepEqual(plain((await ft.search(index, 'rug')).documents), [{ id: `${prefix}rug`, value: products.rug }]);
  const page = await ft.search(index, 'read', { SORTBY: { BY: 'price', DIRECTION: 'DESC' }, LIMIT: { from: 1, size: 2 }, RETURN: ['price'] });
  assert.deepEqual([page.total, names(page), plain(page.documents[0].value)], [3, ['lamp', 'torch'], { price: '20' }]);
  const scored = await ft.search(index, 'oak | chair', { WITHSCORES: true });
  assert.deepEqual(names(scored), ['chair', 'desk']);
  assert.ok(scored.documents[0].score > scored.documents[1].score && scored.documents[1].score > 0);
  const bare = await ft.searchNoContent(index, '@kind:{$kind} @price:[(10 +inf]', { PARAMS: { kind: 'light' } });
  assert.deepEqual([bare.total, bare.documents], [1, [`${prefix}lamp`]]);
  const nearest = await ft.search(index, '(-@kind:{light})=>[KNN 2 @embedding $to AS distance]', { PARAMS: { to: bytes(0, 0) }, SORTBY: 'distance', RETURN: ['distance'] });
  assert.deepEqual([names(nearest), nearest.documents.map(document => document.value.distance)], [['desk', 'chair'], ['4', '9']]);
  await assert.rejects(ft.search(index, '@price:[1'), /Syntax error at offset/);
}

async function aggregate() {
  const groups = await ft.aggregate(index, '*', {
    STEPS: [
      { type: 'GROUPBY', properties: '@kind', REDUCE: [{ type: 'COUNT', AS: 'count' }, { type: 'AVG', property: '@price', AS: 'mean' }] },
      { type: 'FILTER', expression: '@count > 1' },
      { type: 'APPLY', expression: 'upper(@kind)', AS: 'kind' },
      { type: 'SORTBY', BY: { BY: '@mean', DIRECTION: 'DESC' } },
    ],
  });
  assert.deepEqual(plain(groups.results), [{ kind: 'FURNITURE', count: '2', mean: '140' }, { kind: 'LIGHT', count: '2', mean: '15' }]);

  const open = () => ft.aggregateWithCursor(index, '*', { STEPS: [{ type: 'SORTBY', BY: '@price' }], COUNT: 2 });
  const prices = [];
  for (let batch = await open(); ; batch = await ft.cursorRead(index, batch.cursor)) {
    prices.push(...batch.results.map(row => Number(row.price)));
    if (batch.cursor === 0)
      break;
  }
  assert.deepEqual(prices, [10, 20, 50, 80, 200]);
  const { cursor } = await open();
  assert.equal(await ft.cursorDel(index, cursor), 'OK');
  await assert.rejects(ft.cursorRead(index, cursor), /Cursor not found/);
}

async function fuse() {
  const VSIM = { field: '@embedding', vector: '$to' };
  const both = { SEARCH: { query: 'oak' }, VSIM, PARAMS: { to: bytes(0, 2) } };
  const ranked = await ft.hybrid(index, { ...both, LIMIT: { offset: 0, count: 2 } });
  assert.deepEqual([ranked.totalResults, ranked.warnings, ranked.results.map(row => row.__key)], [5, [], [`${prefix}desk`, `${prefix}chair`]]);
  const groups = await ft.hybrid(index, {
    ...both,
    VSIM: { ...VSIM, method: { type: 'KNN', K: 1 }, FILTER: '@kind:{light}' },
    COMBINE: { method: { type: 'LINEAR', ALPHA: 0.5, BETA: 0.5 }, YIELD_SCORE_AS: 'sum' },
    LOAD: ['@kind'],
    GROUPBY: { fields: '@kind', REDUCE: { type: 'COUNT', AS: 'count' } },
    SORTBY: { fields: [{ field: '@count', direction: 'DESC' }] },
  });
  assert.deepEqual(plain(groups.results), [{ kind: 'furniture', count: '2' }, { kind: 'light', count: '1' }]);
}

async function helpWithWords() {
  const marked = await ft.search(index, 'desque', { RETURN: ['title'], HIGHLIGHT: { TAGS: { open: '[', close: ']' } }, DIALECT: 2 });
  assert.deepEqual(marked.documents.map(document => document.value.title), ['oak [desk]']);
  assert.deepEqual([...await ft.tagVals(index, 'kind')], ['furniture', 'light', 'textile']);
  assert.equal(await ft.synUpdate(index, 'floor', ['carpet', 'rug']), 'OK');
  assert.deepEqual(plain(await ft.synDump(index)), { carpet: ['floor'], rug: ['floor'] });
  assert.deepEqual(names(await ft.search(index, 'carpet', { EXPANDER: 'SYNONYM' })), ['rug']);

  const dictionary = `${prefix}words`;
  assert.equal(await ft.dictAdd(dictionary, 'lamb'), 1);
  assert.deepEqual([...await ft.dictDump(dictionary)], ['lamb']);
  assert.deepEqual(
    await ft.spellCheck(index, 'lamx', { TERMS: { mode: 'INCLUDE', dictionary } }),
    [{ term: 'lamx', suggestions: [{ score: 0.2, suggestion: 'lamp' }, { score: 0, suggestion: 'lamb' }] }]);
  assert.equal(await ft.dictDel(dictionary, 'lamb'), 1);

  const hints = `${prefix}hints`;
  assert.equal(await ft.sugAdd(hints, 'oak desk', 2, { PAYLOAD: 'desk' }), 1);
  assert.deepEqual(await ft.sugGet(hints, 'oal', { FUZZY: true }), ['oak desk']);
  const [hint] = await ft.sugGetWithScoresWithPayloads(hints, 'oak');
  assert.deepEqual([hint.suggestion, hint.score > 0, hint.payload], ['oak desk', true, 'desk']);
  assert.deepEqual([await ft.sugLen(hints), await ft.sugDel(hints, 'oak desk')], [1, 1]);
}

async function inspect() {
  assert.match(await ft.explain(index, '@price:[1 2]'), /^NUMERIC/);
  assert.match((await ft.explainCli(index, '@price:[1 2]'))[0], /^NUMERIC/);
  assert.deepEqual(names((await ft.profileSearch(index, 'torch')).results), ['torch']);
  assert.deepEqual(plain((await ft.profileAggregate(index, 'torch', { LOAD: '@price' })).results.results), [{ price: '10' }]);
  const { TIMEOUT } = await ft.configGet('TIMEOUT');
  assert.equal(await ft.configSet('TIMEOUT', TIMEOUT), 'OK');
}

async function change() {
  assert.equal(await ft.alter(index, { '$.stock': { type: 'NUMERIC', AS: 'stock' } }), 'OK');
  assert.equal(await ft.aliasAdd(alias, index), 'OK');
  assert.equal(await ft.aliasUpdate(alias, index), 'OK');
  assert.deepEqual(names(await ft.search(alias, '@stock:[0 0]', { SORTBY: 'price' })), ['torch', 'chair']);
  assert.equal(await ft.aliasDel(alias), 'OK');
  await assert.rejects(ft.search(alias, '*'), /no such index/);
  assert.equal(await ft.dropIndex(index, { DD: true }), 'OK');
  assert.deepEqual(await client.keys(`${prefix}*`), []);
}

await create();
await search();
await aggregate();
await fuse();
await helpWithWords();
await inspect();
await change();
await client.close();
console.log('done');
