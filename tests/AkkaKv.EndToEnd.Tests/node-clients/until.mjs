import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

const patienceMs = 20_000;

// Reads until the result is as expected, and fails with the difference if it does not become so.
export async function untilEqual(read, expected, what) {
  const deadline = Date.now() + patienceMs;
  let actual;
  while (!isDeepStrictEqual(actual = await read(), expected) && Date.now() < deadline) await pause(10);
  assert.deepEqual(actual, expected, `${what}: ${JSON.stringify(actual)}`);
}
