import { expect, test } from 'vitest';
import type { AppReport, OverviewPeer } from '../../../management/httpApi/index.ts';
import { chartedHosts } from './peerCharts.ts';

test('the charts of an application keep the peers that its instances have left, if all peers fit', () => {
  const system = (names: string) => ({ peers: [...names].map((name) => ({ name, status: 'alive' }) as OverviewPeer) });
  const app = { instances: [{ peer: 'c' }] } as unknown as AppReport;
  expect([chartedHosts(system('abc'), app), chartedHosts(system('abcdefg'), app)]).toEqual([['a', 'b', 'c'], ['c']]);
});
