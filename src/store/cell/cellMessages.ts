import {
  bool,
  bytes,
  f64,
  type Infer,
  key,
  list,
  optional,
  record,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { protocol } from '../../foundation/world/index.ts';
import { cellConfig } from './cellConfig.ts';
import { ballot } from './consensus/ballot.ts';
import { entry } from './consensus/entry.ts';

/** The part of a heartbeat that concerns one cell. */
export const beat = record({
  cell: text,
  epoch: varint,
  /** The ballot with which the sender runs for leader, and whether it hears a majority and may lead. */
  ballot,
  hasQuorum: bool,
  promise: ballot,
  chosen: varint,
  /** The sender's clock in milliseconds since 1970. */
  wallMs: f64,
  /**
   * In a ping: the leader of `promise` asks for a lease. In a pong: the lease is granted, counted from the ping. In a
   * pong of the leader itself: it holds a lease, and everything that was answered before the ping is chosen at or below
   * `chosen`.
   */
  lease: bool,
  /**
   * The end of the log, and the ballot in which it was last accepted. Missing if the copy is damaged or not there yet.
   */
  log: optional(record({ accepted: ballot, end: varint })),
  /** Whether the sender's disk accepts writes, as far as it knows. */
  takesWrites: bool,
});
export type Beat = Infer<typeof beat>;

/** Messages by which the members of a cell compare their rows (scrubber.ts). */
const scrubPart = union({
  /** Pin your rows as they are after the entry at this index. */
  pin: variant(1, { round: varint, index: varint }),
  /** Requests the checksum of the rows after one key, up to and including another. */
  ask: variant(2, { round: varint, after: optional(key), upTo: optional(key) }),
  sum: variant(3, { round: varint, after: optional(key), sum: text }),
  /** Your checksum differs from that of a majority. */
  differs: variant(4, { round: varint }),
});

/** Messages about the merging of two cells (merger.ts). */
const mergePart = union({
  /** From the leader of the upper cell, with its configuration: please absorb it. */
  ask: variant(1, { upper: cellConfig }),
  /** From the leader of the lower cell, which is merging: please seal the upper cell in that epoch. */
  seal: variant(2, { lower: text, lowerEpoch: varint, upperEpoch: varint }),
  /** The upper cell was not sealed in the epoch that was named: it is in this later one. */
  kept: variant(3, { upper: text, upperEpoch: varint }),
  /** Which leader has a cell that holds this key in a later epoch? It answers `settled`. */
  orphan: variant(4, { key }),
});

/** `from` is the id of the sending peer, not its address: another peer may have that address by now. */
const header = { cell: text, epoch: varint, from: text } as const;

/**
 * Messages between the replicas of cells. A message that belongs to an epoch is ignored if it names another epoch or an
 * older ballot, or answered with what the sender has missed. Tags are never reused.
 */
const cellMessage = union({
  // Heartbeats: one message for each pair of peers, for all cells that they share.
  ping: variant(1, { from: text, round: varint, beats: list(beat) }),
  pong: variant(2, { from: text, round: varint, beats: list(beat) }),

  // Sequence Paxos. A candidate describes its log, so that a promise contains only what it lacks.
  prepare: variant(3, { ...header, ballot, accepted: ballot, end: varint, chosen: varint }),
  /**
   * If the log is ahead of the candidate's: the `entries` from `first` on, which is right after the candidate's chosen
   * part.
   */
  promise: variant(4, {
    ...header,
    ballot,
    /** False if records were lost: a leader must not rely on the log of such a promise. */
    isWhole: bool,
    accepted: ballot,
    end: varint,
    chosen: varint,
    first: varint,
    entries: list(entry),
    /** The sender's clock in milliseconds since 1970. */
    wallMs: f64,
  }),
  /** The whole log of the ballot from `first` on. */
  sync: variant(5, { ...header, ballot, first: varint, chosen: varint, entries: list(entry) }),
  accept: variant(6, { ...header, ballot, first: varint, chosen: varint, entries: list(entry) }),
  /** Everything up to `upTo` is synced in this ballot. */
  accepted: variant(7, { ...header, ballot, upTo: varint }),
  /** The sender has promised a higher ballot. */
  refused: variant(8, { ...header, promise: ballot }),

  // Quorum reads.
  confirm: variant(9, { ...header, ballot, round: varint }),
  confirmed: variant(10, { ...header, ballot, round: varint }),

  // Catching up. These messages contain only chosen entries, so any replica may be asked.
  /** Asks a peer that is not a member to hold a copy. */
  invite: variant(11, { ...header, config: cellConfig }),
  /** The sender is in a later epoch, or knows more chosen entries: fetch them. */
  ahead: variant(12, { ...header, chosen: varint }),
  /** Asks for what follows `chosen`. The epoch is 0 if the sender has no state. */
  fetch: variant(13, { ...header, chosen: varint }),
  chosen: variant(14, { ...header, first: varint, entries: list(entry) }),
  /** The entries are not in the log any more: fetch the state. `checkpoint` is a `checkpointRow`. */
  snapshot: variant(15, { ...header, transfer: varint, checkpoint: bytes }),
  /** Asks for the rows after the key `after` in the range with that number. */
  pull: variant(16, { ...header, transfer: varint, range: varint, after: key }),
  rows: variant(17, {
    ...header,
    transfer: varint,
    range: varint,
    after: key,
    rows: list(record({ key, value: bytes })),
    more: bool,
  }),
  /** The snapshot has been closed: fetch again. */
  expired: variant(18, { ...header, transfer: varint }),
  /** A majority of the epoch has the state, and the receiver is no part of it: it may delete its copy. */
  settled: variant(19, header),
  /** The leader of the previous epoch hands over: campaign at once. */
  takeOver: variant(20, header),

  // A replica that lost synced records asks the others for the highest promise before it votes again.
  recover: variant(21, { ...header, nonce: varint }),
  recovered: variant(22, { ...header, nonce: varint, promise: ballot }),

  scrub: variant(23, { ...header, part: scrubPart }),

  merge: variant(24, { ...header, part: mergePart }),
});
export type CellMessage = Infer<typeof cellMessage>;
export type ReplicaMessage = Exclude<CellMessage, { kind: 'ping' | 'pong' }>;
export type MessageOf<K extends CellMessage['kind']> = Extract<CellMessage, { kind: K }>;

export const cellProtocol = protocol('cells', 2, cellMessage);
