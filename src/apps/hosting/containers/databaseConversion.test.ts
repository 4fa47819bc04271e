import { expect, test } from 'vitest';
import { newApp } from '../app.ts';
import { dataSpecsOf } from '../data/dataOrder.ts';
import { convertedSince, withConvertedDatabase } from './databaseConversion.ts';

const mounts = [{ kind: 'volume', name: 'data', target: '/var/lib/postgresql/data' }];
const web = { name: 'web', kind: 'program', uses: [], container: { mounts: [] } };
const db = { ...web, name: 'db', keep: '.', keeper: 'db', container: { mounts } };
const image = { digest: 'sha256:live', postgres: { major: 17 } };

const conversion = { service: db, image, isManageable: ({ container }) => container.entrypoint === undefined };
const withEntryPoint = { ...db, container: { mounts, entrypoint: ['own'] } };

function appWith(releases, live, rollout) {
  return { ...newApp('shop'), live, rollout, releases: releases.map((services, i) => ({ number: i + 1, services })) };
}

test('PG-17: no kept release uses the former volume', () => {
  const releases = [[web], [web, { ...db, name: 'renamed' }], [web, withEntryPoint], [web, db], [web, db]];
  const app = withConvertedDatabase(appWith(releases, 5, { to: 5, phase: 'live' }), conversion);

  const kindsOf = ({ number }) => dataSpecsOf({ ...app, live: number, rollout: null }).map(({ kind }) => kind);
  expect(app.releases.map((release) => [release.number, ...kindsOf(release)])).toEqual([
    [1],
    [4, 'database'],
    [5, 'database'],
  ]);
  expect(app.releases[1].services).toMatchObject([{ uses: ['db'] }, { container: { image, mounts: [] } }]);
});

test('a failed rollout goes with its release', () => {
  const app = appWith([[db], [withEntryPoint]], 1, { to: 2, phase: 'back', reason: 'it exits' });

  expect(withConvertedDatabase(app, conversion).rollout).toEqual({ to: 1, phase: 'live', reason: '' });
});

test('PG-17: a plan from before a conversion is recognised', () => {
  const before = appWith([[web, db]], 1, { to: 1, phase: 'live' });
  const after = withConvertedDatabase(before, conversion);

  expect([convertedSince(before, before), convertedSince(before, after), convertedSince(after, after)]).toEqual([
    undefined,
    'db',
    undefined,
  ]);
});
