import { expect, test, vi } from 'vitest';
import { MemoryStorage } from '../../../../test/fixtures/store/memoryStorage.ts';
import { fullRange, Random } from '../../../foundation/base/index.ts';
import { ElementTable } from './elementTable.ts';

function setUp(cells = 1) {
  const engine = Object.assign(new MemoryStorage(), { cells });
  const table = new ElementTable(engine, fullRange, expect.unreachable);
  const freeze = () => {
    const batch = { clear: [], rows: [] };
    table.freeze(batch.clear, batch.rows);
    return batch;
  };
  const commit = (batch = freeze()) => {
    engine.commit(batch);
    engine.settle();
    table.committed();
  };
  return { engine, table, freeze, commit };
}

test('a collection that is created and emptied between two checkpoints never reaches the engine', () => {
  const { engine, table, freeze } = setUp();
  const reads = [vi.spyOn(engine, 'get'), vi.spyOn(engine, 'scan')];

  table.admitEmpty('job');
  for (const name of ['name', 'data']) table.set('job', name, new Uint8Array(9));
  expect(table.get('job', 'missing')).toBeUndefined();
  expect(Array.from(table.entries('job', fullRange), ([name]) => name)).toEqual(['data', 'name']);
  expect(table.pendingBytes).toBeGreaterThan(0);
  for (const name of ['name', 'data']) table.set('job', name, undefined);

  expect(table.pendingBytes).toBe(0);
  expect(freeze().rows).toEqual([]);
  for (const read of reads) expect(read).not.toHaveBeenCalled();
});

test.each(['new', 'loaded'])('a %s resident collection keeps no slab in memory after a checkpoint', (origin) => {
  const { table, commit } = setUp();
  const node = new Uint8Array(8_192).fill(7).subarray(0, 100);

  if (origin === 'new') table.admitEmpty('scores');
  table.set('scores', 'node', node);
  table.load('scores');
  commit();

  const kept = table.get('scores', 'node')!;
  expect(kept).toEqual(node);
  expect(kept.buffer.byteLength).toBe(node.length);
});

test.each([
  { kind: 'queue', rows: 10_000, isResident: true },
  { kind: 'queue', rows: 20_000, isResident: false },
  { kind: 'hash', rows: 300, isResident: false },
])('a $kind of $rows rows is resident: $isResident', ({ kind, rows, isResident }) => {
  const { engine, table, commit } = setUp();
  table.admitEmpty('home', kind === 'queue');
  for (let i = 0; i < rows; i++) table.set('home', String(100_000 + i), new Uint8Array(30), true);
  commit();

  const scan = vi.spyOn(engine, 'scan');
  expect([...table.entries('home', fullRange)].length).toBe(rows);
  expect(scan.mock.calls.length === 0).toBe(isResident);
});

test('a queue is loaded only if it leaves room for others', () => {
  expect(setUp().table.hasRoomForQueue(10_000, 600_000)).toBe(true);
  expect(setUp().table.hasRoomForQueue(16_000, 600_000)).toBe(false);
  expect(setUp().table.hasRoomForQueue(1_000, 6_000_000)).toBe(false);
  expect(setUp(100).table.hasRoomForQueue(10_000, 600_000)).toBe(false);
});

test('changes are flushed in parts, and each is written once', () => {
  const { table, freeze } = setUp();
  for (let job = 0; job < 10; job++) {
    table.admitEmpty(`job${job}`);
    table.set(`job${job}`, 'data', new Uint8Array(100), true);
  }
  const { pendingBytes } = table;

  table.flushSome(pendingBytes / 4);

  expect(table.unflushedBytes).toBe(0.7 * pendingBytes);
  expect(freeze().rows).toHaveLength(10);
});

test.each([1, 2_000, 30_000])('COL-6: residence changes no result, with the memory of one of %i cells', (cells) => {
  const { table, freeze, commit } = setUp(cells);
  const random = new Random(cells);
  const model = new Map(['a', 'a\0', 'b', 'c', 'queue'].map((home) => [home, new Map<string, Uint8Array>()]));
  const check = (home: string) => {
    const expected = [...model.get(home)!].sort(([a], [b]) => (a < b ? -1 : 1));
    const lengths = (rows) => Array.from(rows, ([name, value]) => `${name}:${value.length}`).join();
    const part = expected.filter(([name]) => name >= '2' && name < '5').reverse();
    expect(lengths(table.entries(home, fullRange))).toBe(lengths(expected));
    expect(lengths(table.entries(home, { from: '2', to: '5' }, true))).toBe(lengths(part));
  };
  let frozen: ReturnType<typeof freeze> | undefined;

  for (let step = 0; step < 4_000; step++) {
    const [home, rows] = random.pick([...model]);
    const name = String(random.below(home === 'queue' ? 150 : home === 'c' ? 40 : 7));
    const choice = random.below(40);
    const isQueue = home === 'queue';
    if (rows.size === 0) table.admitEmpty(home, isQueue);

    if (choice < 18) {
      const value = new Uint8Array(random.below(home === 'c' ? 60_000 : 100));
      table.set(home, name, value, !rows.has(name));
      rows.set(name, value);
    } else if (choice < 32) {
      table.set(home, name, undefined);
      rows.delete(name);
    } else if (choice < 35) table.load(home, isQueue);
    else if (choice === 35) table.flushSome(500);
    else if (choice === 36 && (!isQueue || step % 10 === 0)) {
      table.clearHome(home);
      rows.clear();
    } else if (choice === 37) {
      const revert = table.clearHome(home);
      table.admitEmpty(home);
      table.set(home, name, new Uint8Array(1), true);
      revert();
    } else if (frozen === undefined) frozen = freeze();
    else {
      commit(frozen);
      frozen = undefined;
    }

    expect(table.get(home, name)?.length).toBe(rows.get(name)?.length);
    if (step % 5 === 0) check(home);
  }

  commit(frozen);
  commit();
  table.forget(fullRange);
  for (const home of model.keys()) check(home);
});
