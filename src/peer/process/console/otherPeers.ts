import { reachablePeers } from '../../../httpApi/client/index.ts';
import type { PeerReport, StatusReport } from '../../../httpApi/index.ts';
import type { PeerServices } from '../operations/operation.ts';
import { fetchOf } from '../security/peerSecurity.ts';
import { forwardMsMax } from './limits.ts';

/** Returns the live peers with these names whose HTTP port this machine reaches. */
export async function peersNamed({ self, peers }: StatusReport, names: readonly string[]): Promise<PeerReport[]> {
  const named = peers.filter(({ name, status }) => status === 'alive' && names.includes(name));
  return (await reachablePeers(undefined, { self, peers: named })).filter(({ http }) => http !== '');
}

/** Reads a URL of a peer with the login of this one. Returns undefined if there is no successful response. */
export async function readFromPeer({ security }: PeerServices, url: string): Promise<Buffer | undefined> {
  try {
    const response = await fetchOf(security)(url, { signal: AbortSignal.timeout(forwardMsMax) });
    const body = Buffer.from(await response.arrayBuffer());
    return response.ok ? body : undefined;
  } catch {
    return undefined;
  }
}
