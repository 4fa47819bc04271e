import { expect, test } from 'vitest';
import { Random } from '../../foundation/base/index.ts';
import { locationOf, pathStyleOf } from './repositoryAddress.ts';

test.each([
  ['/mnt/my backups', '/mnt/my backups', undefined],
  ['https://K:S@s3.example.org/bucket/', 's3:https://s3.example.org/bucket', { key: 'K', secret: 'S' }],
  ['s3:http://K:a/b+c=@[::1]:9000/b/c', 's3:http://[::1]:9000/b/c', { key: 'K', secret: 'a/b+c=' }],
  ['https://K:S@example.org/b?region=eu-1', 's3:https://example.org/b', { key: 'K', secret: 'S', region: 'eu-1' }],
])('%s is a repository', (address, name, login) => {
  expect(locationOf(address)).toEqual({ name, login });
});

test.each([
  'backups',
  '/a\nb',
  'https://example.org/bucket',
  'https://K:S@example.org',
  'https://K:S@example.org/b/../c',
  'https://K:%00@example.org/b',
  'rclone:remote:path',
  'sftp://K:S@example.org/b',
])('%j is refused', (address) => {
  expect(locationOf(address)).toBeUndefined();
});

test('any secret is read with and without escapes, and is no part of the name', () => {
  const random = new Random(58);
  for (let i = 0; i < 2_000; i++) {
    const secret = String.fromCharCode(...Array.from({ length: random.between(1, 40) }, () => random.between(33, 126)));
    const written = secret.includes('%') || random.chance(0.5) ? encodeURIComponent(secret) : secret;

    expect(locationOf(`https://K:${written}@example.org/b`)).toEqual({
      name: 's3:https://example.org/b',
      login: { key: 'K', secret },
    });
  }
});

test.each([
  ['shop.s3.eu-west-1.amazonaws.com/production', 's3.eu-west-1.amazonaws.com/shop/production'],
  ['my.shop.s3.amazonaws.com/a/b', 's3.amazonaws.com/my.shop/a/b'],
  ['s3.eu-west-1.amazonaws.com/shop/production', undefined],
  ['fra1.digitaloceanspaces.com/shop', undefined],
  ['eu.s3.example.org/shop', undefined],
])('a bucket in the host name of %s is recognized, if there is one', (rest, pathStyle) => {
  expect(pathStyleOf(locationOf(`https://K:S@${rest}`))).toBe(pathStyle);
});
