import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { ConnectionQueue } from './connectionQueue.ts';
import { deferredMsMax } from './limits.ts';

/** Defers one connection in each turn of a millisecond, while `goesOn` holds. */
async function flood(queue, served, goesOn) {
  let count = 0;
  for (; goesOn(count); count++) {
    const number = count;
    queue.onAccepted();
    queue.defer(() => served.push(number));

    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 1);
    await nextTurn();
  }

  return count;
}

test('connections wait while others are accepted, and are then served in order', async () => {
  const served = [];
  const beganMs = performance.now();
  await flood(new ConnectionQueue(), served, (count) => count < 20);

  const wasOverdue = performance.now() - beganMs >= deferredMsMax;
  expect(served.length === 0 || wasOverdue).toBe(true);
  await expect.poll(() => served).toEqual([...Array(20).keys()]);
});

test('LOAD-3: a flood of connections that never pauses is served too', async () => {
  const served = [];
  const count = await flood(new ConnectionQueue(), served, () => served.length === 0);

  await expect.poll(() => served.length).toBe(count);
});
