import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { orThrow } from '../../../foundation/base/index.ts';
import { parseStoreUrl } from './storeUrl.ts';

function parsed(url: string) {
  const { login, ...rest } = orThrow(parseStoreUrl(url));
  return { ...rest, login: login.map((word) => Buffer.from(word).toString()) };
}

test.each([
  ['redis://203.0.113.7:6401,203.0.113.8:6402', false, [], ['203.0.113.7:6401', '203.0.113.8:6402']],
  ['rediss://shop:a-_b@example.org/0\n', true, ['shop', 'a-_b'], ['example.org:6401']],
  [' REDIS://:p@ss,w/o:rd@[::1]:7, [::1]:7/', false, ['p@ss,w/o:rd'], ['[::1]:7']],
  ['127.0.0.1:6401', false, [], ['127.0.0.1:6401']],
  ['redis://shop:100%@a', false, ['shop', '100%'], ['a:6401']],
])('%j', (url, isTls, login, addresses) => expect(parsed(url)).toEqual({ isTls, login, addresses }));

test.each([
  [undefined, 'no address was given'],
  ['http://example.org', 'invalid scheme http://'],
  ['redis://a:1,redis://b:1', 'the scheme is given twice'],
  ['redis://u:secret@a:1/3', 'this client uses database 0 only'],
  ['redis://u:secret@a:1,', 'address 2 is invalid'],
  ['redis://u:secret@a:70000', 'address 1 is invalid'],
  ['redis://u:secret@::1', 'address 1 is invalid'],
  ['redis://u:secret', 'address 1 is invalid'],
])('%j is refused without repeating its password', (url, reason) => {
  const result = parseStoreUrl(url);
  expect(result).toEqual({ ok: false, error: expect.stringContaining(reason) });
  expect(JSON.stringify(result)).not.toContain('secret');
});

test('any user and password survive percent-encoding, and no text throws', async () => {
  const word = fc.string({ unit: 'grapheme', minLength: 1 });
  const property = fc.property(word, word, (user, password) => {
    const url = `redis://${encodeURIComponent(user)}:${encodeURIComponent(password)}@a:1`;
    expect(parsed(url).login).toEqual([user, password]);
    expect(parseStoreUrl(`${user}://${password}`)).toHaveProperty('ok');
  });
  await fc.assert(property, { seed: 1, numRuns: 500 });
});
