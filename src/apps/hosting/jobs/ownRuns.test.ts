import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { OwnRuns } from './ownRuns.ts';

/** `pass` reconciles one begun run with the state that the runner reports for it. */
function peerRunning(id) {
  const outcomes = [];
  const records = { end: (_stored, _run, problem) => outcomes.push(problem) };
  const runs = new OwnRuns({ peer: 'a', bootId: 'boot' }, records, () => undefined);
  const placed = { runs: [{ id, release: 1, peer: 'a', state: 'begun', life: 'boot' }] };

  const pass = (isStopped, state) => {
    const apps = [{ name: 'shop', app: { ...newApp('shop'), isStopped }, placed }];
    runs.follow({ apps, hosts: [] }, state === undefined ? [] : [{ app: 'shop', id, state, problem: '' }]);
  };

  return { runs, outcomes, pass };
}

test('a job of a stopped application fails once its process is gone, even if that exits with 0', () => {
  const { runs, outcomes, pass } = peerRunning('nightly@1');
  pass(false, 'ready');
  expect([...runs.names]).toEqual(['shop nightly@1']);

  pass(true, 'ready');
  pass(false, 'ended');
  expect([[...runs.names], outcomes]).toEqual([[], []]);

  pass(false, undefined);
  expect(outcomes).toEqual(['its application was stopped']);
});

test('a job that has ended before the stop keeps its outcome', () => {
  const { outcomes, pass } = peerRunning('nightly@1');
  pass(true, 'ended');

  expect(outcomes).toEqual(['']);
});

test('a stop does not interrupt a release command', () => {
  const { runs, pass } = peerRunning('prepare@v1');
  pass(true, 'ready');

  expect([...runs.names]).toEqual(['shop prepare@v1']);
});
