import { AssertionError, type Bytes, type Key, must, parse, unreachable } from '../../foundation/base/index.ts';
import type { Address } from '../../foundation/world/index.ts';
import { changesHoldMs } from '../cell/index.ts';
import { type Command, isFeed, type OperationId, type OperationResult, operationResult } from '../command/index.ts';
import { carriedBytesPerMs, leaderSilenceMs, silenceDoublingsMax } from './limits.ts';
import type { BlockedResult } from './routing/cancelWrite.ts';
import type { Call, Reply } from './storePort.ts';

/** The reason for refusing a call that was not executed before its timeout. */
export const timedOut =
  'no leader answered in time. The command was not executed: try again. If this lasts, run selfman status';

const fencedStore =
  'a restore has fenced the store. The command was not executed: try again when the application has started';

/** A call that waits for its cell. If `sends` is above 1, an earlier copy may still be executed. */
export interface Pending {
  readonly call: Call;
  command: Bytes;
  /** It is sent as a read: without a session, and past the log. */
  isRead: boolean;
  /** It only reads, but is sent as a write, so that it keeps its place among the writes of its order. */
  isLoggedRead: boolean;
  deadlineMs: number;
  /** How long it has waited for earlier calls of its order, if at all. */
  heldMs: number | undefined;
  /** Where the call was sent, and its index among the calls in flight of its order. */
  destination: Destination;
  slot: number;
  /** The keys that the command names, computed on demand; 'more' if it touches others too. */
  keys: readonly Key[] | 'more' | undefined;
  /** The sequence number of the write that it must follow; 0 if there is none. */
  after: number;
  sends: number;
  /** When it was last sent. Infinity until it is sent, at the end of its turn, so that it is not overdue. */
  sentMs: number;
  /** The address to which it was last sent. */
  sentTo: Address;
  /** The version of the hint that was used for the last send. */
  version: number;
  /**
   * The cell answered that another one holds the keys: the call is executed there after the writes that it must follow.
   */
  isMoved: boolean;
  /** The other cell is executing it. */
  isForwarded: boolean;
  /**
   * A transaction or a reservation has locked its keys, so it is sent again shortly. `lockRetries` counts how often
   * that happened.
   */
  isWaitingForLock: boolean;
  lockRetries: number;
  /** The lock conflict in the last answer. */
  obstacle: BlockedResult | undefined;
  /** The command must lie in one cell. Otherwise the answer is `moved`, and the caller handles that. */
  readonly isPart: boolean;
  /** The nearest member could not answer, so the leader is asked. */
  isDeclined: boolean;
  /** A cell that does not hold the keys, whatever its hints up to that version say. */
  avoidedCell: Shunned | undefined;
}

export interface Shunned {
  readonly cell: string;
  readonly version: number;
}

export function pendingOf(
  call: Call,
  command: Bytes,
  isRead: boolean,
  deadlineMs: number,
  {
    avoidedCell: shunned,
    isPart = false,
  }: { readonly avoidedCell?: Shunned | undefined; readonly isPart?: boolean } = {},
): Pending {
  return {
    call,
    command,
    isRead,
    isLoggedRead: false,
    deadlineMs,
    heldMs: undefined,
    destination: 'none yet',
    slot: 0,
    keys: undefined,
    after: 0,
    sends: 0,
    sentMs: Number.POSITIVE_INFINITY,
    sentTo: '',
    version: 0,
    isMoved: false,
    isForwarded: false,
    isWaitingForLock: false,
    lockRetries: 0,
    obstacle: undefined,
    isPart,
    isDeclined: false,
    avoidedCell: shunned,
  };
}

/** Lets the timeout of a call begin again, because an earlier call of its order was answered at that time. */
export function renewTimeout(pending: Pending, answeredMs: number): void {
  const addedMs = answeredMs + pending.call.timeoutMs - pending.deadlineMs;
  if (addedMs <= 0) return;

  pending.deadlineMs += addedMs;
  pending.heldMs = (pending.heldMs ?? 0) + addedMs;
}

/** Prepares a call that was not executed, and that no route holds any more, for another start. */
export function markUnsent(pending: Pending): void {
  pending.isRead ||= pending.isLoggedRead;
  pending.isLoggedRead = false;
  pending.sends = 0;
  pending.sentMs = Number.POSITIVE_INFINITY;
}

export function decodeResult(bytes: Bytes): OperationResult {
  const parsed = parse(operationResult, bytes);
  return must(parsed.ok ? parsed.value : undefined, 'a leader answered with a result that cannot be read');
}

/** Whether another cell holds the keys: then the operation was not executed, and never will be under that name. */
export function hasMoved(result: OperationResult | Reply): boolean {
  return result.kind === 'done' && result.answer.kind === 'error' && result.answer.problem === 'moved';
}

export function replyFor(pending: Pending, result: OperationResult, session: string, sequence: number): Reply {
  const { tag } = pending.call;
  switch (result.kind) {
    case 'done':
      return { kind: 'done', tag, answer: result.answer, heldMs: pending.heldMs };
    case 'barred':
      return { kind: 'refused', tag, reason: 'it was resolved as never executed' };
    case 'fenced':
      return { kind: 'refused', tag, reason: fencedStore };
    case 'unknownSession':
    case 'forgotten':
      return unknownReply(pending, { session, sequence });
    case 'early':
    case 'locked':
    case 'reserved':
      throw new AssertionError('TX-8: an operation that was not executed counts as answered');
    case 'held':
      throw new AssertionError('a result that was not fetched counts as an answer');
    default:
      return unreachable(result);
  }
}

export function refuse(call: Call, reason: string): void {
  call.reply.tell({ kind: 'refused', tag: call.tag, reason });
}

/** The reply to a call whose operation may have been executed. A read has no outcome, so it is refused. */
export function unknownReply({ call: { tag }, isRead, isLoggedRead }: Pending, operation: OperationId): Reply {
  return isRead || isLoggedRead ? { kind: 'refused', tag, reason: timedOut } : { kind: 'unknown', tag, operation };
}

/** Whether the command is repeated until it is acknowledged: then its outcome is never resolved. */
export function isAcknowledged({ kind }: Command): boolean {
  return kind === 'inquire' || kind === 'settle' || kind === 'forget';
}

/**
 * How long to wait for an answer. More copies do not make a slow leader faster, so each retry waits longer, and so do
 * large commands.
 */
export function silenceMs({ sends, command: { length }, call }: Pending): number {
  const heldMs = isFeed(call.command) && call.command.waits ? changesHoldMs : 0;
  return heldMs + leaderSilenceMs * 2 ** Math.min(sends - 1, silenceDoublingsMax) + length / carriedBytesPerMs;
}

/** The receiver returned the call without executing it: it is overdue at once, and one copy less is in flight. */
export function markReturned(pending: Pending | undefined): void {
  if (pending === undefined) return;
  pending.sentMs = Number.NEGATIVE_INFINITY;
  pending.sends = Math.max(0, pending.sends - 1);
}

/** Where a call can be sent: to one cell, to several, or nowhere yet. */
export type Destination = { readonly cell: string } | 'many cells' | 'none yet';
