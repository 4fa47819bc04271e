import { expect, test } from 'vitest';
import { errorOf, versionErrorOf } from './repositoryError.ts';

test('a restic before 0.14 is named as the cause', () => {
  expect(versionErrorOf('restic 0.12.1 compiled with go1.18.1 on linux/amd64')?.message).toBe(
    'restic 0.12.1 is too old. Install version 0.14 or later',
  );
  expect(errorOf(1, 'Fatal: config cannot be loaded: unsupported repository version', '/r').message).toContain(
    'too old',
  );
});

test.each(['restic 0.14.0 compiled', 'restic 0.18.1-dev', 'restic 1.0.0', 'another text'])('%s will do', (output) => {
  expect(versionErrorOf(output)).toBeUndefined();
});
