import type { PeerId } from './membership.ts';

/** Reserved for the names of further peers in one process. Configured names cannot contain it. */
const seatMark = '/';

/** The name of a further peer in a process: `a/2` for the second peer of `a`. The first has the name of the process. */
export function seatName(program: string, seat: number): string {
  return `${program}${seatMark}${seat}`;
}

/** The name in a peer id: `a/2` for `a/2#9f86d081884c7d65`, without the incarnation. */
export function nameOfPeer(peer: PeerId): string {
  return peer.split('#')[0]!;
}

/** The process that a peer runs in, by the peer's id or name: `a` for `a#9f86d081884c7d65` and for `a/2`. */
export function processOf(peer: PeerId): string {
  return nameOfPeer(peer).split(seatMark)[0]!;
}
