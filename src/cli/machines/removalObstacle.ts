import type { CellReport, PeerReport } from '../../management/httpApi/index.ts';

type Peer = Pick<PeerReport, 'name' | 'status' | 'isWithoutData'>;
type Cell = Pick<CellReport, 'cell' | 'members'>;

/** Returns the names of the running peers that can take over data from one. */
export function heirsOf(name: string, peers: readonly Peer[]): readonly string[] {
  return peers.flatMap((peer) =>
    peer.name !== name && peer.status === 'alive' && !peer.isWithoutData ? peer.name : [],
  );
}

/** Returns the reason why the store cannot do without a peer now. The peer itself checks databases and folders. */
export function removalObstacle(name: string, peers: readonly Peer[], cells: readonly Cell[]): string | undefined {
  const heirs = heirsOf(name, peers);

  // The only member of a cell hands it over.
  for (const { cell, members } of cells.filter((one) => one.members.length > 1 && one.members.includes(name))) {
    const away = members.filter((member) => member !== name && !heirs.includes(member));
    const remaining = members.length - away.length - 1;

    if (away.length > 0 && remaining <= members.length / 2)
      return `Without ${name}, cell ${cell} has no majority while ${away.join(' and ')} ${away.length > 1 ? 'are' : 'is'} away. Start or replace ${away.join(' and ')} first.`;
  }

  return heirs.length === 0 ? `Peer ${name} has the only copy of all data. Add another machine first.` : undefined;
}
