import { expect, test } from 'vitest';
import { Diagnosis } from './diagnosis.ts';
import type { ServiceHealth } from './serviceMonitor.ts';

function working(peer: string, failures = 0): ServiceHealth {
  return {
    peer,
    state: 'working',
    failure: undefined,
    restarts: 0,
    errorsPerMs: 0,
    added: { requests: 1_000, failures },
  };
}

function failing(peer: string): ServiceHealth {
  return { ...working(peer), state: 'troubled', failure: 'errors', errorsPerMs: 0.001 };
}

interface Pass {
  readonly health: readonly ServiceHealth[];
  readonly quarantined?: string;
  readonly overloaded?: string;
}

/** Returns the phase after some passes, 30 s apart. */
function phaseAfter(...passes: Pass[]): string | undefined {
  const diagnosis = new Diagnosis();
  for (const [i, { health, quarantined, overloaded }] of passes.entries())
    diagnosis.advance({
      nowMs: i * 30_000,
      health,
      isQuarantined: (peer) => peer === quarantined,
      isOverloaded: (peer) => peer === overloaded,
    });

  return diagnosis.suspicion?.phase;
}

const failsOnA = { health: [failing('a'), working('b')] };
const worksOnA = { health: [working('a'), working('b')] };
const evacuated = { health: [working('b')] };
const untilProbe = [failsOnA, evacuated, evacuated];

test('a failed probe confirms the suspicion, and another one follows the quarantine', () => {
  expect(phaseAfter(...untilProbe)).toBe('probing');
  expect(phaseAfter(...untilProbe, failsOnA)).toBe('confirmed');
  expect(phaseAfter(...untilProbe, failsOnA, { ...evacuated, quarantined: 'a' }, evacuated)).toBe('probing');
});

test.each<[string, Pass[]]>([
  ['the release fails everywhere', [...untilProbe, { health: [failing('a'), failing('b')] }]],
  ['the errors follow the instance', [failsOnA, evacuated, { health: [working('b', 30)] }]],
  ['the probe works', [...untilProbe, worksOnA, worksOnA, worksOnA]],
  ['the peer is overloaded', [...untilProbe, { ...failsOnA, overloaded: 'a' }]],
])('QUAR-3: the suspicion ends if %s', (_, passes) => {
  expect(phaseAfter(...passes)).toBeUndefined();
});
