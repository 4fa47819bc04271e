import { expect, test } from 'vitest';
import { evaluate } from '../../../../test/redis/lua/evaluate.ts';
import { realHeap } from '../../../foundation/world/real/thread/heap.ts';

const host = { heap: realHeap, memoryBytesMax: 16 * 1024 * 1024 };

test.each([
  "local t = {s = ''} for i = 1, 2000 do t.s = t.s .. ('x'):rep(40) end return #t.s",
  "local s = '' for i = 1, 2000 do if s ~= '' then end s = s .. ('x'):rep(40) end return #s",
  'local t for i = 1, 80000 do t = {{}, {}, i} end return t[3]',
  "local t = {} for i = 1, 80 do t[i] = (i .. ('x'):rep(2^20)):sub(1, 1000) end return #table.concat(t)",
])('garbage does not count: %s', (source) => {
  expect(evaluate(source, host)).toBe(80_000);
});

test.each(['t[i] = s .. i', "s = s .. 'x' t[i] = s", 't[i] = s:rep(2)'])('live strings count: %s', (statement) => {
  const source = `local s, t = ('a'):rep(2^20), {} for i = 1, 200 do ${statement} end`;
  expect(evaluate(source, host)).toContain('memory limit');
});
