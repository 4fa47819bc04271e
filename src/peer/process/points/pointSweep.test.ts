import { expect, test } from 'vitest';
import { afterSweep } from './pointSweep.ts';

function sweepsUntilGone(isLost) {
  let count = 0;
  for (let point = { sweeps: 0, atMs: 0 }; point !== undefined; point = afterSweep(point, isLost(count))) count++;

  return count;
}

test('a point stays for a week of sweeps whatever its date, and for a day once it has lost a part', () => {
  expect(sweepsUntilGone(() => false)).toBe(7 * 24 + 1);
  expect(sweepsUntilGone(() => true)).toBe(24 + 1);
  expect(sweepsUntilGone((count) => count % 20 !== 0)).toBe(7 * 24 + 1);
});
