import type { Key } from '../../foundation/base/index.ts';
import type { PeerId } from '../../foundation/membership/index.ts';
import type { CellLoad, Load } from './loadHistory.ts';
import type { PeerLoad } from './peerLoads.ts';
import type { Settings } from './policy/settings.ts';
import type { PortSnapshot } from './protection.ts';
import type { Quarantine } from './quarantine/quarantines.ts';
import type { Restriction } from './records/restrictions.ts';

/** A peer as the loops see it. */
export interface PeerSnapshot {
  readonly id: PeerId;
  readonly zone: string;
  readonly host: string;
  readonly isAlive: boolean;
  /** Undefined if it published nothing lately. */
  readonly load: PeerLoad | undefined;
  /** The time since it was last away or started again, and since its disk was last slow; infinite if it never was. */
  readonly awayAgoMs: number;
  readonly slowAgoMs: number;
  /** For how long it has been away again and again; 0 if it is steady. */
  readonly unsteadyForMs: number;
  /** For how long its disk has been known to be above the goal without a break. */
  readonly fullForMs: number;
}

/** A cell with a replica on this peer. */
export interface CellSnapshot {
  readonly cell: string;
  readonly from: Key;
  readonly to: Key | undefined;
  readonly members: readonly PeerId[];
  /** The leader's followers that have almost all of the log; empty on other peers. */
  readonly current: readonly PeerId[];
  readonly isLedHere: boolean;
  /** No repair and no other change of the cell is in progress. */
  readonly isSound: boolean;
  readonly bytes: number;
  readonly isCounted: boolean;
  /** The time since its members, its leader or its borders changed. */
  readonly restedMs: number;
  readonly load: CellLoad;
  /** The cell below, if it has the same members and replication factors and its size is known here. */
  readonly below: { readonly cell: string; readonly bytes: number } | undefined;
}

/** The state that the loops keep from one tick to the next. */
export interface Memory {
  /** Number of consecutive ticks in which this peer was above the mean by more than its band. */
  readonly highTicks: number;
  /** Cells with an action in progress. */
  readonly busyCells: ReadonlySet<string>;
  /** Actions that failed or go on, as text, and until when they are not begun again. */
  readonly avoidedUntilMs: ReadonlyMap<string, number>;
  readonly restrictions: readonly Restriction[];
  /** Leaderships that this peer took over a moment ago: the action that gives each back, as text, and until when it waits. */
  readonly returnsUntilMs: ReadonlyMap<string, number>;
  /** When this peer last gave a copy away. */
  readonly movedMs: number;
  /** How many bytes the loops of this peer moved in the last hour. */
  readonly copiedBytes: number;
  /** By how much the band of this peer is widened, because a leader returned to it. */
  readonly band: number;
  /** An earlier version began the system, and no policy was set since. */
  readonly isInherited: boolean;
  /** Loops that an operator holds, and those that only advise because of their returns. */
  readonly held: ReadonlySet<string>;
  readonly demoted: ReadonlySet<string>;
  /** The disk became nearly full, and has not been relieved enough since. */
  readonly isRelieving: boolean;
  /** Number of peers that have just died or left. They are not among `peers`. */
  readonly lostPeers: number;
  /** Cells that this peer leads and that were split off because of load. */
  readonly loadCells: number;
}

/** The input of the loops that run only on the manager. */
export interface ManagerSnapshot {
  /** The present number of copies of cells without one of their own. */
  readonly replicas: number;
  /** For each peer how many leaders came back to it in the last hour, soon after it had given them away. */
  readonly returns: ReadonlyMap<PeerId, number>;
  /** The present bands of the peers, if they are widened. */
  readonly bands: ReadonlyMap<PeerId, number>;
}

/** The input of the loop `quarantine`. */
export interface QuarantineSnapshot {
  readonly all: readonly Quarantine[];
  /** The peers that hold data and run or may return. */
  readonly members: ReadonlySet<PeerId>;
  /** The members that have a symptom now, with the cause. */
  readonly harmful: ReadonlyMap<PeerId, string>;
}

/** Everything that a decision depends on. The same snapshot gives the same decision. */
export interface Snapshot {
  readonly nowMs: number;
  /** Milliseconds since 1970. */
  readonly wallMs: number;
  readonly self: PeerSnapshot;
  readonly own: Load;
  /** This peer, and the others that can hold cells and are not dead. */
  readonly peers: readonly PeerSnapshot[];
  readonly cells: readonly CellSnapshot[];
  /** Number of cells in the system. */
  readonly allCells: number;
  readonly settings: Settings;
  readonly memory: Memory;
  readonly manager: ManagerSnapshot | undefined;
  readonly ports: PortSnapshot;
  /** Missing below its feature level, and in the dry run of a policy. */
  readonly quarantine?: QuarantineSnapshot | undefined;
}

/** The peers of each snapshot by id. Rules look them up for each pair of a cell and a peer. */
const peerIndexes = new WeakMap<readonly PeerSnapshot[], ReadonlyMap<PeerId, PeerSnapshot>>();

export function peerIn({ peers }: Snapshot, id: PeerId): PeerSnapshot | undefined {
  if (!peerIndexes.has(peers)) peerIndexes.set(peers, new Map(peers.map((peer) => [peer.id, peer])));
  return peerIndexes.get(peers)!.get(id);
}

export function cellIn({ cells }: Snapshot, name: string): CellSnapshot | undefined {
  return cells.find(({ cell }) => cell === name);
}
