import type { Key, Range } from '../../foundation/base/index.ts';
import type { PeerId, View } from '../../foundation/membership/index.ts';
import type { Address, Batch, JournalPosition, World } from '../../foundation/world/index.ts';
import type { RequestMessage } from '../command/index.ts';
import type {
  CellRow,
  CellState,
  History,
  RowReader,
  RowSlots,
  ScriptRunner,
  SlotLayout,
  StateRanges,
} from '../state/index.ts';
import type { SnapshotLimiter } from './catchUp/snapshotLimiter.ts';
import type { CellConfig, Member } from './cellConfig.ts';
import type { CellHint } from './cellHint.ts';
import type { CellMessage } from './cellMessages.ts';
import type { FeatureLevels } from './featureLevels.ts';
import type { CheckpointRow, JournalRecord } from './journalRecords.ts';
import type { MembersChange } from './placement/membersChange.ts';
import type { ReplicaTarget } from './placement/replicaTarget.ts';
import type { SpareCopies } from './placement/spareCopies.ts';
import type { ReadTime } from './requests/readTime.ts';

/** The operator's settings for cells. */
export interface CellPolicy {
  /** Number of members of a cell if there are enough peers, until the system's records say otherwise; odd. */
  readonly replicas: number;
  readonly reads: 'lease' | 'quorum';
  /** A member that is dead for longer is replaced. */
  readonly memberDeadMs: number;
  /** A checkpoint is due when this much was written since the last one. */
  readonly checkpointBytes: number;
  /** How often leaders compare the rows of the members; never if undefined. */
  readonly scrubEveryMs?: number | undefined;
}

export type MakeState = (cell: string, range: Range, rows: RowReader, scripts?: ScriptRunner) => CellState;

/** A cell that a split created on this peer: its initial checkpoint and its rows. */
export interface SplitOffCell {
  readonly checkpoint: CheckpointRow;
  /** The slot of its rows: the one that the original cell used. */
  readonly slot: SlotLayout;
  readonly clear: readonly Range[];
  readonly rows: readonly CellRow[];
  /** This peer led the cell that was split, so it should lead both parts. */
  readonly leads: boolean;
  /** Log time and version at the split: the new cell continues from there. */
  readonly timeMs: number;
  readonly version: number;
  /** The change history of the keys that the new cell takes over. */
  readonly past: History;
}

/** The interface to another replica on this peer: to merge the two cells, or to replace it by a snapshot. */
export interface LocalReplica {
  readonly config: CellConfig;
  /** Whether it is closed: its rows are being deleted, or taken over by another cell. */
  readonly isRetired: boolean;
  /** Whether it has applied the seal that ends its log. */
  readonly isSealed: boolean;
  readonly applier: {
    readonly state: CellState;
    readonly slot: SlotLayout;
    readonly rows: {
      /** The changes that remove the replica as part of another cell's commit. */
      rowsForRemoval(): Batch;
      /** The same if the items stay, because the cell below takes them over in place. */
      rowsForMerge(): Batch;
    };
  };
  readonly merger: {
    /** Whether it is idle and has applied everything up to the seal with that nonce. */
    hasReachedSeal(nonce: string): boolean;
  };
  /** The upper cell, which this one is to absorb, is sealed here. */
  onUpperSealed(): void;
  /** Its state turned out to be damaged. */
  damaged(): void;
  close(): void;
}

/** The services of the hosting peer that a replica needs. The protocol classes use nothing else outside. */
export interface ReplicaContext {
  readonly self: PeerId;
  readonly address: Address;
  readonly world: World;
  readonly policy: CellPolicy;
  readonly stateRanges: StateRanges;
  readonly rowSlots: RowSlots;
  readonly snapshotLimiter: SnapshotLimiter;
  readonly spareCopies: SpareCopies;
  readonly replicaTarget: ReplicaTarget;
  readonly readTime: ReadTime;
  readonly levels: FeatureLevels;
  /** The time of the monotonic clock. */
  nowMs(): number;
  /** The highest feature level that every peer supports. */
  commonLevel(): number;
  /** The current address of a member. */
  addressOf(member: Member): Address;
  /** Whether the disk is full or far behind: nothing is proposed until that changes. */
  readonly takesNoEntries: boolean;
  /** The same, or only its reserve is left: then only deletes are proposed. */
  readonly takesNoWrites: boolean;
  /** Whether the disk is full or uses its reserve. This can last, so it is reported to other peers. */
  readonly isDiskFull: boolean;
  send(to: Member, message: CellMessage): void;
  /** Answers at the address from which the message came. */
  reply(to: Address, message: CellMessage): void;
  answer(to: Address, message: RequestMessage): void;
  append(record: JournalRecord): JournalPosition;
  /** The position of the cell's last record in the journal. */
  readonly journaledUpTo: JournalPosition;
  /** Calls `then` once everything up to the position is synced. */
  whenDurable(position: JournalPosition, then: () => void): void;
  /** Calls `then` once the commit with the ticket is in the engine. */
  whenCommitted(ticket: number, then: () => void): void;
  /** Requests a call of the replica's `flush` at the end of this turn. */
  flushLater(): void;
  publish(hint: CellHint, version: number): void;
  /** Reports a change of the members that this replica has just proposed. */
  noteMembersChange(change: MembersChange): void;
  /** The peers as the overlay sees them now, without those that hold no data. */
  view(): View | undefined;
  /** The epoch up to which an earlier replica of that cell here may have voted; 0 if there was none. */
  votesAbove(cell: string): number;
  /** A cell that was split off is on disk: starts its replica. */
  startSplitOff(splitOffCell: SplitOffCell): void;
  /** Removes this replica, whose rows are deleted. It may have voted up to that epoch. */
  removeReplica(epoch: number): void;
  /** Whether the engine removes many rows of some cell. The keys of a split or merge would be unavailable meanwhile. */
  isRemovingMuch(): boolean;
  /** Another replica of this peer. */
  neighbour(cell: string): LocalReplica | undefined;
  /** The latest hint of the cell that ends at the key, and of the cell with that name. */
  cellBelow(key: Key): CellHint | undefined;
  hintOf(cell: string): CellHint | undefined;
  /** The slot for a snapshot of the cell, beside all data here; undefined if there is no room now. */
  slotFor(config: CellConfig): SlotLayout | undefined;
  /** Whether a snapshot of another cell is arriving for keys of this one: then nothing may be cleared beside it. */
  isReplaced(config: CellConfig): boolean;
  /** Other cells here that were merged into this cell, as its snapshot shows it; undefined if one of them is busy. */
  replacedBy(config: CellConfig): readonly LocalReplica[] | undefined;
  /** The replica of another cell was removed: its cell was merged into this one. */
  absorbed(replica: LocalReplica): void;
  /** The journal may have records that no replica needs any more: trims it. */
  trimJournal(): void;
}
