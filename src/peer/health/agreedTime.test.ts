import { expect, test } from 'vitest';
import { agreedTime } from './agreedTime.ts';

const hourMs = 3_600_000;

test.for([
  ['a lone peer', [], 0],
  ['clocks that differ a little', [900, 1_000], 0],
  ['one other clock that is wrong', [hourMs, 5], 0],
  ['its own clock that is wrong', [-hourMs, 20 - hourMs], -hourMs],
  ['two peers that disagree', [hourMs], 0],
  ['two pairs that disagree', [0, hourMs, hourMs], 0],
])('the agreed time with %s', ([, offsets, correctionMs]) => {
  const clocks = offsets.map((aheadMs, i) => ({ peer: `p${i}`, aheadMs }));

  expect(agreedTime(10 * hourMs, clocks)).toBe(10 * hourMs + correctionMs);
});
