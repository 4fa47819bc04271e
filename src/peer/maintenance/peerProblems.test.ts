import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/observedSystem.ts';
import { problemsOf } from './peerProblems.ts';

test.for([
  [{ machine: { runner: { silentMs: 20_000, problem: '' } } }, ['runner/b']],
  [{ database: { copies: [{ peer: 'b', state: 'failed' }] } }, ['service/shop.db']],
  [{ instance: { peer: 'b', release: 1, state: 'failing' } }, ['service/shop.web']],
  [{ instance: { peer: 'b', release: 2, state: 'failing' } }, []],
  [{ instance: { peer: 'a', release: 1, state: 'failing' } }, []],
  [{ database: { copies: [{ peer: 'b', state: 'copying' }] } }, []],
  [{ interval: { runnable: 21 } }, []],
])('with %j the version of peer b has the problems %j', ([fault, ids]) => {
  expect([...problemsOf('b', snapshot(fault))].map(({ id }) => id)).toEqual(ids);
});
