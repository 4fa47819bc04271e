import { type Answer, type Command, isSimple, type SimpleAnswer, type SimpleCommand } from '../../command/index.ts';
import type { Pending } from '../pending.ts';

/** Consecutive calls of one order for several cells, which take effect at one moment and so in their order. */
export interface Run {
  readonly calls: readonly Pending[];
  /** The commands of all calls. */
  readonly commands: readonly SimpleCommand[];
  /** The names of the cells, sorted. */
  readonly cells: readonly string[];
  readonly isRead: boolean;
  /** The size of the encoded commands, and the weighted size of their expected answers. */
  readonly bytes: number;
  readonly deadlineMs: number;
  readonly storeEpoch: number | undefined;
}

/** The commands that a call adds to a run. None for a transaction with checks, which would stop the other calls too. */
export function commandsOf(command: Command): readonly SimpleCommand[] {
  if (command.kind !== 'transaction') return isSimple(command) ? [command] : [];
  return command.checks.length === 0 && command.ranges.length === 0 ? command.commands : [];
}

/** Turns the answers to the first commands of a run into those of the calls that are answered completely. */
export function answersOfCalls({ calls }: Run, answers: readonly SimpleAnswer[], version: number): Answer[] {
  const whole: Answer[] = [];
  let start = 0;
  for (const { call } of calls) {
    const { command } = call;
    const end = start + (command.kind === 'transaction' ? command.commands.length : 1);
    if (end > answers.length) break;

    if (command.kind === 'transaction') whole.push({ kind: 'executed', answers: answers.slice(start, end), version });
    else whole.push(answers[start]!);
    start = end;
  }

  return whole;
}
