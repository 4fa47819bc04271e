import { expect, test } from 'vitest';
import type { PeerReport } from '../index.ts';
import { runningPeer } from './peerFetch.ts';

test('of several peers with one name, the one that is alive is used, whatever their positions on the ring', () => {
  const [dead, left, there] = (['dead', 'left', 'alive'] as const).map((status, i) => {
    return { name: 'b', status, http: `10.0.0.${i}:8401` } as PeerReport;
  });
  for (const peers of [
    [dead!, left!, there!],
    [there!, left!, dead!],
  ]) {
    expect(runningPeer({ peers }, 'b')).toBe(there);
  }
});
