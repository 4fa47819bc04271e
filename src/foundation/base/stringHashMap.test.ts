import { expect, test } from 'vitest';
import { StringHashMap } from './index.ts';

test('it behaves like a Map for any sequence of changes', () => {
  const map = new StringHashMap<number>();
  const model = new Map<string, number>();
  let random = 7;
  for (let step = 0; step < 20_000; step++) {
    random = (random * 48_271) % 2_147_483_647;
    const key = `${'a long beginning that all have '.repeat(random % 2)}${random % 700}`;
    if (random % 3 === 0) expect(map.delete(key)).toBe(model.delete(key));
    else {
      map.set(key, step);
      model.set(key, step);
    }
    expect(map.get(key)).toBe(model.get(key));
    expect(map.has(`${key}0`)).toBe(model.has(`${key}0`));
    expect(map.size).toBe(model.size);
  }
  const inOrder = (entries: Iterable<[string, number]>) => [...entries].sort(([a], [b]) => (a < b ? -1 : 1));
  expect(inOrder(map)).toEqual(inOrder(model));
  expect([...map.keys()].sort()).toEqual([...model.keys()].sort());
  expect([...map.values()].sort()).toEqual([...model.values()].sort());
});

test('the same steps give the same order, and entries may be deleted during the iteration', () => {
  const filled = (): StringHashMap<number> => {
    const map = new StringHashMap<number>();
    for (let i = 0; i < 300; i++) map.set(`name ${i}`, i);
    return map;
  };
  expect([...filled()]).toEqual([...filled()]);
  const map = filled();
  let seen = 0;
  for (const [key] of map) {
    expect(map.delete(key)).toBe(true);
    seen++;
  }
  expect([seen, map.size]).toEqual([300, 0]);
  map.set('last', 1);
  map.clear();
  expect([...map]).toEqual([]);
});
