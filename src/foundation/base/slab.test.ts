import { expect, test } from 'vitest';
import { allocateOutbound, SlabAllocator, withoutOutboundSlab } from './slab.ts';

test('outbound bytes do not overlap, and those that wait keep no more memory than their own', () => {
  const all = Array.from({ length: 200 }, (_, i) => allocateOutbound(i * 101).fill(i));
  for (const [i, bytes] of all.entries()) {
    const kept = withoutOutboundSlab(bytes);
    expect([kept.length, kept.buffer.byteLength]).toEqual([i * 101, i * 101]);
    expect(kept.every((byte) => byte === i)).toBe(true);
  }
});

test('an allocator copies only bytes that are not its own', () => {
  const slabs = new SlabAllocator();
  const own = slabs.reserve(3);
  expect(slabs.keep(own.bytes, 1, 2)).toMatchObject({ at: 1, end: 3 });
  const { bytes, at, end } = slabs.keep(Uint8Array.of(7, 8, 9), 1, 2);
  expect(bytes).toBe(own.bytes);
  expect([at, ...bytes.subarray(at, end)]).toEqual([3, 8, 9]);
});
