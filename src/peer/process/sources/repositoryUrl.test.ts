import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { apisOf, parseRepositoryUrl } from './repositoryUrl.ts';

test.each([
  ['https://github.com/team/shop', ['https://api.github.com']],
  ['git@github.com:team/shop.git', ['https://api.github.com']],
  ['ssh://git@ssh.github.com:443/team/shop.git', ['https://api.github.com']],
  [
    'https://example.org:3000/git/team/shop.git/',
    ['https://example.org:3000/git/api/v1', 'https://example.org:3000/api/v3'],
  ],
  ['ssh://git@[2001:db8::1]:2222/team/shop', ['https://[2001:db8::1]/api/v1', 'https://[2001:db8::1]/api/v3']],
  ['git@example.org:shop.git', []],
])('%s has its API at %j', (url, apis) => {
  expect(apisOf(parseRepositoryUrl(url).value)).toEqual(apis);
});

test.each([
  '/srv/shop',
  './a@example.org:shop',
  'file:///srv/shop',
  'ext::sh -c id',
  'https:example.org/shop',
  'https://example.org',
  'ssh://-oProxyCommand=id/shop',
  'git@-oProxyCommand=id:shop',
  '--upload-pack=id',
  'https://secret@example.org/team/shop',
  'ssh://git:secret@example.org/team/shop',
])('%s is refused, and not repeated', (url) => {
  const parsed = parseRepositoryUrl(url);

  expect(parsed.ok).toBe(false);
  expect(parsed.error).not.toContain('secret');
});

test('git reads each accepted text as the address of a host', async () => {
  const parts = [
    'https://',
    'ssh://',
    'file://',
    'ext::',
    'git@',
    '@',
    ':',
    '/',
    '-',
    '.',
    'example.org',
    'shop',
    ' ',
    '\n',
  ];
  const texts = fc.array(fc.constantFrom(...parts), { maxLength: 7 }).map((all) => all.join(''));

  const property = fc.property(texts, (text) => {
    if (parseRepositoryUrl(text).ok) expect(text).toMatch(/^((https?|ssh):\/\/[^-/\s]|\w[\w.-]*@\w[\w.-]*:[^-])\S*$/);
  });
  await fc.assert(property, { seed: 108, numRuns: 20_000 });
});
