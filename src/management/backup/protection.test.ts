import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isBucketAhead, lockEndMs, protectionPauseMs } from './protection.ts';

const dayMs = 86_400_000;
const nowMs = Date.UTC(2027, 0, 1);

test('a lock covers the protected time up to the next pass, and half of it more at most (BACKUP-15)', async () => {
  const settings = fc.integer({ min: 60_000, max: 365 * dayMs });
  const stored = fc.option(fc.integer({ min: nowMs - 999 * dayMs, max: nowMs + 999 * dayMs }), { nil: undefined });

  await fc.assert(
    fc.property(settings, stored, (protectMs, presentMs) => {
      const endMs = lockEndMs(presentMs, nowMs, protectMs);

      expect(endMs).toBeGreaterThan(nowMs + protectionPauseMs(protectMs) + protectMs);
      expect(endMs).toBeLessThanOrEqual(nowMs + 1.5 * protectMs);
    }),
    { seed: 1 },
  );
});

test('with 14 days all locks are renewed once a week', () => {
  const protectMs = 14 * dayMs;
  const ends = new Set<number>();
  let endMs: number | undefined;

  for (let ms = 0; ms < 69 * dayMs; ms += protectionPauseMs(protectMs)) {
    endMs = lockEndMs(endMs, nowMs + ms, protectMs);
    ends.add(endMs);
  }
  expect(ends.size).toBe(10);
});

test('only a bucket that is far ahead stops the locks', () => {
  expect([-dayMs, 60_000, dayMs].map((leadMs) => isBucketAhead(nowMs + leadMs, nowMs))).toEqual([false, false, true]);
});
