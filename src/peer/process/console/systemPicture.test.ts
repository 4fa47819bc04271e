import { expect, test } from 'vitest';
import type { CellReport, StatusReport } from '../../../management/httpApi/index.ts';
import { cellGroupsMax } from './limits.ts';
import { cellGroupsOf, overviewPeers } from './systemPicture.ts';

test('one unavailable cell among 3,000 shows in a bounded number of groups', () => {
  const cells = Array.from({ length: 3_000 }, (_, i) => ({
    cell: `${i}`,
    leader: 'a',
    repairs: [],
    survivesFailuresNow: i === 1_234 ? -1 : 1,
  }));
  const groups = cellGroupsOf(cells as unknown as CellReport[]);
  expect([groups.length, groups.reduce((sum, { count }) => sum + count, 0)]).toEqual([cellGroupsMax, 3_000]);
  expect(groups.filter(({ severity }) => severity !== 'good')).toMatchObject([{ severity: 'bad', cell: '1234' }]);
  expect(cellGroupsOf([])).toEqual([]);
});

test('the overview marks an expelled peer', () => {
  const report = { peers: [{ name: 'b', status: 'dead', isExpelled: true }], cells: [] } as unknown as StatusReport;
  expect(overviewPeers(report, [], [])).toMatchObject([{ name: 'b', isExpelled: true }]);
});
