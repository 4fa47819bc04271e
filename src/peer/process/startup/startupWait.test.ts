import { expect, test } from 'vitest';
import type { CellReport, PeerReport, SelfReport } from '../../../management/httpApi/index.ts';
import { joinWarning, missingPeers } from './startupWait.ts';

test('a peer that starts without a majority says which members are missing', () => {
  const members = ['a', 'b', 'c'];
  const repairs = ['b is away', 'c is away'];
  const away = { cell: '7', survivesFailuresNow: -1, members, repairs } as unknown as CellReport;
  const well = { cell: '1', survivesFailuresNow: 0, repairs: [] } as unknown as CellReport;
  const self = { http: '127.0.0.1:8401' } as SelfReport;
  expect(missingPeers({ self, cells: [well, away], reservedCell: undefined })).toMatch(
    /cell 7 \(b is away, c is away\)\. Start them\. .+ start this peer with --join .+ selfman cells recover 7 --unsafe --http 127\.0\.0\.1:8401 to/,
  );
  expect(missingPeers({ self, cells: [well], reservedCell: well })).toBeUndefined();
  const alone = { ...away, members: ['a'], repairs: [] };
  const own = { name: 'a', data: 'folder' } as SelfReport;
  expect(missingPeers({ self: own, cells: [alone], reservedCell: undefined })).toContain('selfman doctor folder');
});

test('a peer that is alone in the system of its folder warns that --join has no effect', () => {
  const self = { name: 'y' } as SelfReport;
  const [alone, three] = [1, 3].map((count) => ({ self, peers: Array<PeerReport>(count) }));
  expect(joinWarning(alone!, ['a:7401'])).toContain('--join a:7401 has no effect');
  expect(joinWarning(alone!, [])).toBeUndefined();
  expect(joinWarning(three!, ['a:7401'])).toBeUndefined();
});
