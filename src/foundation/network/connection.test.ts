import { Duplex } from 'node:stream';
import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { joinStreams } from './connection.ts';
import { turnBytesMax } from './limits.ts';

const chunks = 40;

/** Returns the bytes that arrive in each turn of the event loop, and the most that have waited for the receiver. */
async function transfer(confirm) {
  let left = chunks;
  let bytes = 0;
  const read = () => from.push(left-- > 0 ? Buffer.alloc(turnBytesMax) : null);
  const write = (chunk, _encoding, done) => {
    bytes += chunk.length;
    confirm(done);
  };

  const from = new Duplex({ read, write });
  const to = new Duplex({ read: () => undefined, write });
  joinStreams(from, to);

  const turns = [];
  let waitingBytes = 0;
  while (!to.writableFinished) {
    await nextTurn();
    turns.push(bytes);
    bytes = 0;
    waitingBytes = Math.max(waitingBytes, to.writableLength);
  }

  expect(turns.reduce((sum, one) => sum + one)).toBe(chunks * turnBytesMax);
  return { turnBytes: Math.max(...turns), waitingBytes };
}

test('a bulk transfer leaves each turn of the event loop to others', async () => {
  expect((await transfer((done) => done())).turnBytes).toBeLessThanOrEqual(2 * turnBytesMax);
});

test('it still waits for a slow receiver', async () => {
  expect((await transfer((done) => setTimeout(done, 1))).waitingBytes).toBeLessThanOrEqual(turnBytesMax);
});
