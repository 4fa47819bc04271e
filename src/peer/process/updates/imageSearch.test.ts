import { expect, test } from 'vitest';
import { taggedService } from '../../../../test/fixtures/rigs/taggedService.ts';
import { findUpdates } from './imageSearch.ts';

/** `images`: the digests by their references. */
function registryWith(images) {
  return {
    tags: async (repository) =>
      Object.keys(images).flatMap((one) => (one.startsWith(`${repository}:`) ? one.split(':')[1] : [])),
    digest: async (reference) => images[reference] ?? Promise.reject(new Error(`${reference} is unknown`)),
  };
}

/** Returns the new references of each group, and the announcements. */
async function find(services, images, reach = 'patch', majors = {}) {
  const { found, announcements, failures } = await findUpdates({ services }, reach, registryWith(images), majors);

  return [
    ...found.map((changes) => changes.map(({ to }) => to.reference).join(' and ')),
    ...announcements.map(({ reference, reason }) => `not ${reference}: ${reason}`),
    ...failures.map(({ problem }) => problem),
  ];
}

const published = (...references) => Object.fromEntries(references.map((reference) => [reference, reference]));
const wiki = [taggedService('web', 'wiki:1.2.3')];

test.each([
  ['digest', []],
  ['patch', ['wiki:1.2.10']],
  ['minor', ['wiki:1.3.0']],
])('the reach %s finds %j, and only announces a new major', async (reach, found) => {
  const images = published('wiki:1.2.3', 'wiki:1.2.9', 'wiki:1.2.10', 'wiki:1.3.0', 'wiki:1.4.0-rc1', 'wiki:2.0.0');

  expect(await find(wiki, images, reach)).toEqual([...found, 'not wiki:2.0.0: it is a new major version']);
});

test('a tag that has moved is an update, and a pinned digest never moves', async () => {
  const pinned = taggedService('pinned', 'wiki:1.2.3@sha256:1');

  expect(await find([...wiki, pinned], { 'wiki:1.2.3': 'rebuilt' }, 'digest')).toEqual(['wiki:1.2.3']);
  expect(await find([pinned], { 'wiki:1.2.3': 'rebuilt' })).toEqual([]);
});

test('a number above latest is taken for a test build', async () => {
  const images = { ...published('wiki:1.2.3', 'wiki:1.2.4', 'wiki:1.2.99'), 'wiki:latest': 'wiki:1.2.4' };

  expect(await find(wiki, images)).toEqual([
    'wiki:1.2.4',
    expect.stringMatching(/^not wiki:1.2.99: it is ahead of latest/),
  ]);
});

test('latest does not cross into a new major', async () => {
  const services = [taggedService('web', 'wiki:latest', 'wiki:1.2.3')];
  const images = published('wiki:1.2.3', 'wiki:1.3.0', 'wiki:2.0.0');

  expect(await find(services, { ...images, 'wiki:latest': 'wiki:1.3.0' })).toEqual(['wiki:latest']);
  expect(await find(services, { ...images, 'wiki:latest': 'wiki:2.0.0' })).toEqual([
    'not wiki:latest: it has gone from the major version 1 to 2',
  ]);
});

test('a new major behind latest stays announced after the old one was rebuilt', async () => {
  const services = [taggedService('web', 'wiki:latest', 'first build')];
  const before = { 'wiki:1.2.3': 'first build', 'wiki:latest': 'first build' };
  const { majors } = await findUpdates({ services }, 'patch', registryWith(before));

  const images = { ...published('wiki:1.2.3', 'wiki:2.0.0'), 'wiki:latest': 'wiki:2.0.0' };
  expect(await find(services, images, 'patch', majors)).toEqual([expect.stringContaining('major version 1 to 2')]);
  expect(await find(services, images)).toEqual([expect.stringContaining('no tag shows that of the running image')]);
  expect(await find(services, { ...images, 'wiki:latest': 'wiki:1.2.3' }, 'patch', majors)).toEqual(['wiki:latest']);
});

test('the number of a build counts as a patch', async () => {
  const images = published('wiki:1.2.3-ls9', 'wiki:1.2.3-ls10', 'wiki:1.2.4-rc1');

  expect(await find([taggedService('web', 'wiki:1.2.3-ls9')], images)).toEqual(['wiki:1.2.3-ls10']);
});

test('images of one maker with one version move together, and others by themselves', async () => {
  const references = ['photos/server:v1.0.0', 'photos/learning:v1.0.0', 'redis:7.0.0', 'mongo:7.0.0'];
  const services = references.map((reference, i) => taggedService(`s${i}`, reference));
  const later = ['photos/server:v1.0.1', 'photos/learning:v1.0.1', 'photos/server:v1.0.2', 'redis:7.0.1'];

  expect(await find(services, published(...references, ...later))).toEqual([
    'photos/server:v1.0.1 and photos/learning:v1.0.1',
    'redis:7.0.1',
    'not photos/server:v1.0.2: another service lacks that version',
  ]);
});

test('a registry that fails hides no other update', async () => {
  const services = [taggedService('gone', 'gone:1'), ...wiki];

  expect(await find(services, published('wiki:1.2.4'))).toEqual(['wiki:1.2.4', 'gone:1 is unknown']);
});
