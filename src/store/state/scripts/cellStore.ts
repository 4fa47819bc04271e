import { assert, type Bytes, levelFor, type Range } from '../../../foundation/base/index.ts';
import {
  databaseOfKey,
  databaseOfRange,
  type Footprint,
  footprintOf,
  isRead,
  movedResult,
  type SimpleAnswer,
  type SimpleCommand,
} from '../../command/index.ts';
import { doneBytes, locked } from '../commands/cachedResults.ts';
import { coversKeys } from '../commands/rangeCheck.ts';
import { executeWrite } from '../commands/writes.ts';
import { answerBytesMax, scriptReadBytesMax } from '../limits.ts';
import type { StateData } from '../stateData.ts';
import { lockConflictOf } from '../transactions/lockConflicts.ts';
import type { KeptTrials } from './keptTrials.ts';
import type { ScriptClock } from './scriptClock.ts';
import { runUntilStop, type ScriptRequest, type ScriptRunner, ScriptStop, type ScriptStore } from './scriptRunner.ts';
import type { ScriptSpans } from './scriptSpans.ts';
import type { WithheldResult } from './withheldResult.ts';

/** Like `locked`, but the leader does not keep the read waiting for a lock to end. */
const sendAgain = locked.slice();

/** The parts of a cell's state that its scripts use. */
export interface ScriptCell {
  readonly data: StateData;
  readonly range: Range;
  readonly clock: ScriptClock;
  readonly spans: ScriptSpans;
  readonly withheld: WithheldResult;
  readonly trials: KeptTrials;
  readonly runner: ScriptRunner | undefined;
}

export function storeOf({ data, clock }: ScriptCell, execute: ScriptStore['execute']): ScriptStore {
  const { nowMs } = data;
  return {
    nowMs,
    level: data.level,
    takeMicros: () => clock.take(nowMs),
    work: () => data.work,
    changedBytes: () => data.pendingBytes,
    execute,
  };
}

/** The result of a command that a script cannot execute in this cell now; undefined if it can. */
export function obstacleOf(
  data: StateData,
  range: Range,
  command: SimpleCommand,
  { writes }: Footprint,
): Bytes | undefined {
  if (!coversKeys(command, range)) return movedResult;

  // The router gives a database its cells before the first write (DB-1).
  for (const key of writes) if (databaseOfKey(key) > 0 && databaseOfRange(range) === 0) return movedResult;

  return lockConflictOf(data, command);
}

/** Each command of a script may have an answer of the full size. */
export function executeInScript(data: StateData, command: SimpleCommand): SimpleAnswer {
  data.answerRoom.bytesLeft = command.kind === 'collectionRead' ? scriptReadBytesMax : answerBytesMax;
  return executeWrite(data, command);
}

/** Runs a script that only reads, on the applied state. Returns an encoded `OperationResult`. */
export function readByScript(cell: ScriptCell, request: ScriptRequest): Bytes {
  const { data, range, runner } = cell;
  const execute = (command: SimpleCommand): SimpleAnswer => {
    assert(isRead(command), 'SCRIPT-2: a script writes outside a trial');
    const obstacle = obstacleOf(data, range, command, footprintOf(command));
    if (obstacle !== undefined) throw new ScriptStop(obstacle);

    cell.trials.yieldTo(command);
    return executeInScript(data, command);
  };

  cell.spans.note(request.keys, data.nowMs);

  const end = runner && runUntilStop<Bytes>(runner, request, storeOf(cell, execute));
  if (end instanceof ScriptStop) return end.reason;
  return end === undefined
    ? sendAgain
    : doneBytes({ kind: 'ran', result: end.result }, data.level >= levelFor.largeAnswers);
}
