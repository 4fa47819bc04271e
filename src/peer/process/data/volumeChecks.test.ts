import { expect, test } from 'vitest';
import { newFolderWarning } from './volumeChecks.ts';

const able = { peer: 'a', volumes: {}, hasStrictPageLimit: true };
const warningWith = (fields) => newFolderWarning([able, { ...able, peer: 'b', ...fields }], true);

test('a deployment names the peer that weakens a new folder', () => {
  expect(warningWith({})).toBeUndefined();
  expect(warningWith({ hasStrictPageLimit: false })).toContain('The kernel of b is older than Linux 6.2.');
  expect(warningWith({ hasStrictPageLimit: false, volumeObstacle: 'does not run as root' })).toContain(
    'b does not run as root. So new folders may be copied file by file.',
  );
});
