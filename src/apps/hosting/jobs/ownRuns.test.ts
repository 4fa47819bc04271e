import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { OwnRuns } from './ownRuns.ts';

/** `pass` reconciles one begun run with the state that the runner reports for it. */
function peerRunning(id) {
  const outcomes = [];
  const records = { end: (_stored, _run, problem) => outcomes.push(problem) };
  const runs = new OwnRuns({ peer: 'a', bootId: 'boot' }, records, () => undefined);
  const run = { id, release: 1, peer: 'a', state: 'begun', life: 'boot' };

  const pass = (isCancelled, state) => {
    const placed = { runs: [isCancelled ? { ...run, cancellation: 'ann cancelled it' } : run] };
    const apps = [{ name: 'shop', app: newApp('shop'), placed }];
    runs.follow({ apps, hosts: [] }, state === undefined ? [] : [{ app: 'shop', id, state, problem: '' }]);
  };

  return { runs, outcomes, pass };
}

test('a cancelled run fails once its process is gone, even if that exits with 0', () => {
  const { runs, outcomes, pass } = peerRunning('nightly@1');
  pass(false, 'ready');
  expect([...runs.names]).toEqual(['shop nightly@1']);

  pass(true, 'ready');
  pass(true, 'ended');
  expect([[...runs.names], outcomes]).toEqual([[], []]);

  pass(true, undefined);
  expect(outcomes).toEqual(['ann cancelled it']);
});

test('a job that has ended before its cancellation keeps its outcome', () => {
  const { outcomes, pass } = peerRunning('nightly@1');
  pass(true, 'ended');

  expect(outcomes).toEqual(['']);
});

test('OPS-3: a run on a peer that was cut off counts as running until its process is gone', () => {
  const { runs, outcomes, pass } = peerRunning('prepare@v1');
  pass(false, 'ready');
  runs.stop();

  pass(false, 'stopping');
  expect(outcomes).toEqual([]);

  pass(false, undefined);
  expect(outcomes).toEqual(['its peer was cut off']);
});

test('a run whose release was dropped ends with its process, so that its job can run again', () => {
  const { outcomes, pass } = peerRunning('nightly@1');
  pass(false, 'stopping');
  expect(outcomes).toEqual([]);

  pass(false, undefined);
  expect(outcomes).toEqual(['its release is no longer kept']);
});
