import type { Key } from '../../../foundation/base/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import {
  type Answer,
  type Command,
  footprintOf,
  hasSuccessChecks,
  type SimpleAnswer,
  type SimpleCommand,
  type Work,
} from '../../command/index.ts';
import { executeWrite } from '../commands/writes.ts';
import type { StateData } from '../stateData.ts';
import { checkReservations, holdersIn } from './reservationCommands.ts';

type Transaction = Command & { readonly kind: 'transaction' };

/**
 * Executes all commands if every check holds. They have one position in the log, so a partial result is never visible.
 */
export function executeTransaction(data: StateData, work: Transaction): Answer {
  if (!checksHold(data, work)) return { kind: 'conflict' };
  data.holders = holdersIn(work);

  const failure = hasSuccessChecks(work) ? failureInTrial(data, work.commands) : undefined;
  if (failure !== undefined) return failure;

  return { kind: 'executed', answers: executeAll(data, work.commands), version: data.version };
}

/** Tries only the changes of the checked keys, because the others cannot affect them. */
function failureInTrial(data: StateData, commands: readonly SimpleCommand[]): SimpleAnswer | undefined {
  const keys = checkedKeysIn(commands);
  const changes = commands.filter((command) => changesAny(command, keys));

  data.beginTrial();
  const answers = changes.map((command) => executeWrite(data, command));
  data.endTrial();

  return answers.find(({ kind }) => kind === 'error');
}

/** TX-32: returns the first error among the answers to changes of keys that have a `checkSuccess`. */
export function failureAmong(
  commands: readonly SimpleCommand[],
  answers: readonly SimpleAnswer[],
): SimpleAnswer | undefined {
  return answers.find(({ kind }, i) => kind === 'error' && changesAny(commands[i]!, checkedKeysIn(commands)));
}

function checkedKeysIn(commands: readonly SimpleCommand[]): ReadonlySet<Key> {
  return new Set(commands.flatMap((command) => (command.kind === 'checkSuccess' ? command.key : [])));
}

const unreadKey: SimpleAnswer = {
  kind: 'error',
  problem: 'tooLarge',
  text: 'not executed, because an earlier answer about this key was too large',
};

/** A client that reads a key and deletes it must not lose what it could not read (TX-29). */
function executeAll(data: StateData, commands: readonly SimpleCommand[]): SimpleAnswer[] {
  const { answerRoom } = data;
  let unread: Set<Key> | undefined;

  return commands.map((command) => {
    if (unread !== undefined && changesAny(command, unread)) return unreadKey;

    const { overflows } = answerRoom;
    const answer = executeWrite(data, command);
    if (answerRoom.overflows === overflows || data.level < levelFor.largeAnswers) return answer;

    const { reads, writes } = footprintOf(command);
    unread ??= new Set();
    for (const key of [...reads, ...writes]) unread.add(key);
    return answer;
  });
}

function changesAny(command: SimpleCommand, keys: ReadonlySet<Key>): boolean {
  const { writes, clears } = footprintOf(command);
  return clears || writes.some((key) => keys.has(key));
}

/** Whether everything that was read is unchanged, and all required reservations are still held. */
export function checksHold(data: StateData, work: Work): boolean {
  for (const { key, version } of work.checks) if ((data.live(key)?.version ?? 0) !== version) return false;
  if (!checkReservations(data, work)) return false;
  if (work.commands.some((one) => one.kind === 'checkTime' && one.beforeMs <= data.timeMs)) return false;
  for (const range of work.ranges) if (!rangeHolds(data, range)) return false;
  return true;
}

/**
 * Every write has a higher version than all before. So if a range has no newer key and as many keys as before, it has
 * exactly the same keys: none was added, so none can have been removed either.
 */
function rangeHolds(data: StateData, range: Work['ranges'][number]): boolean {
  let count = 0;
  for (const [, item] of data.liveItems(range, false)) {
    // Collections are skipped, as in the original read.
    if (!item.isPlain) continue;
    count++;
    if (count > range.count || item.version > range.newestVersion) return false;
  }
  return count === range.count;
}
