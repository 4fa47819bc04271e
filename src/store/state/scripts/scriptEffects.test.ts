import { expect, test } from 'vitest';
import { emptyBytes, fullRange } from '../../../foundation/base/index.ts';
import { StateData } from '../stateData.ts';
import { EffectsApplier, versionOfPlace } from './scriptEffects.ts';
import { ScriptSpans } from './scriptSpans.ts';

const noRows = { rows: [], more: false };

/** The effects of a script that found the key `n` at a version, and incremented it. */
function increment(place: number, version: number) {
  const commands = [{ kind: 'increment', key: 'n', by: 1 }];
  return { place, checks: [{ key: 'n', version }], commands, result: emptyBytes, stop: 'none' };
}

test('SCRIPT-1: effects are valid only for the version that the script saw, also one of an earlier script', () => {
  const data = new StateData({ get: () => undefined, scan: () => noRows, scanDown: () => noRows }, '1', fullRange);
  const applier = new EffectsApplier(new ScriptSpans());
  const scripts = [increment(0, 0), increment(1, versionOfPlace(0)), increment(2, versionOfPlace(1))];
  const validity = () => scripts.map((effects) => applier.isValid(data, effects));
  expect(validity()).toEqual([true, false, false]);

  data.beginOperation();
  applier.apply(data, scripts[0]);
  expect(validity()).toEqual([false, true, false]);

  applier.beginEntry();
  expect(validity()).toEqual([false, false, false]);
});
