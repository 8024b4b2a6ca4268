// What the key browser knows about each type of value: one entry for each name that TYPE returns.
//   length      the command that counts a value's entries, and their noun
//   describe    instead of `length`: the figures of a value, as pairs of name and text
//   columns     the cells of a row; its first one identifies it
//   lastColumn  a further column, which is shown only if a row of the page has a cell for it, and the text for the other rows
//   read        one step of a Scan, given the text of the `filter` field and the number of rows that the user has changed since the last step
//   add         the fields for a new entry, and its `command`, or a function `write`. Both give a false value if the entry exists. It also creates a key
//   edit        changes a row's second cell, and returns it if the server spells it differently
//   remove      deletes a row
import { inBatches } from './batches.js';
import { label } from './bytes.js';
import { count as countOf, duration, some, timeToLive } from './format.js';
import { pairs } from './resp.js';

const changedMeanwhile = 'It has changed since it was read, so nothing was written. Reload it.';
const value = { name: 'Value', hasLines: true };

export function check(isTrue, message = changedMeanwhile) {
  if (!isTrue) throw new Error(message);
}

const scanWith = (command, toRows) => async (database, key, pattern, cursor, count) => {
  const [next, found] = await database.call(command, key, cursor, 'COUNT', count, ...pattern ? ['MATCH', pattern] : []);
  return [next, toRows(found)];
};

const scanSortedSet = scanWith('ZSCAN', pairs);
const scanHash = scanWith('HSCAN', pairs);

/** A field that expires has its TTL as a third cell. A user who may not run HPTTL still sees the fields. */
async function readHash(database, key, ...step) {
  const [next, rows] = await scanHash(database, key, ...step);
  const ttlsMs = [];
  for (const names of inBatches(rows.map(([name]) => name))) {
    const [reply] = await database.pipeline([['HPTTL', key, 'FIELDS', names.length, ...names]]);
    ttlsMs.push(...Array.isArray(reply) ? reply : names.map(() => -1));
  }
  return [next, rows.map((row, index) => (ttlsMs[index] >= 0 ? [...row, timeToLive(ttlsMs[index])] : row))];
}

/** A type whose entries are read by position. */
const readByIndex = range => async (database, key, first, cursor, count) => {
  check(/^\d*$/.test(first), 'Expected the index to start at, such as 500000.');
  const start = Number(cursor) || Number(first);
  const rows = await range(database, key, start, start + count - 1);
  return [rows.length < count ? '0' : `${start + count}`, rows];
};

const readRanks = readByIndex(async (database, key, start, end) => pairs(await database.call('ZRANGE', key, start, end, 'WITHSCORES')));

/** Reads up to `count` rows from a position on. The last possible position ends the scan, because the server would refuse the next. */
const readFrom = (hint, last, range) => async (database, key, first, cursor, count) => {
  check(/^\d*$/.test(first), hint);
  const rows = await range(database, key, cursor === '0' ? first || '0' : cursor, last, count);
  return [rows.length < count || rows.at(-1)[0] === last ? '0' : `${BigInt(rows.at(-1)[0]) + 1n}`, rows];
};

/** A sample as a row. The server spells 0.1 as 1E-1. */
function sampleRow([time, text]) {
  const date = new Date(Number(time));
  return [`${time}`, Number.isFinite(Number(text)) ? `${Number(text)}` : text, date.getTime() >= 0 ? date.toISOString().slice(0, -1).replace('T', ' ') : '–'];
}

const readSample = async (database, key, time) => (await database.call('TS.RANGE', key, time, time)).map(sampleRow)[0]?.[1];

/** A type that only describes itself. */
const summary = (name, command) => ({
  name,
  columns: ['Property', 'Value'],
  noun: 'figure',
  read: async (database, key) => ['0', pairs(await database.call(command, key)).map(pair => pair.map(String))],
});

export const types = {
  string: { name: 'string', length: ['STRLEN', 'byte'], add: { fields: [value], command: (key, text) => ['SET', key, text, 'NX'] } },
  'ReJSON-RL': { name: 'JSON', add: { fields: [{ ...value, name: 'Document' }], command: (key, text) => ['JSON.SET', key, '$', text, 'NX'] } },
  hash: {
    name: 'hash',
    length: ['HLEN', 'field'],
    columns: ['Field', 'Value'],
    lastColumn: ['TTL>', 'none'],
    filter: 'Pattern of fields',
    read: readHash,
    add: { fields: [{ name: 'Field' }, value], command: (key, name, text) => ['HSETNX', key, name, text] },
    async edit(database, key, [name, old], text) {
      check(await database.call('HGET', key, name) === old);
      check(await database.call('HSETEX', key, 'FXX', 'KEEPTTL', 'FIELDS', 1, name, text) === 1);
    },
    remove: (database, key, [name]) => database.call('HDEL', key, name),
  },
  list: {
    name: 'list',
    length: ['LLEN', 'item'],
    columns: ['Index', 'Value'],
    filter: 'Start at index',
    read: readByIndex(async (database, key, start, end) => (await database.call('LRANGE', key, start, end)).map((item, at) => [`${start + at}`, item])),
    add: { fields: [value], command: (key, text) => ['RPUSH', key, text] },
    // Other clients shift a list's indexes, so these need a transaction.
    edit: async (database, key, [index, old], text) => check(await database.writeIf(key, ['LINDEX', key, index], old, [['LSET', key, index, text]])),
    async remove(database, key, [index, old]) {
      const marker = `deleted ${crypto.getRandomValues(new Uint32Array(4))}`;
      // A transaction does not roll back, but one that has a command that the user may not run is discarded whole.
      check(await database.writeIf(key, ['LINDEX', key, index], old, [['LSET', key, index, marker], ['LREM', key, 1, marker]]));
    },
    shiftsOnRemove: true,
  },
  set: {
    name: 'set',
    length: ['SCARD', 'member'],
    columns: ['Member'],
    filter: 'Pattern of members',
    read: scanWith('SSCAN', members => members.map(member => [member])),
    add: { fields: [{ name: 'Member' }], command: (key, member) => ['SADD', key, member] },
    remove: (database, key, [member]) => database.call('SREM', key, member),
  },
  zset: {
    name: 'sorted set',
    length: ['ZCARD', 'member'],
    columns: ['Member', 'Score>'],
    filter: 'Pattern of members',
    // Each change of the user may have lowered the later ranks by one. Members that are read twice are shown once.
    read: (database, key, pattern, cursor, count, changes) => (pattern
      ? scanSortedSet(database, key, pattern, cursor, count)
      : readRanks(database, key, '', Math.max(0, cursor - changes), count)),
    add: { fields: [{ name: 'Member' }, { name: 'Score', value: '0' }], command: (key, member, score) => ['ZADD', key, 'NX', score, member] },
    async edit(database, key, [member, old], score) {
      check(await database.call('ZSCORE', key, member) === old);
      await database.call('ZADD', key, 'XX', score, member);
      return database.call('ZSCORE', key, member);
    },
    remove: (database, key, [member]) => database.call('ZREM', key, member),
  },
  stream: {
    name: 'stream',
    length: ['XLEN', 'item'],
    columns: ['ID', 'Fields'],
    filter: 'Start at ID',
    async read(database, key, first, cursor, count) {
      const entries = await database.call('XRANGE', key, cursor === '0' ? first || '-' : cursor, '+', 'COUNT', count);
      return [entries.length < count ? '0' : `(${entries.at(-1)[0]}`, entries];
    },
    add: { fields: [{ name: 'Field' }, value], command: (key, name, text) => ['XADD', key, '*', name, text] },
    remove: (database, key, [id]) => database.call('XDEL', key, id),
  },
  array: {
    name: 'array',
    length: ['ARCOUNT', 'element'],
    columns: ['Index', 'Value'],
    filter: 'Start at index',
    read: readFrom('Expected the index to start at, such as 500000.', '18446744073709551614', async (database, key, start, end, count) =>
      (await database.call('ARSCAN', key, start, end, 'LIMIT', count)).map(([index, text]) => [`${index}`, text])),
    add: {
      fields: [{ name: 'Index', value: '0' }, value],
      write: (database, key, index, text) => database.writeIf(key, ['ARGET', key, index], null, [['ARSET', key, index, text]]),
    },
    async edit(database, key, [index, old], text) {
      check(await database.call('ARGET', key, index) === old);
      await database.call('ARSET', key, index, text);
    },
    remove: (database, key, [index]) => database.call('ARDEL', key, index),
  },
  vectorset: {
    name: 'vector set',
    length: ['VCARD', 'element'],
    columns: ['Element', 'Attributes'],
    filter: 'Start at element',
    async read(database, key, first, cursor, count) {
      const names = await database.call('VRANGE', key, cursor === '0' ? `[${first}`.replace(/^\[$/, '-') : cursor, '+', count);
      const attributes = await database.pipeline(names.map(name => ['VGETATTR', key, name]));
      const rows = names.map((name, index) => [name, typeof attributes[index] === 'string' ? attributes[index] : '']);
      return [names.length < count ? '0' : `(${names.at(-1)}`, rows];
    },
    edit: async (database, key, [name], text) => check(await database.call('VSETATTR', key, name, text) === 1),
    remove: (database, key, [name]) => database.call('VREM', key, name),
  },
  'TSDB-TYPE': {
    name: 'time series',
    async describe(database, key) {
      const { totalSamples, retentionTime, labels, sourceKey, rules } = Object.fromEntries(pairs(await database.call('TS.INFO', key)));
      return [
        ['Length', countOf(totalSamples, 'sample')],
        ['Retention', retentionTime === 0 ? 'for ever' : retentionTime < 1000 ? `${retentionTime} ms` : duration(retentionTime / 1000)],
        ['Labels', some(labels.map(([name, text]) => `${label(name, 40)}=${label(text, 40)}`), 10)],
        ['Source', sourceKey === null ? '' : label(sourceKey, 60)],
        ['Rules', some(rules.map(([destination, ms, kind]) => `${kind.toLowerCase()} of ${ms} ms to ${label(destination, 60)}`), 5)],
      ].filter(([, text]) => text);
    },
    columns: ['Time (ms)', 'Value>', 'Date (UTC)'],
    hasShortCells: true,
    noun: 'sample',
    filter: 'Start at time (ms)',
    read: readFrom('Expected a time in milliseconds, such as 1700000000000.', '9223372036854775807', async (database, key, start, end, count) =>
      (await database.call('TS.RANGE', key, start, end, 'COUNT', count)).map(sampleRow)),
    add: {
      fields: [{ name: 'Time (ms, or * for now)', value: '*' }, { name: 'Value' }],
      async write(database, key, time, text) {
        // The reply is the time, which may be 0.
        await database.call('TS.ADD', key, time, text, 'ON_DUPLICATE', 'BLOCK');
        return true;
      },
    },
    async edit(database, key, [time, old], text) {
      check(await readSample(database, key, time) === old);
      await database.call('TS.ADD', key, time, text, 'ON_DUPLICATE', 'LAST');
      return readSample(database, key, time);
    },
    remove: (database, key, [time]) => database.call('TS.DEL', key, time, time),
  },
  trietype0: {
    name: 'suggestions',
    columns: ['Text', 'Payload'],
    noun: 'suggestion',
    filter: 'Begins with',
    async read(database, key, prefix, cursor, count) {
      const found = await database.call('FT.SUGGET', key, prefix || '', 'MAX', count, 'WITHPAYLOADS');
      return ['0', found.flatMap((text, index) => (index % 2 === 0 ? [[text, found[index + 1] ?? '']] : []))];
    },
    remove: (database, key, [text]) => database.call('FT.SUGDEL', key, text),
  },
  'MBbloom--': summary('Bloom filter', 'BF.INFO'),
  MBbloomCF: summary('cuckoo filter', 'CF.INFO'),
  'CMSk-TYPE': summary('count-min sketch', 'CMS.INFO'),
  'TopK-TYPE': summary('top-k', 'TOPK.INFO'),
  'TDIS-TYPE': summary('t-digest', 'TDIGEST.INFO'),
};

export const addEntry = (database, { command, write }, key, values) => (write ? write(database, key, ...values) : database.call(...command(key, ...values)));

export const typeName = type => types[type]?.name ?? type;

/** The type, TTL and size of each key. What the user may not read is null. */
export async function describeKeys(database, keys) {
  const replies = [];
  for (const batch of inBatches(keys)) {
    replies.push(...await database.pipeline(batch.flatMap(key => [['TYPE', key], ['PTTL', key], ['MEMORY', 'USAGE', key]])));
  }
  return keys.map((key, index) => {
    const own = replies.slice(3 * index, 3 * index + 3);
    const [type, ttlMs, size] = own.map(reply => (reply instanceof Error ? null : reply));
    return { key, type, ttlMs, size, refusal: type === null ? own[0] : null };
  });
}
