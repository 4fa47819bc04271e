import { expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { NameMap } from './nameMap.ts';

test('it behaves like a Map, for short and long names', () => {
  const random = new Random(1);
  const names = [0, 1, 16_382, 16_383, 20_000].flatMap((length) => [...'ab'].map((end) => 'x'.repeat(length) + end));
  const map = new NameMap();
  const model = new Map();

  for (let step = 0; step < 200; step++) {
    const name = random.pick(names);
    const change = random.pick(['set', 'set', 'delete']);
    for (const one of [map, model]) one[change](name, step);
    expect([map.size, map.get(name)]).toEqual([model.size, model.get(name)]);
  }

  expect(new Map(map)).toEqual(model);
});
