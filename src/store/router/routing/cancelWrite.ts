import type { CellHint } from '../../cell/index.ts';
import type { Command, OperationId, OperationResult } from '../../command/index.ts';
import { barPatienceMs } from '../limits.ts';
import type { Call, Reply } from '../storePort.ts';

/** The result of a call whose keys are blocked by an undecided transaction or a reservation. */
export type BlockedResult = OperationResult & { readonly kind: 'locked' | 'reserved' };

/** Why a write is not executed: its keys are blocked, or its cell has a full disk. */
export type WriteObstacle = BlockedResult | { readonly kind: 'full'; readonly reason: string };

/** The services of the router that cancelling a write needs. */
interface BarringHost {
  readonly nowMs: number;
  ask(command: Command, deadlineMs: number, then: (reply: Reply) => void): void;
}

/**
 * Cancels a write that met an obstacle until its timeout, so that it is never executed, even if a copy of it is still in
 * flight. Then the caller can be told so, and what blocked the keys. If the cancellation fails, the outcome is unknown.
 */
export function cancelWrite(
  { nowMs, ask }: BarringHost,
  { call, obstacle }: { readonly call: Call; readonly obstacle: WriteObstacle },
  operation: OperationId,
  then: (reply: Reply) => void,
): void {
  ask({ kind: 'resolve', ...operation }, nowMs + barPatienceMs, (reply) =>
    then(replyOf(call, obstacle, operation, reply)),
  );
}

function replyOf({ tag }: Call, obstacle: WriteObstacle, operation: OperationId, reply: Reply): Reply {
  const outcome = reply.kind === 'done' && reply.answer.kind === 'outcome' ? reply.answer : undefined;
  if (outcome?.state === 'never') {
    if (obstacle.kind === 'full') return { kind: 'refused', tag, reason: obstacle.reason };
    return { kind: 'refused', tag, reason: reasonOf(obstacle), blockedBy: obstacle.kind };
  }
  if (outcome?.state === 'executed' && outcome.answer !== undefined)
    return { kind: 'done', tag, answer: outcome.answer };
  return { kind: 'unknown', tag, operation };
}

/** A readable reason why a call was not executed. */
export function reasonOf(obstacle: BlockedResult): string {
  if (obstacle.kind === 'locked') {
    return 'a transaction over several cells keeps the keys locked. The command was not executed: try again later';
  }
  const seconds = Math.max(0, obstacle.remainingMs / 1000).toFixed(1);
  return `${obstacle.label} has reserved the key for another ${seconds} s, or longer if renewed. The command was not executed: try again later`;
}

/** The same for a cell with a full disk. */
export function fullDisk({ leaderAddress }: CellHint): string {
  return `the disk of the leader, the peer at ${leaderAddress}, is full, or those of most members are. The command was not executed: delete keys or free some space there`;
}
