// node-redis runs every command for JSON documents, filters, sketches and time series, with RESP 2 or 3. Commands without a method are sent with sendCommand.
// Usage: node node-redis-modules.mjs PORT PREFIX RESP
import assert from 'node:assert/strict';
import { createClient, RESP_TYPES } from 'redis';

const [port, prefix, resp] = process.argv.slice(2);
const isResp3 = resp === '3';
const client = await createClient({ url: `redis://127.0.0.1:${port}`, RESP: Number(resp), socket: { reconnectStrategy: false } })
  .on('error', error => { throw error; })
  .connect();
const binary = client.withTypeMapping({ [RESP_TYPES.BLOB_STRING]: Buffer });

// The keys of one family share a slot, because some commands take several.
const keys = (family, ...names) => names.map(name => `{${prefix}:${family}}${name}`);

// node-redis returns maps as objects without a prototype. Convert them to plain objects for comparison.
const plain = value => JSON.parse(JSON.stringify(value));

function assertFields(reply, expected) {
  assert.deepEqual(Object.fromEntries(Object.keys(expected).map(name => [name, reply[name]])), expected);
}

async function copyInChunks(family, source, target) {
  for (let part = await binary[family].scanDump(source, 0); part.iterator !== 0; part = await binary[family].scanDump(source, part.iterator))
    assert.equal(await client[family].loadChunk(target, part.iterator, part.chunk), 'OK');
}

async function documents() {
  const { json } = client;
  const [lamp, desk, absent] = keys('json', 'lamp', 'desk', 'absent');
  const first = { name: 'lämp', price: 20, stock: { shop: 3, depot: 40 }, tags: ['red', 'tall'], lit: false };
  assert.equal(await json.set(lamp, '$', first), 'OK');
  assert.equal(await json.set(lamp, '$.name', 'other', { condition: 'NX' }), null);
  assert.deepEqual(plain(await json.get(lamp, { path: '.' })), first);
  assert.deepEqual(plain(await json.get(lamp, { path: ['$.price', '$.tags[-1:]'] })), { '$.price': [20], '$.tags[-1:]': ['tall'] });
  assert.deepEqual(await json.get(lamp, { path: '$.stock[?(@ > 10)]' }), [40]);
  assert.equal(await json.get(absent), null);
  assert.equal(await json.mSet([{ key: desk, path: '$', value: { price: 90 } }, { key: lamp, path: '$.name', value: 'lamp' }]), 'OK');
  assert.deepEqual(await json.mGet([lamp, absent, desk], '$.price'), [[20], null, [90]]);
  assert.deepEqual(await json.type(lamp, { path: '$.*' }), ['string', 'integer', 'object', 'array', 'boolean']);

  assert.deepEqual(await json.numIncrBy(lamp, '$.stock.*', 2), [5, 42]);
  assert.deepEqual(await json.numMultBy(lamp, '$.price', 1.125), [22.5]);
  assert.deepEqual(await client.sendCommand(['JSON.NUMPOWBY', lamp, '$.stock.shop', '2']), isResp3 ? [25] : '[25]');
  assert.deepEqual(await json.toggle(lamp, '$.lit'), [1]);
  assert.deepEqual(await json.strAppend(lamp, 'shade', { path: '$.name' }), [9]);
  assert.deepEqual(await json.strLen(lamp, { path: '$.*' }), [9, null, null, null, null]);

  assert.deepEqual(await json.arrAppend(lamp, '$.tags', 'new', 7), [4]);
  assert.deepEqual(await json.arrInsert(lamp, '$.tags', 1, 'brass'), [5]);
  assert.deepEqual(await json.arrIndex(lamp, '$.tags', 'tall'), [2]);
  assert.deepEqual(await json.arrIndex(lamp, '$.tags', 'tall', { range: { start: 3 } }), [-1]);
  assert.deepEqual(await json.arrPop(lamp, { path: '$.tags' }), [7]);
  assert.deepEqual(await json.arrTrim(lamp, '$.tags', 1, 2), [2]);
  assert.equal(await json.arrLen(lamp, { path: '.tags' }), 2);
  assert.deepEqual(await client.sendCommand(['JSON.RESP', lamp, '$.tags']), [['[', 'brass', 'tall']]);

  assert.equal(await json.merge(lamp, '$.stock', { depot: null, van: 1 }), 'OK');
  assert.deepEqual(await json.objKeys(lamp, { path: '$.stock' }), [['shop', 'van']]);
  assert.deepEqual(await json.objLen(lamp, { path: '$' }), [5]);
  assert.ok((await json.debugMemory(lamp, { path: '$' }))[0] > 0);
  assert.match((await client.sendCommand(['JSON.DEBUG', 'HELP'])).join(), /MEMORY/);
  assert.equal(await json.clear(lamp, { path: '$.stock.*' }), 2);
  assert.equal(await json.del(lamp, { path: '$..van' }), 1);
  assert.equal(await json.forget(desk), 1);
  await assert.rejects(client.sendCommand(['JSON.SET', lamp, '$', '{"name":}']), /line 1 column 9/);
  assert.deepEqual(plain(await json.get(lamp, { path: '$' })), [{ name: 'lampshade', price: 22.5, stock: { shop: 0 }, tags: ['brass', 'tall'], lit: true }]);
}

async function bloomFilters() {
  const { bf } = client;
  const [seen, copy, absent] = keys('bf', 'seen', 'copy', 'absent');
  assert.equal(await bf.reserve(seen, 0.001, 500, { EXPANSION: 4 }), 'OK');
  await assert.rejects(bf.reserve(seen, 0.001, 500), /item exists/);
  assert.equal(await bf.add(seen, 'ash'), true);
  assert.deepEqual(await bf.mAdd(seen, ['ash', 'birch']), [false, true]);
  assert.deepEqual(await bf.insert(seen, ['cedar', 'birch'], { NOCREATE: true }), [true, false]);
  await assert.rejects(bf.insert(absent, ['cedar'], { NOCREATE: true }), /not found/);
  assert.equal(await bf.exists(seen, 'cedar'), true);
  assert.equal(await bf.card(seen), 3);
  assertFields(await bf.info(seen), { Capacity: 500, 'Number of filters': 1, 'Number of items inserted': 3, 'Expansion rate': 4 });
  await copyInChunks('bf', seen, copy);
  assert.deepEqual(await bf.mExists(copy, ['ash', 'oak', 'cedar']), [true, false, true]);
  assert.equal((await client.sendCommand(['BF.DEBUG', copy]))[0], 'size:3');
}

async function cuckooFilters() {
  const { cf } = client;
  const [seen, copy] = keys('cf', 'seen', 'copy');
  assert.equal(await cf.reserve(seen, 1024, { BUCKETSIZE: 4, MAXITERATIONS: 30, EXPANSION: 2 }), 'OK');
  assert.equal(await cf.add(seen, 'ash'), true);
  assert.equal(await cf.addNX(seen, 'ash'), false);
  assert.deepEqual(await cf.insert(seen, ['ash', 'birch']), [true, true]);
  assert.deepEqual(await cf.insertNX(seen, ['birch', 'cedar']), [0, 1]);
  assert.equal(await cf.count(seen, 'ash'), 2);
  assert.equal(await cf.del(seen, 'birch'), true);
  assert.equal(await cf.exists(seen, 'birch'), false);
  assertFields(await cf.info(seen), {
    'Number of buckets': 256, 'Number of filters': 1, 'Number of items inserted': 3, 'Number of items deleted': 1, 'Bucket size': 4, 'Expansion rate': 2, 'Max iterations': 30,
  });
  assert.equal(await client.sendCommand(['CF.COMPACT', seen]), 'OK');
  await copyInChunks('cf', seen, copy);
  assert.deepEqual(await cf.mExists(copy, ['ash', 'birch', 'cedar']), [true, false, true]);
  assert.match(await client.sendCommand(['CF.DEBUG', copy]), /buckets:256 items:3/);
}

async function countMinSketches() {
  const { cms } = client;
  const [monday, tuesday, sum, estimated] = keys('cms', 'monday', 'tuesday', 'sum', 'estimated');
  for (const key of [monday, tuesday, sum])
    assert.equal(await cms.initByDim(key, 500, 4), 'OK');
  assert.deepEqual(await cms.incrBy(monday, [{ item: 'tea', incrementBy: 4 }, { item: 'milk', incrementBy: 1 }]), [4, 1]);
  assert.deepEqual(await cms.incrBy(tuesday, { item: 'tea', incrementBy: 2 }), [2]);
  assert.equal(await cms.merge(sum, [{ name: monday, weight: 1 }, { name: tuesday, weight: 10 }]), 'OK');
  assert.deepEqual(await cms.query(sum, ['tea', 'milk', 'rum']), [24, 1, 0]);
  assertFields(await cms.info(sum), { width: 500, depth: 4, count: 25 });
  assert.equal(await cms.initByProb(estimated, 0.01, 0.01), 'OK');
  assertFields(await cms.info(estimated), { width: 200, depth: 7, count: 0 });
}

async function topK() {
  const { topK } = client;
  const [drinks] = keys('topk', 'drinks');
  assert.equal(await topK.reserve(drinks, 2, { width: 100, depth: 4, decay: 0.75 }), 'OK');
  assert.deepEqual(await topK.add(drinks, ['tea', 'milk']), [null, null]);
  assert.deepEqual(await topK.incrBy(drinks, [{ item: 'tea', incrementBy: 5 }, { item: 'rum', incrementBy: 3 }]), [null, 'milk']);
  assert.deepEqual(await topK.query(drinks, ['tea', 'milk']), [true, false]);
  assert.deepEqual(await topK.count(drinks, ['tea', 'milk', 'gin']), [6, 1, 0]);
  assert.deepEqual(await topK.list(drinks), ['tea', 'rum']);
  assert.deepEqual(await topK.listWithCount(drinks), [{ item: 'tea', count: 6 }, { item: 'rum', count: 3 }]);
  assertFields(await topK.info(drinks), { k: 2, width: 100, depth: 4, decay: 0.75 });
}

async function tDigests() {
  const { tDigest } = client;
  const [times, merged] = keys('tdigest', 'times', 'merged');
  assert.equal(await tDigest.create(times, { COMPRESSION: 200 }), 'OK');
  assert.equal(await tDigest.add(times, [30, 10, 50, 20, 40]), 'OK');
  assert.equal(await tDigest.min(times), 10);
  assert.equal(await tDigest.max(times), 50);
  assert.deepEqual(await tDigest.quantile(times, [0, 0.5, 1]), [10, 30, 50]);
  assert.deepEqual(await tDigest.cdf(times, [5, 30, 60]), [0, 0.5, 1]);
  assert.deepEqual(await tDigest.rank(times, [5, 20, 60]), [-1, 1, 5]);
  assert.deepEqual(await tDigest.revRank(times, [5, 20, 60]), [5, 3, -1]);
  assert.deepEqual(await tDigest.byRank(times, [0, 1, 5]), [10, 20, Infinity]);
  assert.deepEqual(await tDigest.byRevRank(times, [0, 1, 5]), [50, 40, -Infinity]);
  assert.equal(await tDigest.trimmedMean(times, 0, 0.4), 15);
  assert.equal(await tDigest.merge(merged, [times, times], { COMPRESSION: 50 }), 'OK');
  assertFields(await tDigest.info(merged), { Compression: 50, Observations: 10 });
  assert.equal(await tDigest.reset(times), 'OK');
  assert.equal(await tDigest.min(times), NaN);
}

async function timeSeries() {
  const { ts } = client;
  const [heat, hourly] = keys('ts', 'heat', 'hourly');
  const owner = `owner=${prefix}`;
  const samples = (...pairs) => pairs.map(([timestamp, value]) => ({ timestamp, value }));
  assert.equal(await ts.create(heat, { RETENTION: 5000, LABELS: { owner: prefix } }), 'OK');
  assert.equal(await ts.create(hourly, { ENCODING: 'UNCOMPRESSED' }), 'OK');
  assert.equal(await ts.alter(heat, { DUPLICATE_POLICY: 'LAST' }), 'OK');
  assert.equal(await ts.createRule(heat, hourly, 'AVG', 10), 'OK');
  assert.equal(await ts.add(heat, 1, 0.5), 1);
  assert.deepEqual(await ts.mAdd([{ key: heat, timestamp: 2, value: 1.5 }, { key: heat, timestamp: 11, value: 3 }]), [2, 11]);
  assert.equal(await ts.incrBy(heat, 2, { TIMESTAMP: 12 }), 12);
  assert.equal(await ts.decrBy(heat, 1, { TIMESTAMP: 13 }), 13);
  assert.deepEqual([await ts.get(hourly, { LATEST: true })], samples([10, 4]));
  assert.deepEqual(await ts.range(heat, '-', '+', { AGGREGATION: { type: 'MIN', timeBucket: 10 } }), samples([0, 0.5], [10, 3]));
  assert.deepEqual(await ts.revRange(heat, '-', '+', { COUNT: 1 }), samples([13, 4]));
  assert.deepEqual((await ts.mRange(0, 2, owner))[heat], samples([1, 0.5], [2, 1.5]));
  assert.deepEqual((await ts.mRevRange(0, 2, owner))[heat], samples([2, 1.5], [1, 0.5]));
  assert.deepEqual([(await ts.mGet(owner))[heat].sample], samples([13, 4]));
  const labels = { owner: prefix };
  assert.deepEqual({ ...(await ts.mGetWithLabels(owner))[heat].labels }, labels);
  assert.deepEqual({ ...(await ts.mRangeSelectedLabels(0, 2, ['owner', 'room'], owner))[heat].labels }, { ...labels, room: null });
  const group = (await ts.mRangeWithLabelsGroupBy(0, 2, owner, { label: 'owner', REDUCE: 'MAX' }))[owner];
  assert.deepEqual([group.sources, group.samples], [[heat], samples([1, 0.5], [2, 1.5])]);
  const extremes = await ts.rangeMultiAggr(heat, 0, 2, { AGGREGATION: { types: ['MIN', 'MAX'], timeBucket: 10 } });
  assert.deepEqual(extremes, [{ timestamp: 0, values: [0.5, 1.5] }]);
  assert.deepEqual((await ts.infoDebug(heat)).chunks.map(chunk => chunk.samples), [5]);
  assert.deepEqual(await ts.queryIndex(owner), [heat]);
  assert.equal((await ts.info(heat)).totalSamples, 5);
  assert.equal(await ts.del(heat, 12, 13), 2);
  assert.equal(await ts.deleteRule(heat, hourly), 'OK');
}

for (const family of [documents, bloomFilters, cuckooFilters, countMinSketches, topK, tDigests, timeSeries])
  await family();
await client.close();
console.log('done');
