import type { NatClass } from '../swarm/index.ts';
import { describe } from './dataConnection.ts';
import { natProbeMs } from './limits.ts';

/** Asks two STUN servers from one port. `peer` must be configured with both, and is closed afterwards. */
export async function probeNat(peer: RTCPeerConnection): Promise<NatClass> {
  try {
    peer.createDataChannel('probe');
    return natClassOf(await describe(peer, 'offer', natProbeMs));
  } finally {
    peer.close();
  }
}

/**
 * Classifies a NAT by the IPv4 candidates of an SDP (RFC 8839, section 5.1). Equal responses give one reflexive
 * candidate, so more reflexive candidates than local ones mean that the mapping depends on the server.
 */
export function natClassOf(sdp: string): NatClass {
  const lines = [...sdp.matchAll(/^a=candidate:\S+ 1 udp \d+ ([^\s:]+) (\d+) typ (host|srflx)/gim)];
  const endpoints = (type: string) => new Set(lines.filter((one) => one[3] === type).map(([, a, p]) => `${a}:${p}`));
  const local = endpoints('host');
  const reflexive = endpoints('srflx');
  if (reflexive.size === 0) return local.size === 0 ? 'unknown' : 'blocked';
  if ([...reflexive].some((endpoint) => local.has(endpoint))) return 'open';
  return reflexive.size > 1 && reflexive.size > local.size ? 'varying' : 'stable';
}
