import type { Key } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { Answer, SimpleAnswer, SimpleCommand, Work } from '../../command/index.ts';
import { keyBytesMax } from '../limits.ts';

/** A command over several cells, converted to a transaction: what to execute, and how to compute the answer. */
export interface MultiCellCommand {
  readonly work: Work;
  readonly isRead: boolean;
  /** The answer, or the next transaction. */
  answer(answers: readonly SimpleAnswer[], version: number): Answer | MultiCellCommand;
  /** The same for the case that a check failed. */
  conflict(): Answer | MultiCellCommand;
}

/** A transaction that only reads. After a conflict the command starts `again`. */
export function reading(
  commands: readonly SimpleCommand[],
  again: () => MultiCellCommand,
  answer: MultiCellCommand['answer'],
): MultiCellCommand {
  return { work: { checks: [], ranges: [], commands }, isRead: true, answer, conflict: again };
}

/** A cell may be raised later than the system. This makes a transaction wait that writes new rows of a collection there. */
export function levelCheck(key: Key, level: number): SimpleCommand[] {
  if (key.length > keyBytesMax) return longKeyCheck(key, level);

  return level >= levelFor.largeCollections ? [{ kind: 'awaitLongNames', key }] : [];
}

/** The same for a transaction that writes a key of any type. */
export function longKeyCheck(key: Key, level: number): SimpleCommand[] {
  return key.length > keyBytesMax && level >= levelFor.longKeys ? [{ kind: 'awaitLongKey', key }] : [];
}
