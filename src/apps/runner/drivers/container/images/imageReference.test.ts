import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { isOnLoopback, loginFor, parseReference } from './imageReference.ts';

const complete = (text) => parseReference(text).name + parseReference(text).version;

test.each([
  ['postgres', 'docker.io/library/postgres:latest'],
  ['index.docker.io/redis:7.2', 'docker.io/library/redis:7.2'],
  ['team/shop:1', 'docker.io/team/shop:1'],
  ['localhost:5000/shop', 'localhost:5000/shop:latest'],
  ['example.org/a/b:1@sha256:00', 'example.org/a/b@sha256:00'],
])('%s is %s', (text, expected) => {
  expect(complete(text)).toBe(expected);
});

test('a complete reference stays as it is', async () => {
  const references = fc.stringMatching(/^([a-z.]{1,5}(:\d{1,4})?\/)?([a-z]{1,4}\/){0,2}[a-z]{1,4}(:[\w.]{1,4})?$/);
  await fc.assert(
    fc.property(references, (text) => complete(complete(text)) === complete(text)),
    { seed: 61 },
  );
});

test('a password goes only to its own registry, and TLS is dropped only on loopback', () => {
  const logins = 'a:1@images.example.org\r\nb:p@ss@example.org\r\n';

  expect(loginFor(parseReference('example.org/shop'), logins)).toBe('b:p@ss');
  expect(loginFor(parseReference('postgres'), logins)).toBeUndefined();
  expect(['127.0.0.1:5000/x', 'localhost.example.org/x'].map(parseReference).map(isOnLoopback)).toEqual([true, false]);
});
