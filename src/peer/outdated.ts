import { levelFor } from '../foundation/base/index.ts';
import type { PeerVersions, View } from '../foundation/membership/index.ts';
import { type CellHint, peersThatCount } from '../store/cell/index.ts';

/** Why a peer without data cannot join yet, as text; undefined if all other peers are recent enough. */
export function reasonToUpgrade(
  view: View,
  cells: readonly CellHint[],
  versions: Pick<PeerVersions, 'of'>,
): string | undefined {
  const outdated = peersThatCount(view, cells).filter((peer) => versions.of(peer).level < levelFor.peersWithoutData);
  if (outdated.length === 0) return undefined;
  const names = outdated.map((peer) => `${peer.name} (version ${versions.of(peer).program})`).join(', ');
  return (
    `this system cannot take a peer without data yet, because these peers would store data on it: ${names}. ` +
    'Upgrade them, then start this peer again'
  );
}
