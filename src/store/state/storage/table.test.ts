import { expect, test } from 'vitest';
import { MemoryStorage } from '../../../../test/fixtures/store/memoryStorage.ts';
import { fullRange } from '../../../foundation/base/index.ts';
import { Table } from './table.ts';

const codec = { encode: (value: Uint8Array) => value, decode: (bytes: Uint8Array) => bytes.slice(), lengthOf };

function lengthOf(value: Uint8Array): number {
  return value.length;
}

/** How often the engine is read if some large rows are read twice. */
function fetches(cells: number): number {
  const engine = new MemoryStorage();
  const keys = ['a', 'b', 'c', 'd'];
  engine.commit({ clear: [], rows: keys.map((key) => ({ key: `p${key}`, value: new Uint8Array(100_000) })) });
  engine.settle();
  let count = 0;
  const get = (key: string): ReturnType<MemoryStorage['get']> => {
    count++;
    return engine.get(key);
  };
  const storage = { get, scan: engine.scan.bind(engine), scanDown: engine.scanDown.bind(engine), cells };
  const table = new Table({ storage, prefix: 'p', range: fullRange, codec, onDamage: expect.unreachable });
  for (const key of [...keys, ...keys]) expect(table.get(key)).toHaveLength(100_000);
  return count;
}

test('read rows stay in memory, and fewer for each cell if there are more cells', () => {
  expect(fetches(1)).toBe(4);
  expect(fetches(1_000)).toBe(8);
});

test('a key that was added and deleted between two checkpoints leaves nothing to write or to skip', () => {
  const engine = new MemoryStorage();
  engine.commit({ clear: [], rows: [{ key: 'pold', value: new Uint8Array(1) }] });
  engine.settle();
  const table = new Table({ storage: engine, prefix: 'p', range: fullRange, codec, onDamage: expect.unreachable });
  for (let i = 0; i < 1_000; i++) {
    table.set(`new${i % 7}`, new Uint8Array(10), true);
    if (i % 3 === 0) expect([...table.entries(fullRange)].map(([key]) => key)).toEqual([`new${i % 7}`, 'old']);
    table.delete(`new${i % 7}`);
  }
  expect(table.pendingBytes).toBe(0);
  table.delete('old');
  // The engine has this key, so writing and deleting it again must write a deletion.
  table.set('old', new Uint8Array(2), true);
  table.delete('old');
  const rows: { key: string; value: Uint8Array | undefined }[] = [];
  table.freeze([], rows);
  expect(rows).toEqual([{ key: 'pold', value: undefined }]);
  table.set('late', new Uint8Array(1), true);
  table.splitAt('l', [], rows);
  expect([...table.entries(fullRange)]).toEqual([]);
});
