import { expect, test } from 'vitest';
import { newApp } from '../../../apps/hosting/index.ts';
import { failure, success } from '../../../foundation/base/index.ts';
import { claimAgainst, waitProblemOf, whenFree } from './claims.ts';

const services = [{ name: 'db', kind: 'store', engine: 'postgres' }];
const releases = [1, 2].map((number) => ({ number, services }));
const migration = { id: 'prepare@v2', release: 2, state: 'begun', peer: 'a' };
const database = { kind: 'database', name: 'shop.db', restore: { lineage: 'x', peer: 'a' } };

function stateOf({ rollout, isStopped = false, runs = [], ...more }) {
  const app = { ...newApp('shop'), live: 1, releases, isStopped, rollout: rollout ? { to: 2, ...rollout } : null };

  return { name: 'shop', app, placed: { runs }, sets: [], workflows: [], ...more };
}

test.each([
  ['a release command', 'release data', { rollout: { phase: 'preparing' } }],
  ['a cancelled one that has not ended', 'release data', { rollout: { phase: 'back', reason: '' }, runs: [migration] }],
  ['one that a rollback has left', 'release data', { rollout: { to: 1, phase: 'live' }, runs: [migration] }],
  ['a release that waits to become ready', 'data', { rollout: { phase: 'first' } }],
  ['a rollback, which may need a restore to start', '', { rollout: { phase: 'replacing', rolledBackBy: 'ann' } }],
  ['a first release that fails', '', { rollout: { phase: 'failing', isUnprepared: true, reason: '' } }],
  ['the rollout of a stopped application', '', { rollout: { phase: 'preparing' }, isStopped: true }],
  ['a job', '', { runs: [{ id: 'mail@1', release: 1, state: 'begun' }] }],
  ['the restore of a database', 'start release data', { sets: [database] }],
  ['that of one which no release has', '', { sets: [{ ...database, name: 'shop.old' }] }],
  ['a conversion', 'start release data', { sets: [{ kind: 'folder', name: 'shop.web', isConverting: true }] }],
  ['a workflow', 'start release data', { workflows: [{ kind: 'data-copy', step: {} }] }],
  ['a restore on an older peer', 'start release data', { olderRestore: { store: 'shop.cache' } }],
])('OPS-4: %s holds up: %s', (_, waiting, records) => {
  const changes = ['start', 'release', 'data'].filter((change) => claimAgainst(stateOf(records), change));

  expect(changes.join(' ')).toBe(waiting);
});

test('a change that waits says once for what, and is not made after its client has left', async () => {
  const problem = waitProblemOf(stateOf({ rollout: { phase: 'preparing', by: 'token ci' } }), 'release');
  const left = new AbortController();
  const said = [];
  let attempts = 0;

  const attempt = async () => {
    if (++attempts === 2) left.abort();
    return attempts > 2 ? success(true) : failure(problem);
  };

  expect((await whenFree(attempt, { left: left.signal, say: (text) => said.push(text), mayWait: () => true })).ok).toBe(
    false,
  );
  expect(said).toEqual([
    'Waiting for the deployment of shop v2, begun by token ci. To end that: selfman operations cancel shop.v2',
  ]);
});
