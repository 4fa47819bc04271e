import { expect, test } from 'vitest';
import { databaseNeedsOf } from './databaseNeeds.ts';

const database = (service: string, major: number, needs = {}) => ({
  app: 'shop',
  service,
  major,
  needs: { architecture: 'linux x64', extensions: [], hasImage: false, ...needs },
});

test('a machine needs the versions and extensions of the databases that run its own programs', () => {
  const all = [
    database('old', 15, { extensions: ['vector', 'citext'] }),
    database('new', 17),
    database('image', 16, { hasImage: true }),
    database('arm', 14, { architecture: 'linux arm64' }),
    { app: 'shop', service: 'folder' },
  ];

  expect(databaseNeedsOf({ architecture: 'x86_64', postgresPackages: ['postgresql-17'] }, all)).toEqual({
    packages: ['postgresql-15', 'postgresql-15-pgvector'],
    users: ['shop.old'],
    foreign: ['shop.arm'],
  });
});
