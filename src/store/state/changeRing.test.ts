import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { ChangeRing } from './changeRing.ts';
import { makeItem, noExpiry } from './item.ts';

function randomChange(random: Random, index: number) {
  const kind = random.pick(['put', 'put', 'lock', 'delete'] as const);
  const value = new Uint8Array(random.pick([0, 5, 70, 1_100])).fill(index);
  const expiresAtMs = random.pick([undefined, 2 ** 41 + index]);
  const common = { index, offset: random.below(9), kind, key: `key ${index}`, version: 2 ** 52 + index };
  const item = kind === 'delete' ? undefined : makeItem(value, common.version, expiresAtMs ?? noExpiry);
  return {
    change: { ...common, item, cause: `cause ${index}`, isNew: index % 3 === 0 },
    row: { ...common, value: item && value, expiresAtMs: item && expiresAtMs },
  };
}

test.each([1, 2])('a ring returns what an array would, while it grows, wraps and shrinks (seed %i)', (seed) => {
  const random = new Random(seed);
  const ring = new ChangeRing();
  const model: ReturnType<typeof randomChange>[] = [];
  for (let step = 0; step < 400; step++) {
    const isGrowing = step % 200 < 100;
    if (random.below(10) < (isGrowing ? 8 : 2)) {
      model.push(randomChange(random, step));
      ring.push(model.at(-1)!.change);
    } else if (model.shift() !== undefined) ring.shift();
    expect(ring.length).toBe(model.length);
    if (step % 40 > 0) continue;
    const copy = new ChangeRing();
    for (const at of model.keys()) copy.pushFrom(ring, at);
    expect(ring.bytes).toBe(model.reduce((sum, _, at) => sum + ring.sizeAt(at), 0));
    for (const one of [ring, copy]) {
      const found = model.map((_, at) => [one.rowAt(at), one.causeAt(at), one.isNewAt(at)]);
      expect(found).toEqual(model.map(({ row, change }) => [row, change.cause, change.isNew]));
    }
  }
});
