import { expect, test } from 'vitest';
import { Route } from './route.ts';

test('a leader that was slow once is tried again, even if its address has changed since it got its vote', () => {
  const members = [{ id: 'a#1', address: 'earlier:1' }];
  const hint = { cell: '1', epoch: 1, from: '', to: undefined, members, learners: [], degrees: [] };
  const route = new Route({ ...hint, leader: 'a#1', leaderAddress: 'now:1', isFull: false }, 1, 'session');
  const targets = [route.target];
  for (let i = 0; i < 4; i++) {
    route.tryNextMember();
    targets.push(route.target);
  }
  expect(targets).toEqual(['now:1', 'earlier:1', 'now:1', 'earlier:1', 'now:1']);
});
