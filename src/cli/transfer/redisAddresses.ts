import { reachablePeers } from '../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { type PeerFlags, presentPeers } from '../connection/httpClient.ts';
import { Exit } from '../core/exit.ts';

/** The Redis addresses that this machine can reach, that of the peer which sent the report first. */
export async function redisAddresses(report: StatusReport, { http, data }: PeerFlags): Promise<readonly string[]> {
  const { self } = report;
  const alive = (await reachablePeers(http, report)).filter(({ status, redis }) => status === 'alive' && redis !== '');
  alive.sort((a, b) => Number(b.name === self.name) - Number(a.name === self.name));

  // Behind NAT this machine may not reach the address that its own peer announces.
  const own = presentPeers(data).find(({ processId }) => http === undefined && processId === self.processId)?.redis;
  const addresses = [
    ...(own && own !== self.redis && !self.name.includes('/') ? [own] : []),
    ...alive.map(({ redis }) => redis),
  ];
  if (addresses.length > 0) return addresses;
  throw new Exit(3, 'No peer of this system has a Redis address that this machine can reach. Start one with --redis.');
}
