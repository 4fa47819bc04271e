import { expect, test, vi } from 'vitest';
import { FolderSystem, shellApp } from '../volumes/copiedFolders/shellApp.ts';

vi.setConfig({ testTimeout: 600_000 });

const withServices = (...lines) => ({ ...shellApp, 'selfman.yaml': `services:\n  ${lines.join('\n  ')}\n` });
const withoutVolume = withServices('web: { command: node server.cjs }');
const destructive = withServices('web: { command: "rm data/note; sync data; exit 1", keep: data }');

async function shopWithNote() {
  const apps = await FolderSystem.of(1, 'jail', 'volume');
  await apps.deployFiles(shellApp);
  await apps.inside('echo first > data/note && sync data/note');

  return apps;
}

async function noteAfter(apps, words) {
  const output = await apps.selfman(words.split(' '));
  await apps.untilServing();

  return { output, note: await apps.inside('cat data/note') };
}

test('the undo of a restore has a volume that the live release did not use', async () => {
  const apps = await shopWithNote();
  await apps.selfman(['points', 'create', 'shop']);
  await apps.inside('echo second > data/note && sync data/note');
  await apps.deployFiles(withoutVolume);

  const { output, note } = await noteAfter(apps, 'apps restore shop --point p1');
  expect(note).toBe('first');

  const [, undo] = /To undo this restore: selfman (.*)/.exec(output);
  await apps.selfman(undo.split(' '));
  await apps.deployFiles(shellApp);
  expect(await apps.inside('cat data/note')).toBe('second');
});

test('a deployment over a removed application keeps its points, and takes one before it gets the data', async () => {
  const apps = await shopWithNote();
  await apps.selfman(['points', 'create', 'shop']);
  await apps.inside('echo second > data/note && sync data/note');
  await apps.selfman(['apps', 'remove', 'shop']);

  const failure = await apps.deployFiles(destructive).catch(String);
  expect(failure).toContain('selfman apps restore shop --point p2');

  expect(await noteAfter(apps, 'apps restore shop --point p2')).toMatchObject({ note: 'second' });
  expect(await noteAfter(apps, 'apps restore shop --point p1')).toMatchObject({ note: 'first' });
});

test('after an automatic undo, rollback --with-data does not take the release before it back unasked', async () => {
  const apps = await shopWithNote();
  await apps.deployFiles({ ...shellApp, 'second.txt': '' });
  await apps.inside('echo second > data/note && sync data/note');
  await expect(apps.deployFiles(destructive)).rejects.toThrow('v3 was taken back');

  await expect(apps.selfman(['rollback', 'shop', '--with-data'])).rejects.toThrow('--to 1 --with-data');
  expect(await apps.inside('cat data/note')).toBe('second');

  const now = new Date().toISOString();
  expect(await apps.selfman(['apps', 'restore', 'shop', '--at', now, '--dry-run'])).toContain('(before v3)');
});

test('after a rollback, rollback --with-data takes only the data of that release back', async () => {
  const apps = await shopWithNote();

  for (const note of ['second', 'third']) {
    await apps.deployFiles({ ...shellApp, [note]: '' });
    await apps.inside(`echo ${note} > data/note && sync data/note`);
  }

  expect(await noteAfter(apps, 'rollback shop')).toMatchObject({ note: 'third' });
  expect(await noteAfter(apps, 'rollback shop --with-data')).toMatchObject({ note: 'second' });
  expect(await noteAfter(apps, 'rollback shop --with-data')).toMatchObject({ note: 'first' });
});
