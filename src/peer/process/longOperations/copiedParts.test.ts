import { expect, test } from 'vitest';
import { notesOn, partsToCopy } from './copiedParts.ts';

const onVolume = (name, imageName) => ({ name, kind: 'program', imageName, data: { kind: 'folder', service: name } });
const managed = { name: 'db', kind: 'store', engine: 'postgres', data: { kind: 'database', service: 'db' } };
const shop = (...services) => ({ name: 'shop', services });
const preview = (...services) => ({ name: 'shop-pr', services });

test('a copy does not start empty because its database is of another kind', () => {
  const container = onVolume('db', 'postgres:17');

  expect(partsToCopy(shop(managed), preview(managed))).toEqual([managed.data]);
  expect(() => partsToCopy(shop(container), preview(managed))).toThrow('selfman apps convert shop.db --managed');
  expect(() => partsToCopy(shop(managed), preview(container))).toThrow('only one is a managed database');
});

test('data that is left out, or that comes with its passwords, is named', () => {
  const shared = [managed, onVolume('blog', 'mariadb:11'), onVolume('events', 'docker.io/library/mongo:8')];

  expect(notesOn(shop(...shared, onVolume('old', 'busybox')), preview(...shared))).toEqual([
    expect.stringContaining('shop-pr.events has the passwords of shop.events'),
    'The data of shop.old is not copied: there is no shop-pr.old.',
  ]);
});
