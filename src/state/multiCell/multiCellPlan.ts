import { type Answer, type Command, canSplit, isRead, type SimpleAnswer, type Work } from '../../command/index.ts';
import { validateEntry } from '../validation.ts';
import {
  combineIntoTask,
  combineScoresIntoTask,
  copyTask,
  keepSelectedTask,
  moveMemberTask,
  renameTask,
} from './collectionTasks.ts';
import { moveElementTask, popFirstTask } from './moveTasks.ts';
import type { MultiCellCommand } from './multiCellCommand.ts';

/** Undefined for a command that only a single cell can execute. */
export function planMultiCell(asked: Command): MultiCellCommand | undefined {
  switch (asked.kind) {
    case 'transaction':
      // The attempt of a blocked client to move an element to another cell. Such a client is not registered.
      if (asked.commands[0]?.kind === 'wait' && asked.commands[1]?.kind === 'moveElement')
        return moveElementTask(asked.commands[1]);
      return {
        work: asked,
        isRead: isRead(asked),
        answer: (answers, version) => ({ kind: 'executed', answers, version }),
        conflict,
      };
    case 'putMany': {
      const absent = asked.whenAllAbsent ? asked.entries.map(({ key }) => ({ key, version: 0 })) : [];
      const command = asked.whenAllAbsent ? { ...asked, whenAllAbsent: false } : asked;
      const work = { checks: absent, ranges: [], commands: [command] };
      return { work, isRead: false, answer: firstOf, conflict: notDone };
    }
    case 'rename':
      return renameTask(asked);
    case 'copy':
      return copyTask(asked);
    case 'combineInto':
      return combineIntoTask(asked);
    case 'combineScoresInto':
      return combineScoresIntoTask(asked);
    case 'keepSelected':
      return keepSelectedTask(asked);
    case 'moveElement':
      return moveElementTask(asked);
    case 'popFirst':
      return popFirstTask(asked);
    case 'moveMember':
      return moveMemberTask(asked);
    default:
      if (!canSplit(asked)) return undefined;
      return { work: { checks: [], ranges: [], commands: [asked] }, isRead: isRead(asked), answer: firstOf, conflict };
  }
}

/** An error for values that no cell accepts. It must be found before any part of the transaction is executed. */
export function problemOf({ commands }: Work): Answer | undefined {
  for (const asked of commands) {
    if (asked.kind !== 'putMany') continue;
    for (const { key, value } of asked.entries) {
      const refused = validateEntry(key, value.length);
      if (refused !== undefined) return refused;
    }
  }
  return undefined;
}

function conflict(): Answer {
  return { kind: 'conflict' };
}

function notDone(): Answer {
  return { kind: 'notDone' };
}

function firstOf([answer]: readonly SimpleAnswer[], version: number): Answer {
  return answer?.kind === 'ok' ? { kind: 'ok', version } : (answer ?? { kind: 'ok', version });
}
