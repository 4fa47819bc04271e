import { expect, test } from 'vitest';
import { Random } from './random.ts';
import { Reader } from './reader.ts';
import { bytes as copiedBytes, list, sharedBytes } from './schema.ts';
import { Writer } from './writer.ts';

test('numbers are written completely if the buffer has to grow for them', () => {
  for (let filled = 0; filled < 16; filled++) {
    const writer = new Writer(8);
    for (let i = 0; i < filled; i++) writer.u8(1);
    writer.u16(40_000);
    writer.u32(4_000_000_000);
    writer.f64(-0.5);
    writer.i64(-(2n ** 63n));
    writer.varint(2 ** 53 - 1);
    const reader = new Reader(writer.take(), filled);
    expect([reader.u16(), reader.u32(), reader.f64(), reader.i64(), reader.varint()]).toEqual([
      40_000,
      4_000_000_000,
      -0.5,
      -(2n ** 63n),
      2 ** 53 - 1,
    ]);
    expect(reader.remaining).toBe(0);
  }
});

const bytes = { write: (writer: Writer, value: Uint8Array) => writer.raw(value) };

test('a value after its length is read back, however many bytes the length takes', () => {
  for (const length of [0, 1, 127, 128, 16_383, 16_384, 70_000]) {
    const value = Uint8Array.from({ length }, (_, i) => i % 251);
    const writer = new Writer(8);
    writer.u8(7);
    expect(writer.sized(bytes, value)).toBe(length);
    writer.u8(9);
    const reader = new Reader(writer.take());
    expect(reader.u8()).toBe(7);
    expect([...reader.bytes()]).toEqual([...value]);
    expect([reader.u8(), reader.remaining]).toEqual([9, 0]);
  }
});

test("one writer copies the end of another one's content", () => {
  for (const length of [1, 64, 65, 200]) {
    const one = new Writer(8);
    one.u32(1);
    one.sized(bytes, new Uint8Array(length).fill(5));
    const other = new Writer(8);
    other.sizedEnd(one, length);
    expect([...new Reader(other.take()).bytes()]).toEqual(new Array(length).fill(5));
  }
});

test('shared bytes are encoded like copied ones, in whichever way they are taken', () => {
  const random = new Random(1);
  const anyValue = () => new Uint8Array(random.pick([0, 1, 200, 8_191, 8_192, 20_000])).fill(random.below(256));
  const takers = [
    (writer: Writer) => writer.take(),
    (writer: Writer) => writer.peek(),
    (writer: Writer) => writer.takeBehind(new Uint8Array(0)),
    (writer: Writer) => Buffer.concat(writer.takePieces()),
  ];

  for (let round = 0; round < 200; round++) {
    const messages = Array.from({ length: 3 }, () => Array.from({ length: random.below(4) }, anyValue));
    const plain = new Writer(8);
    const shared = new Writer(8);
    const repeated = new Writer(8);
    for (const message of messages) {
      plain.sized(list(copiedBytes), message);
      repeated.sizedEnd(shared, shared.sized(list(sharedBytes), message));
    }

    for (const writer of [shared, repeated]) {
      expect(writer.length).toBe(plain.length);
      expect(Buffer.compare(random.pick(takers)(writer), plain.peek())).toBe(0);
    }
  }
});

test('a long shared value is a piece of its own, and is not copied', () => {
  const value = new Uint8Array(100_000);
  const writer = new Writer();
  writer.sized(sharedBytes, value);
  expect(writer.takePieces()[1]).toBe(value);
});
