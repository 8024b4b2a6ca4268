// Reads and sends many names in steps that stay within the limits of a request and its replies.
import { orThrow, TooLargeError } from './connection.js';

/** A request may have 1 MB. This leaves room for three commands with each name. */
const batchBytesMax = 256 * 1024;
const batchNamesMax = 1000;

/** A scan takes smaller steps than the key browser's, because all keys of a step may match. */
const scanStep = 1000;

const sampleStep = 100;

/** Splits names into lists that each fit into one request. */
export function* inBatches(names) {
  let [batch, size] = [[], 0];
  for (const name of names) {
    if (batch.length === batchNamesMax || (batch.length > 0 && size + name.length > batchBytesMax)) {
      yield batch;
      [batch, size] = [[], 0];
    }
    batch.push(name);
    size += name.length;
  }
  if (batch.length > 0) yield batch;
}

/** The replies to one command for each key. Those that are errors are returned as such. */
export async function callForEach(database, keys, command) {
  const replies = [];
  for (const batch of inBatches(keys)) replies.push(...await database.pipeline(batch.map(key => [...command, key])));
  return replies;
}

/** Yields the keys of each step of a SCAN with these options, about how many keys the server has looked at so far, and whether the step is the last. */
export async function* scanKeys(database, options = []) {
  for (let cursor = '0', step = scanStep, searched = 0, isLast = false; !isLast;) {
    let keys;
    try {
      [cursor, keys] = await database.call('SCAN', cursor, 'COUNT', step, ...options);
    } catch (error) {
      if (!(error instanceof TooLargeError) || step === 1) throw error;
      step = Math.ceil(step / 10);
      continue;
    }
    [searched, isLast] = [searched + step, cursor === '0'];
    yield { keys, searched, isLast };
  }
}

/**
 * Yields `size` random keys in batches. The start of a SCAN would be no sample, because it has the keys of the first shard only.
 * Each batch is drawn in small steps, because a router may answer a whole pipeline from one shard.
 */
export async function* sampleKeys(database, size) {
  const replies = [];
  for (let drawn = 0; drawn < size; drawn += sampleStep) {
    replies.push(...await database.pipeline(Array.from({ length: sampleStep }, () => ['RANDOMKEY'])));
    if (replies.length >= batchNamesMax || drawn + sampleStep >= size) yield { keys: replies.splice(0).map(orThrow).filter(key => key !== null) };
  }
}

/** The pattern of SCAN for the keys that begin with these bytes. */
export const patternOfPrefix = prefix => `${prefix.replace(/[*?[\]\\]/g, '\\$&')}*`;
