import {
  type Answer,
  aboveDatabases,
  type Command,
  type CommandOf,
  footprintOf,
  isDivisible,
  rangesOf,
  type SimpleCommand,
} from '../../../../store/command/index.ts';
import type { Ask, ProgramPart } from '../../plan.ts';
import { partOfCommand } from '../../scripts/programPlan.ts';
import { clearOfAll, keysOf } from '../wholeSpace.ts';

// Cells vote on their parts of a transaction independently, so they cannot share a command such as RENAME or FLUSHDB. A
// script can. It is much slower, so a transaction becomes one only after it was refused.

/** Whether a transaction with this command is refused if the command's keys lie in several cells. */
export function needsOneCell(command: SimpleCommand): boolean {
  return !isDivisible(command, rangesOf(footprintOf(command)));
}

/** The step of a script that does what a queued command does. */
export function partOfQueued({ part, command }: Ask): ProgramPart {
  if (command !== clearOfAll) return part ?? partOfCommand(command as SimpleCommand);
  return { step: { kind: 'request', database: 0, words: ['flushall'] }, keys: [], isRead: false };
}

/**
 * A second attempt for DBSIZE and FLUSHDB. Other databases divide database 0, but usually all its keys are in the lowest
 * cell, which counts or deletes them at once.
 */
export function inLowestCell(plan: Ask, ifApart: () => Ask): Ask {
  const transaction = plan.command as CommandOf<'transaction'>;
  const commands = transaction.commands.map(forLowestCell);
  if (commands.every((command, place) => command === transaction.commands[place])) return ifApart();

  const next = (answer: Answer): Command | undefined => {
    if (answer.kind !== 'rows') return undefined;
    return answer.rows.length === 0 ? { ...transaction, commands } : transaction;
  };
  return { ...plan, command: keysOf(aboveDatabases, 1), next, ifApart };
}

function forLowestCell(command: SimpleCommand): SimpleCommand {
  if (command.kind === 'count') return { kind: 'countLowest' };
  return command.kind === 'clear' && command !== clearOfAll ? { kind: 'clearLowest' } : command;
}
