import { expect, test } from 'vitest';
import { chooseFolderBackup } from './folderRestore.ts';

const snapshots = [
  { id: 'aa01', data: 'rehearsal', toMs: 50 },
  { id: 'aa02', data: 'ancestor', toMs: 40 },
  { id: 'bb03', data: 'own', toMs: 30 },
  { id: 'cc04', data: 'ancestor', toMs: 10 },
].map((snapshot) => ({ ...snapshot, kind: 'folder', name: 'shop.web' }));

test.each([
  [{}, undefined, 'bb03'],
  [{ atMs: 20 }, undefined, 'cc04'],
  [{ atMs: 5 }, undefined, 'begin at'],
  [{ owners: [] }, undefined, '--folder takes APP.SERVICE'],
  [{ owners: ['new'] }, undefined, 'no backups yet'],
  [{}, 'bad checksum', 'may be the right one'],
  [{ snapshot: 'aa01' }, 'bad checksum', 'aa01'],
  [{ snapshot: 'aa' }, undefined, 'several backups'],
  [{ snapshot: 'bb', name: 'blog.web' }, undefined, '--folder shop.web --as blog.web'],
])('the backup for %j with damage %s: %s', (query, damage, expected) => {
  const chosen = chooseFolderBackup({ name: 'shop.web', owners: ['own', 'ancestor'], ...query }, { snapshots, damage });
  expect(chosen.ok ? chosen.value.id : chosen.error).toContain(expected);
});
