/** The contract of a repository. It runs on restic, and on the model of the hosting world. */
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { type SnapshotLabel, singleSnapshot, storePart } from '../../src/management/backup/index.ts';
import type { SnapshotStore } from '../../src/management/backup/repository/index.ts';
import { problemOf } from '../../src/peer/backupFiles/changePieces.ts';

function labelOf(sequence: number): SnapshotLabel {
  return {
    ...storePart,
    system: 'one',
    bytes: 2,
    ...singleSnapshot({ atMs: 9 - sequence, sequence, round: 1, runMs: 0 }),
  };
}

function filesIn(directory: string): Record<string, string> {
  return Object.fromEntries(readdirSync(directory).map((name) => [name, readFileSync(join(directory, name), 'utf8')]));
}

/** `folder` is empty, and the repository does not exist yet. */
export async function checkRepository(repository: SnapshotStore, folder: string): Promise<void> {
  const source = join(folder, 'source');
  const listed = async () => (await repository.list()).snapshots;
  await repository.prepare();

  mkdirSync(source);
  writeFileSync(join(source, 'a'), 'old');
  const first = await repository.save(labelOf(1), source);

  writeFileSync(join(source, 'a'), 'new');
  writeFileSync(join(source, 'b'), 'added');
  const second = await repository.save(labelOf(2), source);

  await repository.prepare();
  await repository.tidy();
  for (const isInDoubt of [false, true]) await repository.probe(isInDoubt);
  expect(await listed()).toMatchObject([labelOf(2), labelOf(1)]);

  await repository.restore(first.id, join(folder, 'whole'));
  await repository.restore(second.id, join(folder, 'part'), ['b']);
  expect([filesIn(join(folder, 'whole')), filesIn(join(folder, 'part'))]).toEqual([{ a: 'old' }, { b: 'added' }]);

  expect(await repository.remove([first.id])).toBe(true);
  expect(await listed()).toMatchObject([labelOf(2)]);

  // A restore that meets a pruning takes the removed snapshot for damage, and lists the others again.
  expect(await problemOf(() => repository.restore(first.id, join(folder, 'gone')))).toBeDefined();
}
