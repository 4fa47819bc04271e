import { expect, test } from 'vitest';
import type { PeerReport, StatusReport } from '../index.ts';
import { reachablePeers } from './reachablePeers.ts';

function peer(name: string, address: string, http: string, redis: string): PeerReport {
  return { name, address, http, redis } as PeerReport;
}

function reached(reachedAt: string | undefined, ...peers: readonly PeerReport[]): Promise<PeerReport[]> {
  const self = { name: 'a' } as StatusReport['self'];
  return reachablePeers(reachedAt, { self, peers });
}

test('loopback addresses of a peer on another machine are left out', async () => {
  const far = peer('b', '192.0.2.7:7401', '127.0.0.1:8401', '192.0.2.7:6401');
  expect(await reached(undefined, far)).toMatchObject([{ http: '', redis: '192.0.2.7:6401' }]);
});

test('a system that listens on the loopback only is reached from its own machine only', async () => {
  const near = peer('a', '127.0.0.1:7401', '127.0.0.1:8401', 'localhost:6401');
  expect(await reached(undefined, near)).toEqual([near]);
  expect(await reached('http://[::1]:8401/', near)).toEqual([near]);
  expect(await reached('192.0.2.7:8401', near)).toMatchObject([{ http: '', redis: '' }]);
});

test('the peer that answered through a tunnel keeps its loopback addresses, the others do not', async () => {
  const [reachedAt, other] = ['a', 'b'].map((name) => peer(name, '192.0.2.7:7401', '127.0.0.1:8401', '127.0.0.1:6401'));
  expect(await reached('localhost:8401', reachedAt!, other!)).toMatchObject([reachedAt!, { http: '', redis: '' }]);
});
