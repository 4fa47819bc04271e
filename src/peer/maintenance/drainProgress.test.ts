import { expect, test } from 'vitest';
import { snapshot } from '../../../test/fixtures/rigs/observedSystem.ts';
import { crashedSuccessorIn, remainingOn } from './drainProgress.ts';

const instance = { id: 'web.2', peer: 'b' };
const moved = { instance, folder: { primary: 'b' }, database: { primary: 'c' } };

test.for([
  [{}, []],
  [{ instance: {} }, ['the instance web.1 of shop still runs on a', 'shop.web is not ready on another peer']],
  [{ instance: { ...instance, state: 'starting' } }, ['shop.web is not ready on another peer']],
  [{ database: { primary: 'c', standby: 'a' } }, ['the database shop.db still depends on a']],
  [{ app: { runs: [{ id: 'tick@1', peer: 'a', state: 'begun' }] } }, ['the command tick@1 of shop still runs on a']],
  [{ cell: { leader: 'a/2' } }, ['a still leads cells']],
])('DRAIN-2: with %j this remains: %j', ([fault, remaining]) => {
  expect([...remainingOn('a', snapshot(), snapshot({ ...moved, ...fault }))]).toEqual(remaining);
});

test('a crashing successor counts only if the service worked before', () => {
  const now = snapshot({ instance: { ...instance, state: 'failing', restarts: 3, problem: 'no ruby' } });

  expect(crashedSuccessorIn('a', snapshot(), now)).toBe('shop.web does not run on b: no ruby');
  expect(crashedSuccessorIn('a', snapshot({ instance: { state: 'failing' } }), now)).toBeUndefined();
});
