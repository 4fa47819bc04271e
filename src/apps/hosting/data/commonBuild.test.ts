import { expect, test } from 'vitest';
import { commonBuildOf, reportWaitMsFor } from './commonBuild.ts';
import { dataPeersKnownMs, versionsKnownMs } from './limits.ts';

test('a new database waits for a late peer, whose versions may change the choice', () => {
  const all = [[15, 17], [15, 17], [15]].map((majors) => ({ majors, architecture: 'linux x64' }));
  const early = all.slice(0, 2);

  expect([commonBuildOf(early)?.major, reportWaitMsFor('database', early)]).toEqual([17, versionsKnownMs]);
  expect([commonBuildOf(all)?.major, reportWaitMsFor('database', all)]).toEqual([15, dataPeersKnownMs]);
});
