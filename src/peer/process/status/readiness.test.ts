import { expect, test } from 'vitest';
import type { CellReport } from '../../../management/httpApi/index.ts';
import { reasonNotReady } from './readiness.ts';

function reason(
  ...cells: (readonly [leader: string, members: readonly string[], survivesFailuresNow?: number])[]
): string | undefined {
  const reports = cells.map(([leader, members, survivesFailuresNow = 0]) => {
    return { leader, members, survivesFailuresNow } as CellReport;
  });
  return reasonNotReady({ systemId: '1', troubles: [], cells: reports });
}

const all = ['a', 'b', 'c'];

test('a peer is ready if at least one cell has a leader', () => {
  expect(reason(['a', all], ['', ['b']])).toBeUndefined();
  expect(reason(['a', all], ['', all])).toBeUndefined();
  expect(reason(['a', ['a']], ['', ['b']])).toBeUndefined();
});

test('a peer that is cut off is not ready, even if it leads a cell with a single member', () => {
  expect(reason(['', all], ['a', ['a']])).toMatch('it cannot reach the leader of any cell');
  expect(reason(['', all])).toMatch('it cannot reach the leader of any cell');
  expect(reason(['a', all, -1], ['a', ['a']])).toMatch('it cannot reach the leader of any cell');
});

test('a peer that has not joined is not ready and says why', () => {
  const starting = { systemId: '', cells: [] };
  expect(reasonNotReady({ ...starting, troubles: [] })).toBe('it has not joined a system yet');
  expect(reasonNotReady({ ...starting, troubles: ['Nobody answers.'] })).toBe('Nobody answers.');
});
