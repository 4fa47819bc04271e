import { expect, test } from 'vitest';
import { type Decision, textOfDecision } from '../../management/autopilot/index.ts';
import { CrashRecorder } from './crashRecorder.ts';

/** Returns the records for an instance with these numbers of restarts, one for each second. */
function recordsFor(counts: readonly number[]): readonly Decision[] {
  const records: Decision[] = [];
  const recorder = new CrashRecorder({
    begin: (_loop, proposal, _state, done) =>
      done({ update: (state, more) => records.push({ ...proposal, state, ...more }) }),
  });

  const instance = { app: 'shop', service: 'web', id: 'web.1', release: 3, problem: 'exit code 1' };
  for (const [second, restarts] of counts.entries())
    recorder.observe([{ peer: 'a', instances: [{ ...instance, restarts }] }], 1_000 * second);
  return records;
}

test('a crash is recorded with its reason, which a peer that ignores the new field shows too', () => {
  const [record] = recordsFor([0, 1]);
  const reason = 'web.1 on peer a ended: exit code 1.';

  expect(textOfDecision(record)).toBe(`Application shop: an instance of v3 is restarted, because ${reason}`);
  expect(textOfDecision({ ...record, action: { ...record.action, isRestart: undefined } })).toContain(reason);
});

test('an hour of crashes makes few records, and a new manager repeats none', () => {
  expect(recordsFor(Array.from({ length: 3_600 }, (_, i) => i))).toHaveLength(8);
  expect(recordsFor([7, 7, 7])).toEqual([]);
});
