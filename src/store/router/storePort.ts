import type { Bytes, Range } from '../../foundation/base/index.ts';
import { event, port, type Ref } from '../../foundation/component/index.ts';
import type { Answer, Command, OperationId } from '../command/index.ts';

/**
 * Why a command could not be executed on its keys. `apart`: they lie in several cells, but the command needs a single
 * one, so a retry does not help. `denied`: the user of a client lacks a permission.
 */
export type Obstruction = 'locked' | 'reserved' | 'apart' | 'denied';

/** The result of a call. */
export type Reply =
  /** `heldMs`: how long the call waited for earlier ones of its order. */
  | { readonly kind: 'done'; readonly tag: number; readonly answer: Answer; readonly heldMs?: number | undefined }
  /**
   * The command may or may not have been executed: the command `resolve` finds out. Read-only commands never return
   * this.
   */
  | { readonly kind: 'unknown'; readonly tag: number; readonly operation: OperationId }
  /**
   * The command was not executed, and never will be. `blockedBy`: what blocked its keys, which `reason` describes;
   * without it no leader could be asked.
   */
  | {
      readonly kind: 'refused';
      readonly tag: number;
      readonly reason: string;
      readonly blockedBy?: Obstruction | undefined;
    };

/** The reply without the call's tag. */
export type ReplyBody = Reply extends infer R ? (R extends Reply ? Omit<R, 'tag'> : never) : never;

export function replyTo(tag: number, reply: ReplyBody, heldMs?: number): Reply {
  // Most replies are of this kind, and a spread costs ten times as much.
  return reply.kind === 'done' ? { kind: 'done', tag, answer: reply.answer, heldMs } : { ...reply, tag };
}

/** A command to be sent to the cell that holds its keys. */
export interface Call {
  readonly command: Command;
  /** The encoded command, if the caller has it already. */
  readonly encoded?: Bytes | undefined;
  /** How long the caller waits. */
  readonly timeoutMs: number;
  /** Called exactly once. `tag` is returned in the reply, so that many calls can share one reference. */
  readonly reply: Ref<Reply>;
  readonly tag: number;
  /**
   * Calls with the same number take effect in the order in which they were made, as long as their outcomes are known
   * (TX-8). The timeout of one that must wait counts from the answer to the one before. Calls with 0 have no order.
   */
  readonly connectionOrder: number;
  /** The call may overtake those of its order that touch other keys. */
  readonly isOrderedByKey?: boolean | undefined;
  /** The usual size of an answer in its order. It limits the reads whose answers every replica must keep. */
  readonly meanAnswerBytes?: number | undefined;
  /**
   * Maximum age of the data in milliseconds, for a read-only command without an order. The nearest member answers if it
   * can prove that it is fresh enough, otherwise the leader does. Infinity accepts data of any age.
   */
  readonly maxStalenessMs?: number | undefined;
  /**
   * The write may be answered before it is executed. This works for a put without a condition and the deletion of a
   * single key. From the answer on this peer is responsible for the write, and loses it if it fails before the write is
   * executed. The answer assumes success, and that a deleted key existed. Other commands are answered when they are
   * executed, and so are all if too many eventual writes are pending.
   */
  readonly isEventual?: boolean | undefined;
  /** Set by the router for an eventual write that it has answered. */
  readonly isAcknowledged?: boolean | undefined;
  /**
   * How a transaction over several cells is decided: by its votes, so that any peer can finish it (default), or by
   * two-phase commit, which only this peer can finish. With either one, a change that fails undoes the whole
   * transaction. Without, the other commands take effect, as in `MULTI`.
   */
  readonly commit?: CommitWay | undefined;
  /**
   * For a call of an application: the epoch of its store when the call began. Cells refuse its writes once a restore has
   * fenced that epoch (TX-33). Needs `levelFor.storeEpochs`.
   */
  readonly storeEpoch?: number | undefined;
}

export type CommitWay = 'votes' | 'twoPhase';

/** The keys of a cell, and whether it is known to have a full disk. */
export interface CellSpan extends Range {
  readonly isFull: boolean;
  /** The members that vote, as far as this peer knows. */
  readonly memberCount: number;
}

/** The port through which all higher layers use the store. Calls of one turn are sent together. */
export const StorePort = port('store access', {
  requests: {
    call: event<Call>(),
    /** Returns all cells in order; none while the cell of some key is unknown. */
    cells: event<{ readonly reply: Ref<readonly CellSpan[]> }>(),
  },
});
