import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { SharedRingBuffer } from './sharedRingBuffer.ts';

/** The two ends of one ring, as two threads have them. */
function ends(capacityBytes: number): { writer: SharedRingBuffer; reader: SharedRingBuffer } {
  const writer = SharedRingBuffer.create(capacityBytes);
  return { writer, reader: new SharedRingBuffer(writer.shared) };
}

test('chunks are read whole, once and in order, however often the buffer wraps around', async () => {
  await fc.assert(
    fc.property(fc.array(fc.tuple(fc.boolean(), fc.uint8Array({ maxLength: 700 })), { maxLength: 300 }), (acts) => {
      const { writer, reader } = ends(1024);
      const inside: Uint8Array[] = [];
      for (const [isWrite, chunk] of acts) {
        if (isWrite) {
          const used = inside.reduce((sum, one) => sum + one.length + 4, 0);
          const isRoom = used + chunk.length + 4 <= 1024;
          expect(writer.write(chunk)).toBe(isRoom);
          if (isRoom) inside.push(chunk);
        } else {
          expect(reader.read()).toEqual(inside.shift());
        }
      }
    }),
  );
});

test('a sleeping reader is woken once, and a reader never sleeps while the buffer is full', () => {
  const { writer, reader } = ends(1024);
  expect(writer.wakeReader()).toBe(true);
  expect(writer.wakeReader()).toBe(false);
  writer.write(new Uint8Array(3));
  expect(reader.sleep()).toBe(false);
  reader.read();
  expect(reader.sleep()).toBe(true);
  expect(writer.wakeReader()).toBe(true);
});

test('a waiting writer is woken once, when half of the buffer is free', () => {
  const { writer, reader } = ends(1024);
  writer.write(new Uint8Array(600));
  writer.awaitRoom();
  expect(reader.wakeWriter()).toBe(false);
  reader.read();
  expect([reader.wakeWriter(), reader.wakeWriter()]).toEqual([true, false]);
});

test('a size that is not a power of two is refused', () => {
  expect(() => SharedRingBuffer.create(1000)).toThrow(
    'invalid ring buffer size 1000: use a power of two, at least 1024',
  );
});
