import { expect, test } from 'vitest';
import { database, snapshot } from '../../../test/fixtures/rigs/snapshots.ts';
import { snapshotAt } from './recoveryChoice.ts';
import { Sequencer } from './sequencer.ts';

/** From a clock that was ahead. */
const listed = [snapshot(10, { sequence: 9_000, seriesSequence: 8_000 })];

const opened = (fromMs: number, sequence: number) => snapshot(fromMs, { sequence, seriesSequence: sequence });

test('a new series follows a continuation that is not listed yet (BACKUP-6)', () => {
  const sequencer = new Sequencer();
  const continued = opened(20, sequencer.continue(listed, 20));
  const started = opened(21, sequencer.start(listed, { dueMs: 1 }, 21).sequence);

  const older = sequencer.extend(sequencer.extend(continued, 22, 22), 23, 23);
  const newer = sequencer.extend(started, 24, 24);

  expect(started.seriesSequence).toBeGreaterThan(continued.seriesSequence!);
  expect(snapshotAt([...listed, older, newer], 'old', database, Infinity)).toBe(newer);
});

test('an upload follows the last one of both open series', () => {
  const sequencer = new Sequencer();
  const newer = sequencer.extend(opened(20, 9_500), 21, 21);
  const older = sequencer.extend(listed[0]!, 22, 22);

  expect([newer, older, sequencer.extend(newer, 23, 23)].map(({ sequence }) => sequence)).toEqual([
    9_501, 9_502, 9_503,
  ]);
});
