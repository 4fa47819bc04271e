import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { contains, fullRange, Writer } from '../../../foundation/base/index.ts';
import { changesIn, rowChange } from './changeChunk.ts';
import { LogProgress } from './logProgress.ts';

const lower = { from: '', to: 'm' };
const upper = { from: 'm', to: undefined };
/** A cell splits after entry 4, and merges again after entry 8. Each entry removes one key on each side. */
const epochs = [
  [fullRange, 0, 4],
  [lower, 4, 8],
  [upper, 4, 8],
  [fullRange, 8, 12],
] as const;

function chunkOf(range, after: number, last: number, versionOf = (index) => index) {
  const writer = new Writer();
  for (let index = after + 1; index <= last; index++) {
    for (const key of ['a', 'z'])
      if (contains(range, key)) rowChange.write(writer, { kind: 'remove', version: index, key });
    rowChange.write(writer, { kind: 'entryEnd', index, version: versionOf(index) });
  }

  const places = {
    after: { index: after, version: versionOf(after) },
    last: { index: last, version: versionOf(last) },
  };
  return {
    kind: 'chunk',
    ...range,
    ...places,
    closedVersion: last,
    hasChanges: true,
    hasSwaps: false,
    body: writer.take(),
  };
}

const fromStart = () => new LogProgress([{ ...fullRange, index: 0, version: 0, closedVersion: 0 }]);

test('the chunks of any replicas, in any order, give each change once and in order (LOG-1)', async () => {
  const anyChunk = fc
    .tuple(fc.constantFrom(...epochs), fc.nat(3), fc.nat(3))
    .map(([[range, first], a, b]) => chunkOf(range, first + Math.min(a, b), first + Math.max(a, b) + 1));

  const property = fc.property(fc.array(anyChunk, { maxLength: 60, size: 'max' }), (chunks) => {
    const progress = fromStart();
    const seen = { a: [], z: [] };
    for (const part of [...chunks, ...epochs.map((epoch) => chunkOf(...epoch))].flatMap((chunk) =>
      progress.take(chunk),
    ))
      for (const { key, version } of changesIn(part.body))
        if (key !== undefined && contains(part, key)) seen[key].push(version);

    const all = Array.from({ length: 12 }, (_, i) => i + 1);
    expect(seen).toEqual({ a: all, z: all });
    expect(progress.ranges).toEqual([{ ...fullRange, index: 12, version: 12, closedVersion: 12 }]);
  });
  await fc.assert(property, { seed: 1 });
});

test('a gap in one range holds the closed version, and so does a log that has continued differently', () => {
  const progress = fromStart();
  for (const chunk of [chunkOf(fullRange, 0, 4), chunkOf(lower, 4, 8), chunkOf(upper, 5, 8), chunkOf(fullRange, 8, 12)])
    progress.take(chunk);
  expect(progress.closedVersion).toBe(4);

  expect(progress.take(chunkOf(upper, 2, 8, (index) => 100 + index))).toEqual([]);
});
