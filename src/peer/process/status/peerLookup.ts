import { nameOfPeer, type PeerId, type PeerInfo, processOf, type View } from '../../../foundation/membership/index.ts';
import { degreesAllowed, sharedDomains } from '../../../store/cell/index.ts';

type Member = { readonly id: PeerId };

/**
 * Indexes the peers of a view once for all cells of a report. There may be hundreds of peers and thousands of cells.
 */
export class PeerLookup {
  readonly #peers: readonly PeerInfo[];
  readonly #byId: ReadonlyMap<PeerId, PeerInfo>;
  readonly #landmarks: readonly PeerInfo[];
  readonly #isExpelled: ((name: string) => boolean) | undefined;
  /** Number of peers that are alive. */
  readonly alive: number;

  constructor(view: View | undefined, isExpelled?: (name: string) => boolean) {
    this.#isExpelled = isExpelled;
    this.#peers = view?.peers ?? [];
    this.#byId = new Map(this.#peers.map((peer) => [peer.id, peer]));
    const alive = this.#peers.filter(({ status }) => status === 'alive');
    this.#landmarks = landmarksOf(alive);
    this.alive = alive.length;
  }

  isAlive(id: PeerId): boolean {
    const status = this.#byId.get(id)?.status;
    return status === 'alive' || status === 'leaving';
  }

  /** Says why a member that is not alive is missing. */
  absenceText(id: PeerId): string {
    const name = nameOfPeer(id);
    return `${name} is ${this.#isExpelled?.(name) ? 'expelled' : 'away'}`;
  }

  /** Warnings about members that share a failure domain although other peers would avoid it. */
  crowding(members: readonly Member[]): string[] {
    const theirs = members.flatMap(({ id }) => this.#byId.get(id) ?? []);
    // Checking all peers for each cell takes long, so a few are checked first. All are needed only for the numbers in a
    // warning, which is rare.
    const isCrowded = sharedDomains(members, [...new Set([...theirs, ...this.#landmarks])]).length > 0;
    return isCrowded ? sharedDomains(members, this.#peers) : [];
  }
}

/** A few peers that cover as many different zones, hosts and processes as a cell can have members. */
function landmarksOf(peers: readonly PeerInfo[]): readonly PeerInfo[] {
  const places: readonly ((peer: PeerInfo) => string)[] = [
    ({ zone }) => zone,
    ({ zone, host }) => `${zone}\n${host}`,
    ({ zone, host, id }) => `${zone}\n${host}\n${processOf(id)}`,
  ];
  const membersMax = Math.max(...degreesAllowed);
  return places.flatMap((place) =>
    [...new Map(peers.map((peer) => [place(peer), peer])).values()].slice(0, membersMax),
  );
}
