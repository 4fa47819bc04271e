import { expect, test } from 'vitest';
import { replacementObstacle } from './replacementObstacle.ts';

test.each([
  ['dead', { primary: 'b' }, undefined],
  ['dead', { primary: 'a' }, expect.stringContaining('may have its last writes')],
  ['alive', { primary: 'a' }, undefined],
  ['alive', { primary: 'a', isPinned: true }, expect.stringContaining('selfman apps stop shop')],
  ['suspected', { primary: 'b' }, expect.stringContaining('answers late')],
])('a peer a that is %s, beside the data %j, has the obstacle %j', (status, data, obstacle) => {
  expect(replacementObstacle({ name: 'a', status }, [{ app: 'shop', service: 'db', state: 'ok', ...data }])).toEqual(
    obstacle,
  );
});
