import { expect, test } from 'vitest';
import { removalObstacle } from './removalObstacle.ts';

/** Each letter is a peer, and a capital one is dead. */
function obstacleOfA(peers: string, members: string): string | undefined {
  const reports = [...peers].map((letter) => ({
    name: letter.toLowerCase(),
    status: letter === letter.toLowerCase() ? ('alive' as const) : ('dead' as const),
    isWithoutData: false,
  }));

  return removalObstacle('a', reports, [{ cell: 'c1', members: [...members] }]);
}

test.each([
  ['abc', 'abc'],
  ['ab', 'a'],
  ['ab', 'ab'],
  ['abcdE', 'abcde'],
  ['abcD', 'bcd'],
])('among the peers %s, a may leave a cell of %s', (peers, members) => {
  expect(obstacleOfA(peers, members)).toBeUndefined();
});

test.each([
  ['abC', 'abc', 'no majority while c is away'],
  ['abcDE', 'abcde', 'no majority while d and e are away'],
  ['a', 'a', 'only copy'],
  ['aB', 'a', 'only copy'],
])('among the peers %s, a must stay in a cell of %s', (peers, members, reason) => {
  expect(obstacleOfA(peers, members)).toContain(reason);
});
