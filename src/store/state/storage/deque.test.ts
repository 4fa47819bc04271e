import { expect, test } from 'vitest';
import { Random } from '../../../foundation/base/index.ts';
import { Deque } from './deque.ts';

test.each([1, 2, 3])('a deque that grows and shrinks anywhere equals an array, seed %i', (seed) => {
  const random = new Random(seed);
  const deque = new Deque<number>();
  const model: number[] = [];

  for (let step = 0; step < 3_000; step++) {
    const insertShare = step % 600 < 300 ? 7 : 3;
    const isInsert = model.length === 0 || random.below(10) < insertShare;
    const places = model.length + Number(isInsert);
    const index = random.pick([0, places - 1, random.below(places)]);

    if (isInsert) deque.insert(index, step);
    else deque.remove(index);
    model.splice(index, Number(!isInsert), ...(isInsert ? [step] : []));

    expect(Array.from({ length: deque.length }, (_, i) => deque.at(i)).join()).toBe(model.join());
    expect(deque.at(model.length)).toBeUndefined();
  }
});
