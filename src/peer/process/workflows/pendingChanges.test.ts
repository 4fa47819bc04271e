import { expect, test } from 'vitest';
import {
  cancellationOf,
  pendingOperations,
  turnProblemOf,
  withCancelledDeployments,
  withPostponedDeployments,
} from './pendingChanges.ts';

const nowMs = 100_000;
const changeOf = (id, more = {}) => ({
  id,
  kind: 'deployment',
  step: 'waiting',
  beganMs: 0,
  renewedMs: nowMs,
  ...more,
});

test.each([
  ['waits', {}, true],
  ['builds', { step: 'building' }, false],
  ['has lost its peer', { renewedMs: nowMs - 11_000 }, false],
  ['has ended', { end: { state: 'done' } }, false],
])('OPS-12: the turn after a change that %s', (_, more, mustWait) => {
  const all = [changeOf('first', more), changeOf('second')];

  expect(turnProblemOf('shop', all, 'first', nowMs)).toBeUndefined();
  expect(turnProblemOf('shop', all, 'second', nowMs)?.endsWith('operations cancel first') ?? false).toBe(mustWait);
});

test('OPS-12: a release cancels the deployments before it, also a silent one, and no secrets', () => {
  const earlier = [changeOf('silent', { renewedMs: 0 }), changeOf('secret', { kind: 'secrets' })];
  const all = withCancelledDeployments([...earlier, changeOf('own'), changeOf('later')], 'replaced', 'own');

  expect(all.map(({ id }) => cancellationOf(all, id))).toEqual(['replaced', undefined, undefined, undefined]);
});

test('a change is listed while it is pending, and shortly after its end', () => {
  const end = { state: 'failed', problem: 'the build has failed' };
  const all = [
    changeOf('a'),
    changeOf('b', { end }),
    changeOf('c', { end, renewedMs: 0 }),
    changeOf('d', { renewedMs: 0 }),
  ];

  expect(pendingOperations('shop', all, nowMs).map(({ id, state }) => `${id} ${state}`)).toEqual([
    'a waiting',
    'b failed',
  ]);
});

test('a stop postpones only the deployments that it cancels itself', () => {
  const rejected = { id: 'a', kind: 'deployment', end: { state: 'cancelled', problem: 'user a cancelled it' } };
  const all = withPostponedDeployments([rejected, { id: 'b', kind: 'deployment' }], 'user a stopped shop');

  expect(all.map(({ end }) => end.isPostponed)).toEqual([undefined, true]);
});
