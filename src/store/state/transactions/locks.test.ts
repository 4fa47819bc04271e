import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { LoggedState, startMs } from '../../../../test/fixtures/store/loggedState.ts';
import { contains, emptyBytes, fullRange, intersection, type Key, type Range } from '../../../foundation/base/index.ts';
import type { SimpleCommand } from '../../command/index.ts';
import { apart } from './locks.ts';

function put(key: Key, afterMs?: number): SimpleCommand {
  const expiry = afterMs === undefined ? ({ kind: 'never' } as const) : ({ kind: 'after', afterMs } as const);
  return { kind: 'put', key, value: emptyBytes, when: { kind: 'always' }, expiry, returnPrevious: false };
}

test('the separated ranges contain the same keys, each of them once', async () => {
  const anyKey = fc.constantFrom('a', 'b', 'c', 'd', 'e');
  const anyRange = fc
    .record({ from: anyKey, to: fc.option(anyKey, { nil: undefined }) })
    .filter(({ from, to }) => to === undefined || from < to);
  await fc.assert(
    fc.property(fc.array(anyRange), (ranges: Range[]) => {
      const found = apart(ranges);
      for (const key of ['a', 'b', 'bb', 'c', 'd', 'e', 'f']) {
        const holders = found.filter((range) => contains(range, key));
        expect(holders.length).toBe(ranges.some((range) => contains(range, key)) ? 1 : 0);
      }
      for (const [i, range] of found.entries()) if (i > 0) expect(intersection(found[i - 1]!, range)).toBeUndefined();
    }),
  );
});

test('a transaction that reads the whole cell ten thousand times searches it once for expiring keys, and locks those', () => {
  const cell = new LoggedState();
  for (let i = 0; i < 5_000; i++) cell.run(put(`key ${i}`));
  cell.run(put('soon', 1_000));
  const scan = { kind: 'range', ...fullRange, rowsMax: 1, bytesMax: 99, isDown: false, withValues: false } as const;
  const name = { id: 't', beganMs: startMs, participants: [fullRange] };
  const commands = Array<SimpleCommand>(10_000).fill(scan);
  const vote = cell.run({
    kind: 'prepare',
    name,
    pieces: [fullRange],
    checks: [],
    ranges: [],
    commands,
    how: { waits: false, steps: [] },
  });
  expect(vote).toMatchObject({ vote: 'yes' });
  // The expiry must not be visible before the transaction is decided, but other keys can be read.
  expect(() => cell.read({ kind: 'get', key: 'soon' })).toThrow('locked');
  expect(cell.read({ kind: 'get', key: 'key 7' })).toMatchObject({ kind: 'value' });
});
