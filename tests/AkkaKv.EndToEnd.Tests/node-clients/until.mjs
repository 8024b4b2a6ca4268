import assert from 'node:assert/strict';
import { setTimeout as pause } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';

const patienceMs = 20_000;

// Repeats the read until it returns the expected result. After the deadline it fails with the difference.
export async function untilEqual(read, expected, what) {
  const deadline = Date.now() + patienceMs;
  let actual;
  while (!isDeepStrictEqual(actual = await read(), expected) && Date.now() < deadline) await pause(10);
  assert.deepEqual(actual, expected, `${what}: ${JSON.stringify(actual)}`);
}
