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

test('a file that is cut short is damage, and a broken connection or a wrong signature is not', () => {
  const retried = 'Load(<data/0a1b2c3d4e>, 90, 0) returned error, retrying after 1s: unexpected EOF';

  expect(errorOf(1, `${retried}\nignoring error for /keys-1.jsonl: unexpected EOF`, '/r').kind).toBe('damaged');
  expect(errorOf(1, 'ignoring error for /keys-1.jsonl: file is too short', '/r').kind).toBe('damaged');
  expect(errorOf(1, `${retried}\nFatal: connection refused`, '/r').kind).toBe('other');
  expect(errorOf(1, 'Fatal: the signature does not match', '/r').kind).toBe('other');
});
