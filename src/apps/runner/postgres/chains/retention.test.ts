import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createSync } from 'tar';
import { expect, onTestFinished, test } from 'vitest';
import { baseNameAt, chainsIn, firstSegmentName, ownerName, placeName } from './backupChains.ts';
import { removeOldBackups } from './retention.ts';

const segment = (number: number) => String(number).padStart(24, '0');

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'selfman-chains-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  return folder;
}

function addChain(folder: string, lineage: string, owner: string | undefined, times: number[]): string {
  const chain = join(folder, `${lineage}-peer-${String(times[0]).padStart(13, '0')}`);
  const log = join(chain, 'wal');
  mkdirSync(log, { recursive: true });
  if (owner !== undefined) writeFileSync(join(chain, ownerName), owner);

  for (const atMs of times) {
    const base = join(chain, baseNameAt(atMs));
    mkdirSync(base);
    writeFileSync(join(base, firstSegmentName), segment(atMs));
    writeFileSync(join(log, segment(atMs)), '');
    createSync({ file: join(base, 'pg_wal.tar'), cwd: log }, [segment(atMs)]);
  }
  return chain;
}

async function timesIn(folder: string): Promise<number[]> {
  return (await chainsIn(folder)).flatMap(({ bases }) => bases.map(({ atMs }) => atMs));
}

test('old base backups go with the log that only they need', async () => {
  const folder = newFolder();
  addChain(folder, 'a', 'own', [1, 2]);
  const chain = addChain(folder, 'b', 'own', [3, 4, 5]);

  await removeOldBackups(folder, ['own'], { keep: 2, everyMs: 1 });

  expect(readdirSync(folder)).toHaveLength(1);
  expect(await timesIn(folder)).toEqual([5, 4]);
  expect(readdirSync(join(chain, 'wal'))).toEqual([segment(4), segment(5)]);
});

test('the base backups of failovers do not shorten the time that can be restored', async () => {
  const folder = newFolder();
  for (const times of [[1, 10], [97], [98], [99]]) addChain(folder, 'a', 'own', times);

  await removeOldBackups(folder, ['own'], { keep: 2, everyMs: 8 });

  expect(await timesIn(folder)).toEqual([99, 98, 97, 10]);
});

test('base backups with a wrong date keep their place, and replace no regular one (BACKUP-8)', async () => {
  const folder = newFolder();
  const times = [100, 200, 900, 5];
  const chain = addChain(folder, 'a', 'own', times);
  for (const [i, runMs] of [100, 200, 201, 202].entries())
    writeFileSync(join(chain, baseNameAt(times[i]), placeName), `${i} ${runMs}`);

  await removeOldBackups(folder, ['own'], { keep: 2, everyMs: 100 });

  expect(await timesIn(folder)).toEqual(times.toReversed());
});

test('PG-7: the chains of another database stay, and so do those whose database is unknown', async () => {
  const folder = newFolder();
  addChain(folder, 'a', 'other', [1]);
  addChain(folder, 'b', undefined, [2]);
  addChain(folder, 'c', undefined, [3]);
  addChain(folder, 'c', 'own', [4]);
  addChain(folder, 'd', 'other', [5]);

  await removeOldBackups(folder, ['own'], { keep: 1, everyMs: 1 });

  expect(await timesIn(folder)).toEqual([5, 4, 2, 1]);
});

test('an altered note of the first segment removes no log that is needed', async () => {
  const folder = newFolder();
  const chain = addChain(folder, 'a', 'own', [1, 2, 3]);
  writeFileSync(join(chain, baseNameAt(2), firstSegmentName), segment(9));

  await removeOldBackups(folder, ['own'], { keep: 2, everyMs: 1 });

  expect(readdirSync(join(chain, 'wal'))).toEqual([segment(2), segment(3)]);
});
