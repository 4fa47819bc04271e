import { expect, test } from 'vitest';
import { architecturesInOrder, knownImageOf, mayHavePrivateImages } from './imageChoice.ts';

test.each([
  ['the most common', ['amd64', 'arm64', 'arm64'], undefined, ['arm64', 'amd64']],
  ['that of the live release', ['amd64', 'arm64', 'arm64'], 'amd64', ['amd64', 'arm64']],
  ['its own between equals', ['arm64', 'amd64'], undefined, ['amd64', 'arm64']],
  ['only one that a peer still has', ['arm64'], 'amd64', ['arm64']],
])('a peer with amd64 prefers %s', (_title, ofPeers, current, expected) => {
  expect(architecturesInOrder(ofPeers, current, 'amd64')).toEqual(expected);
});

test('a stored image is known only for its reference and its architecture', () => {
  const source = { kind: 'registry', reference: 'shop:1' };
  const appWith = (architecture) => ({
    releases: [{ services: [{ container: { source, image: { architecture, digest: architecture, origin: 'o' } } }] }],
  });
  const apps = ['amd64', 'arm64'].map(appWith);

  expect(knownImageOf({ source }, 'amd64', apps)).toEqual({ digest: 'amd64', origin: 'o' });
  expect(knownImageOf({ source: { ...source, reference: 'docker.io/library/shop:1' } }, 'amd64', apps)).toBeDefined();
  expect(knownImageOf({ source }, '386', apps)).toBeUndefined();
  expect(knownImageOf({ source: { ...source, reference: 'shop:2' } }, 'amd64', apps)).toBeUndefined();
});

test('an application lends no image while a release remembers a login', () => {
  const isPrivate = (release) =>
    mayHavePrivateImages({ secrets: {}, releases: [{ secrets: {}, services: [], ...release }] });

  expect(isPrivate({})).toBe(false);
  expect(isPrivate({ secrets: { SELFMAN_REGISTRIES: 'sealed' } })).toBe(true);
  expect(isPrivate({ services: [{ container: { image: { isPrivate: true } } }] })).toBe(true);
});
