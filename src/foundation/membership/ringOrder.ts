import type { Key } from '../base/index.ts';
import type { PeerInfo, View } from './membership.ts';
import { isPresent } from './peerTable.ts';

/** The present peers in ring order, beginning with the peer whose range contains `key`. */
export function peersFrom(view: View, key: Key): PeerInfo[] {
  const present = view.peers.filter((peer) => isPresent(peer.status));
  const first = present.findIndex((peer) => peer.seat >= key);
  return first <= 0 ? present : [...present.slice(first), ...present.slice(0, first)];
}
