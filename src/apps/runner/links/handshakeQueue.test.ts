import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { HandshakeQueue } from './handshakeQueue.ts';
import { handshakesMax, waitingStreamsMax } from './limits.ts';

test('a burst is opened a few at a time, failures free their places, and the surplus is refused', async () => {
  const queue = new HandshakeQueue();
  let running = 0;
  let most = 0;
  const handshake = async () => {
    most = Math.max(most, ++running);
    await nextTurn();
    running--;
    throw new Error('no answer');
  };

  const burst = Array.from({ length: handshakesMax + waitingStreamsMax + 1 }, () => queue.run(handshake));
  const reasons = (await Promise.allSettled(burst)).map(({ reason }) => reason.message);

  expect(reasons.filter((reason) => reason !== 'no answer')).toEqual(['too many streams wait to be opened']);
  expect(most).toBe(handshakesMax);
  expect(queue.isIdle).toBe(true);
});
