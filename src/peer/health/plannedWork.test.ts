import { expect, test } from 'vitest';
import { AlertTracker } from './alertTracker.ts';
import { rowOf } from './table.ts';

function conditionWith(id: string) {
  const [kind, subject = ''] = id.split('/');

  return { id, kind, subject, severity: rowOf({ id })!.severity, cause: id, nextStep: '' };
}

/** Returns the alerts after each list of conditions has lasted for its seconds. */
function firingAfter(...phases: [ids: string[], seconds: number][]): string[] {
  const tracker = new AlertTracker([], 0);
  let nowMs = 0;

  for (const [ids, seconds] of phases)
    for (const endMs = nowMs + seconds * 1_000; nowMs < endMs; nowMs += 5_000)
      tracker.update({
        conditions: ids.map(conditionWith),
        isObserved: () => true,
        isSender: true,
        monotonicMs: nowMs,
        wallMs: nowMs,
      });

  return tracker.firing.map(({ id }) => id);
}

test('a planned reboot alerts no one, also if its effects last a moment longer', () => {
  expect(firingAfter([['maintenance/b', 'peer/b', 'cell-copies'], 600], [['peer/b'], 10])).toEqual([]);
});

test('another machine that fails meanwhile, and an outage, do alert', () => {
  expect(firingAfter([['maintenance/b', 'peer/b', 'peer/c', 'majority'], 600])).toEqual(['peer/c', 'majority']);
  expect(firingAfter([['maintenance/b', 'downtime', 'peer/b', 'majority'], 600])).toEqual([]);
});

test('a machine that stays away alerts, and an earlier alert stays', () => {
  expect(firingAfter([['maintenance/b', 'maintenance-stopped/b', 'peer/b'], 60])).toEqual([
    'maintenance-stopped/b',
    'peer/b',
  ]);
  expect(firingAfter([['dns'], 60], [['maintenance/b', 'dns'], 600])).toEqual(['dns']);
});

test('an alert about the machine is not resolved by its reboot', () => {
  expect(firingAfter([['ingress/b'], 60], [['maintenance/b'], 120])).toEqual(['ingress/b']);
  expect(firingAfter([['ingress/b'], 60], [['maintenance/c'], 120])).toEqual([]);
});
