// redis-om keeps entities as hashes and as JSON documents, and finds them by every type of field.
// Usage: node redis-om.mjs PORT
import assert from 'node:assert/strict';
import { createClient } from 'redis-4';
import { EntityId, Repository, Schema } from 'redis-om';

const client = await createClient({ url: `redis://127.0.0.1:${process.argv[2]}`, socket: { reconnectStrategy: false } })
  .on('error', error => { throw error; })
  .connect();

const fields = {
  title: { type: 'text', sortable: true },
  artist: { type: 'string' },
  year: { type: 'number', sortable: true },
  genres: { type: 'string[]' },
  live: { type: 'boolean' },
  bought: { type: 'date', sortable: true },
  studio: { type: 'point' },
};
const album = (title, artist, year, genres, live, longitude, latitude) =>
  ({ title, artist, year, genres, live, bought: new Date(Date.UTC(year + 1, 0, 1)), studio: { longitude, latitude } });
const albums = {
  a: album('Running with Wolves', 'The Blue-Green Band', 1984, ['rock', 'folk'], false, 13.4, 52.52),
  b: album('Wolves of the North', 'Ann & Bob', 1991, ['hard rock'], true, 13.06, 52.4),
  c: album('A Quiet Run', 'Ann & Bob', 2003, ['folk', 'jazz'], false, 2.35, 48.86),
  d: album('Northern Lights', 'Cleo', 2015, ['jazz'], true, -0.13, 51.51),
  e: album('Lights Out', 'Cleo', 2020, ['rock'], false, 12.5, 41.9),
};
const ids = entities => entities.map(entity => entity[EntityId]).join('');

async function use(dataStructure) {
  const name = `om-${dataStructure}`;
  const repository = new Repository(new Schema(name, fields, { dataStructure }), client);
  // Each of these calls may drop the index, and recognises a missing index by the error's text.
  await repository.dropIndex();
  await repository.createIndex();
  await repository.createIndex();
  for (const [id, entity] of Object.entries(albums))
    await repository.save(id, entity);

  const where = field => repository.search().where(field);
  const found = async search => ids(await search.sortAscending('year').return.all());
  assert.equal(await repository.search().return.count(), 5);
  assert.deepEqual(Object.fromEntries(Object.entries(await where('year').equals(1984).return.first())), albums.a);
  assert.equal(await found(where('artist').equals('Ann & Bob')), 'bc');
  assert.equal(await found(where('artist').equals('The Blue-Green Band').or('year').greaterThan(2015)), 'ae');
  assert.equal(await found(where('year').between(1990, 2015).and('live').is.true()), 'bd');
  assert.equal(await found(where('genres').containsOneOf('hard rock', 'jazz').and('artist').does.not.equal('Cleo')), 'bc');
  assert.equal(await found(where('bought').before(new Date(Date.UTC(2000, 0, 1)))), 'ab');
  assert.equal(await found(where('title').matches('run')), 'ac');
  assert.equal(await found(where('title').matches('north*')), 'bd');
  assert.equal(await found(where('title').matchesExactly('northern lights')), 'd');
  assert.equal(await found(where('title').matches('wolvas', { fuzzyMatching: true, levenshteinDistance: 1 })), 'ab');
  assert.equal(await found(where('studio').inRadius(circle => circle.origin(13.4, 52.5).radius(50).kilometers)), 'ab');
  assert.equal(await found(repository.searchRaw('@year:[2000 +inf] -@genres:{rock}')), 'cd');

  assert.equal(ids(await repository.search().sortDescending('bought').return.page(1, 3)), 'dcb');
  assert.equal(ids(await repository.search().sortAscending('title').return.all({ pageSize: 2 })), 'cedab');
  assert.equal(await repository.search().return.maxId('year'), 'e');
  assert.deepEqual((await where('live').is.false().return.allIds({ pageSize: 2 })).sort(), ['a', 'c', 'e']);

  await repository.save('a', { ...albums.a, year: 2024 });
  await repository.remove('b', 'c');
  assert.equal(await found(repository.search()), 'dea');

  // A changed schema replaces the index, and the new index contains the existing entities.
  const changed = new Repository(new Schema(name, { ...fields, artist: { type: 'text' } }, { dataStructure, useStopWords: 'OFF' }), client);
  await changed.createIndex();
  assert.equal(await found(changed.search().where('artist').matches('the')), 'a');

  await changed.remove('a', 'd', 'e');
  await changed.dropIndex();
  await assert.rejects(changed.search().return.count(), /no such index/);
}

await use('HASH');
await use('JSON');
await client.quit();
console.log('done');
