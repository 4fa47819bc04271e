import type { PeerReport, StatusReport } from '../../../management/httpApi/index.ts';
import type { PeerServices } from '../http/index.ts';
import { forwardMsMax } from './limits.ts';

/** Returns the live peers with these names. */
export function peersNamed({ peers }: StatusReport, names: readonly string[]): PeerReport[] {
  return peers.filter(({ name, status }) => status === 'alive' && names.includes(name));
}

/** Reads a path of a peer with the login of this one. Returns undefined if there is no successful response. */
export async function readFromPeer(
  { fetch }: PeerServices,
  peer: PeerReport,
  path: string,
): Promise<Buffer | undefined> {
  try {
    const response = await fetch(peer, path, { signal: AbortSignal.timeout(forwardMsMax) });
    const body = Buffer.from(await response.arrayBuffer());
    return response.ok ? body : undefined;
  } catch {
    return undefined;
  }
}
