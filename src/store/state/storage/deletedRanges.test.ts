import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { MemoryStorage } from '../../../../test/fixtures/store/memoryStorage.ts';
import { fullRange, type Key } from '../../../foundation/base/index.ts';
import { Table } from './table.ts';

const codec = { encode: (value: Uint8Array) => value, decode: (bytes: Uint8Array) => bytes.slice(), lengthOf: () => 1 };
const value = new Uint8Array(1);
const keyOf = (number: number): Key => String(number).padStart(3, '0');

test('a table returns exactly the existing keys after any deletions, in both directions and for any range', async () => {
  const place = fc.nat(400);
  const step = fc.oneof(
    { weight: 3, arbitrary: fc.record({ does: fc.constant('fill' as const), from: place, to: place }) },
    { weight: 3, arbitrary: fc.record({ does: fc.constant('empty' as const), from: place, to: place }) },
    { weight: 8, arbitrary: fc.record({ does: fc.constant('read' as const), from: place, to: place }) },
    { weight: 2, arbitrary: fc.record({ does: fc.constant('set' as const), from: place, to: place }) },
    { weight: 1, arbitrary: fc.record({ does: fc.constant('commit' as const), from: place, to: place }) },
  );
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), (steps) => {
      const engine = new MemoryStorage();
      const table = new Table({ storage: engine, prefix: 'p', range: fullRange, codec, onDamage: expect.unreachable });
      const keys = new Set<Key>();
      for (const { does, from, to } of steps) {
        const between = Array.from({ length: Math.max(0, to - from) }, (_, i) => keyOf(from + i));
        if (does === 'fill') for (const key of between) table.set(key, value, !keys.has(key) && !!keys.add(key));
        if (does === 'empty') for (const key of between) if (keys.delete(key)) table.delete(key);
        if (does === 'set') table.set(keyOf(from), value, !keys.has(keyOf(from)) && !!keys.add(keyOf(from)));
        if (does === 'commit') {
          const rows: { key: Key; value: Uint8Array | undefined }[] = [];
          table.freeze([], rows);
          engine.commit({ clear: [], rows });
          engine.settle();
          table.committed();
        }
        for (const range of [fullRange, { from: keyOf(from), to: keyOf(to) }, { from: keyOf(from), to: undefined }]) {
          const expected = [...keys].filter((key) => key >= range.from && key < (range.to ?? '~')).sort();
          expect([...table.entries(range)].map(([key]) => key)).toEqual(expected);
          expect([...table.entries(range, true)].map(([key]) => key)).toEqual(expected.reverse());
        }
      }
    }),
    { numRuns: 200 },
  );
});

test('taking the first key repeatedly does not read past the keys that were taken before', () => {
  const engine = new MemoryStorage();
  const rows = Array.from({ length: 2_000 }, (_, i) => ({ key: `p${String(i).padStart(4, '0')}`, value }));
  engine.commit({ clear: [], rows });
  engine.settle();
  let scanned = 0;
  const scan: MemoryStorage['scan'] = (...args) => {
    const found = engine.scan(...args);
    if (found !== 'damaged') scanned += found.rows.length;
    return found;
  };
  const storage = { get: engine.get.bind(engine), scan, scanDown: engine.scanDown.bind(engine) };
  const table = new Table({ storage, prefix: 'p', range: fullRange, codec, onDamage: expect.unreachable });
  for (const row of rows) {
    const [first] = table.entries(fullRange);
    expect(`p${first![0]}`).toBe(row.key);
    table.delete(first![0]);
  }
  expect(scanned).toBeLessThan(200_000);
});
