import { type Bytes, encode } from '../../../foundation/base/index.ts';
import { type Command, footprintOf, operationResult } from '../../command/index.ts';
import { locked } from '../commands/cachedResults.ts';
import { countSlackMs, countWaitMsMax, overdueMs } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { holdersIn } from './reservationCommands.ts';

/**
 * The answer to a command that is blocked and can be retried. Undefined if nothing blocks it. The locks of an undecided
 * transaction block conflicting reads and writes (TX-10). A reservation blocks writes by others (TX-20). A claim of
 * a blocked client counts as a lock (TX-26).
 */
export function lockConflictOf(
  { intents, reservations, waiters, timeMs }: StateData,
  command: Command,
): Bytes | undefined {
  if (intents.isFree && reservations.isFree && waiters.claims === 0) return undefined;
  // A vote does not wait, unless the command says so.
  if (command.kind === 'prepare' && !command.how.waits) return undefined;

  const footprint = footprintOf(command);
  const blocker = intents.blocking(footprint);
  // A run has commands of many clients, so it waits only for a transaction that is about to be decided.
  if (command.kind === 'prepare' && command.how.isRun)
    return blocker !== undefined && timeMs - blocker.sinceMs < overdueMs ? locked : undefined;
  if (blocker !== undefined || waiters.blocks(command)) return locked;

  const rival = reservations.rivalOf(footprint, holdersIn(command));
  if (rival === undefined) return undefined;
  return encode(operationResult, { kind: 'reserved', label: rival.label, remainingMs: rival.untilMs - timeMs });
}

/**
 * The same for a read outside the log. A count names no keys, but must see transactions that were answered before their
 * cells knew the outcome (TX-8). It ignores those that came after it, which could keep it waiting for ever.
 */
export function readConflictOf(data: StateData, command: Command, nowMs: number, waitedMs: number): Bytes | undefined {
  const { intents } = data;
  if (intents.isFree || !countsKeys(command)) return lockConflictOf(data, command);

  const mustWait = intents.hasUndecidedBetween(nowMs - countWaitMsMax, nowMs - waitedMs + countSlackMs);
  return mustWait ? locked : lockConflictOf(data, command);
}

/** Such a command reads all keys, although its footprint names none. */
export function countsKeys(command: Command): boolean {
  if (command.kind === 'transaction') return command.commands.some(countsKeys);
  return command.kind === 'count' || command.kind === 'countCell' || command.kind === 'countLowest';
}
