import { expect, test } from 'vitest';
import { emptyBytes, encode, fullRange } from '../../../foundation/base/index.ts';
import { command, operationGroup } from '../../command/index.ts';
import { Sessions } from '../sessions.ts';
import { StateData } from '../stateData.ts';
import { EntryDraft } from './entryDraft.ts';
import { KeptTrials } from './keptTrials.ts';
import { ScriptClock } from './scriptClock.ts';
import type { ScriptRunner } from './scriptRunner.ts';
import { ScriptSpans } from './scriptSpans.ts';
import type { WrittenKeys } from './writtenKeys.ts';

const noRows = { rows: [], more: false };

/** Drafts entries from the sequence numbers of one pipeline, without applying any. Returns the scripts that ran. */
function runsOf(entries: readonly (readonly number[])[], withoutSource?: number): number[] {
  const runs: number[] = [];
  const run: ScriptRunner['run'] = ({ keys }) => {
    if (Number(keys[0]) === withoutSource) return undefined;
    runs.push(Number(keys[0]));
    return { result: emptyBytes, isAborted: false, steps: 1 };
  };
  const data = new StateData({ get: () => undefined, scan: () => noRows, scanDown: () => noRows }, '1', fullRange);
  const cell = {
    data,
    range: fullRange,
    clock: new ScriptClock(),
    spans: new ScriptSpans(),
    trials: new KeptTrials(),
    runner: { isPausing: false, run },
  };
  const inFlight: WrittenKeys[] = [];

  for (const sequences of entries) {
    const operations = sequences.map((sequence) => ({
      sequence,
      after: sequence - 1,
      command: encode(command, { kind: 'script', keys: [String(sequence)], program: emptyBytes, sources: [] }),
    }));
    const groups = [encode(operationGroup, { session: 's', acknowledgedBelow: 0, operations })];
    inFlight.push(new EntryDraft(cell, new Sessions(), { timeMs: 1, groups, inFlight }).draft().written);
  }

  return runs;
}

test('a script that was sent again runs once (SCRIPT-7)', () => {
  expect(
    runsOf([
      [1, 2, 1, 2, 3],
      [3, 4],
    ]),
  ).toEqual([1, 2, 3, 4]);
});

test('a script does not run before the one that it must follow (SCRIPT-7)', () => {
  expect(runsOf([[2, 3, 1, 2, 3]])).toEqual([1, 2, 3]);
  expect(runsOf([[1, 2, 3, 4]], 2)).toEqual([1]);
});
