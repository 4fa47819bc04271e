import type { Key } from '../../../foundation/base/index.ts';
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
import { combinationTask } from './combinationTasks.ts';
import { moveElementTask, popFirstTask } from './moveTasks.ts';
import { longKeyCheck, type MultiCellCommand } from './multiCellCommand.ts';
import { readGroupTask } from './streamTasks.ts';

/**
 * Undefined for a command that only a single cell can execute. `level` is the feature level of the system. `mayStage`:
 * whether a large collection may go page by page to a key.
 */
export function planMultiCell(
  request: Command,
  level: number,
  mayStage: (to: Key) => boolean,
): MultiCellCommand | undefined {
  switch (request.kind) {
    case 'transaction':
      // The attempt of a blocked client to move an element to another cell. Such a client is not registered.
      if (request.commands[0]?.kind === 'wait' && request.commands[1]?.kind === 'moveElement')
        return moveElementTask(request.commands[1], level);
      return {
        work: request,
        isRead: isRead(request),
        answer: (answers, version) => ({ kind: 'executed', answers, version }),
        conflict,
      };
    case 'putMany': {
      const absent = request.whenAllAbsent ? request.entries.map(({ key }) => ({ key, version: 0 })) : [];
      const command = request.whenAllAbsent ? { ...request, whenAllAbsent: false } : request;
      const levelChecks = request.entries.flatMap(({ key }) => longKeyCheck(key, level));
      const work = { checks: absent, ranges: [], commands: [command, ...levelChecks] };
      return { work, isRead: false, answer: firstOf, conflict: notDone };
    }
    case 'rename':
      return renameTask(request, level, mayStage(request.to));
    case 'copy':
      return copyTask(request, level, mayStage(request.to));
    case 'combine':
    case 'combineScores':
      return combinationTask(request, ([, combined]) => combined!);
    case 'combineInto':
      return combineIntoTask(request);
    case 'combineScoresInto':
      return combineScoresIntoTask(request);
    case 'keepSelected':
      return keepSelectedTask(request);
    case 'moveElement':
      return moveElementTask(request, level);
    case 'popFirst':
      return popFirstTask(request);
    case 'moveMember':
      return moveMemberTask(request, level);
    case 'readGroup':
      return readGroupTask(request);
    default:
      if (!canSplit(request)) return undefined;
      return {
        work: { checks: [], ranges: [], commands: [request] },
        isRead: isRead(request),
        answer: firstOf,
        conflict,
      };
  }
}

/** An error for values that no cell accepts. It must be found before any part of the transaction is executed. */
export function problemOf({ commands }: Work, level: number): Answer | undefined {
  for (const command of commands) {
    if (command.kind !== 'putMany') continue;
    for (const { key, value } of command.entries) {
      const refused = validateEntry(key, value.length, level);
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
