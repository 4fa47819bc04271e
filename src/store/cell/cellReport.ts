import type { PeerId } from '../../foundation/membership/index.ts';
import type { TransactionFigures } from '../state/index.ts';
import type { Member } from './cellConfig.ts';
import type { Ballot } from './consensus/ballot.ts';
import type { Degrees } from './placement/replicationFactor.ts';

export type ReplicaRole = 'leader' | 'candidate' | 'follower' | 'learner' | 'installing' | 'damaged';

/** One replica's view of its cell, for `status`, metrics and checks. Built on request. */
export interface CellReport {
  readonly cell: string;
  readonly from: string;
  readonly to: string | undefined;
  readonly epoch: number;
  /** The feature level that the cell uses, as far as this replica has applied the log. */
  readonly level: number;
  readonly members: readonly Member[];
  readonly degrees: Degrees;
  readonly learners: readonly Member[];
  readonly role: ReplicaRole;
  /** The leader as this replica knows it; empty if unknown. */
  readonly leader: PeerId;
  readonly ballot: Ballot;
  readonly accepted: Ballot;
  /** Log indices: first in memory, applied, known to be chosen, synced in the ballot, last. */
  readonly first: number;
  readonly applied: number;
  readonly chosen: number;
  readonly durable: number;
  readonly end: number;
  readonly keys: number;
  readonly bytes: number;
  readonly timeMs: number;
  /** Whether `keys` and `bytes` are exact. After a split or a start the keys are counted again. */
  readonly isCounted: boolean;
  /** Commands that this replica has executed since its start, and their approximate cost, 1 for a small one. */
  readonly commands: number;
  readonly work: number;
  /** The part of the work that all members have. */
  readonly writeWork: number;
  /** When the epoch began, by the monotonic clock; at the earliest when this peer started. */
  readonly epochSinceMs: number;
  /** The followers that have almost all of the log. Empty on other replicas than the leader. */
  readonly current: readonly PeerId[];
  /** A description of the repair in progress; empty if there is none, or if this replica does not lead. */
  readonly repairs: string;
  /**
   * The members that can vote now, according to their heartbeats. A member with a damaged copy is left out, and so is
   * one with a full disk while a majority has space. Undefined if this replica is no member, or has not listened for
   * long enough.
   */
  readonly voters: readonly PeerId[] | undefined;
  /**
   * How many members that follow the leader may fail now before it loses its majority. Undefined on other replicas, and
   * until a majority follows.
   */
  readonly survivesFailures: number | undefined;
  readonly hasLease: boolean;
  /** Its peer is about to stop, and takes no leadership. */
  readonly isStandingDown: boolean;
  /** How often it has found its data damaged since the start of the peer. */
  readonly damages: number;
  readonly transactions: TransactionFigures;
  readonly counters: CellCounters;
}

/** Counters since the start of the peer. */
export interface CellCounters {
  readonly entries: number;
  readonly groups: number;
  readonly elections: number;
  readonly readsByLease: number;
  readonly readsByQuorum: number;
  /** Follower reads that this replica answered. */
  readonly readsNear: number;
  /** Gets that it answered as a follower, at the log index of its leader. */
  readonly readsByIndex: number;
  readonly leaseRefusals: number;
  readonly snapshotsSent: number;
  readonly snapshotsInstalled: number;
  readonly checkpoints: number;
  /** Rounds in which the leader compared the rows of all members, and those that found differences. */
  readonly scrubs: number;
  readonly differences: number;
}
