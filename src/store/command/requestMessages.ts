import {
  bytes,
  type Infer,
  list,
  optional,
  record,
  sharedBytes,
  text,
  union,
  variant,
  varint,
} from '../../foundation/base/index.ts';
import { protocol } from '../../foundation/world/index.ts';
import { transactionName } from './transactionName.ts';

/**
 * Messages between the peer that accepted a call and the leader of the cell. A request names the cell. A peer that is
 * not its leader answers `notLeader` with its best guess.
 */
export const accessMessage = union({
  /**
   * Writes: the bytes of an `operationGroup`. Answered by `results` when they are committed and applied. The sender
   * waits for at most `timeoutMs`, so later there is no point in proposing them. (Without the timeout this was variant
   * 1.)
   */
  forward: variant(15, { cell: text, timeoutMs: varint, group: sharedBytes }),
  /**
   * Linearizable reads, which use neither the log nor a session. `reader` is returned with the answers. A restarted
   * peer has the same address and counts its reads anew, so it uses `reader` to ignore answers for its predecessor.
   */
  read: variant(2, { cell: text, reader: text, reads: list(record({ id: varint, command: bytes })) }),
  results: variant(3, {
    cell: text,
    session: text,
    results: list(record({ sequence: varint, result: bytes })),
  }),
  /** `index` is the log index of the state that was read. */
  answers: variant(4, {
    cell: text,
    reader: text,
    index: varint,
    answers: list(record({ id: varint, result: sharedBytes })),
  }),
  /**
   * This peer is not the leader. The listed operations and reads were not executed. `leader` is the address to try
   * next, empty if unknown.
   */
  notLeader: variant(5, {
    cell: text,
    leader: text,
    session: text,
    sequences: list(varint),
    ids: list(varint),
  }),
  /**
   * This peer is no longer the leader. Unanswered operations may or may not be executed, so retry them at `leader` with
   * the same ids.
   */
  leaderChanged: variant(6, { cell: text, leader: text }),
  /**
   * The request was sent to a cell that does not hold its keys. The hints describe the right cells, each as a
   * `cellHint` with its version.
   */
  cells: variant(7, { cell: text, hints: list(record({ version: varint, bytes })) }),
  /** From a leader to the router of a peer, its own first: transactions that have been unfinished for too long. */
  overdue: variant(8, { cell: text, names: list(transactionName) }),
  /**
   * Follower reads, sent to any member. They may miss writes of the last `ageMaxMs` milliseconds. Without that limit
   * any applied state is good enough. Answered by `nearAnswers`.
   */
  followerRead: variant(13, {
    cell: text,
    reader: text,
    ageMaxMs: optional(varint),
    reads: list(record({ id: varint, command: bytes })),
  }),
  /** Without a result the member cannot answer, and the leader must be asked. */
  nearAnswers: variant(14, {
    cell: text,
    reader: text,
    answers: list(record({ id: varint, result: optional(bytes) })),
  }),
  /** Asks for a held result from `offset` on. An offset at its end releases it. */
  fetchPart: variant(16, { cell: text, handle: text, offset: varint }),
  /** Without bytes the result is not held any more. */
  resultPart: variant(17, { cell: text, handle: text, offset: varint, bytes: optional(bytes) }),
});
export type RequestMessage = Infer<typeof accessMessage>;

export const accessProtocol = protocol('store access', 3, accessMessage);
