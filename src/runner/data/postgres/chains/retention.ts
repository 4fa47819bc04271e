import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  type BaseBackup,
  chainsIn,
  chainsOf,
  firstSegmentName,
  lastSegmentOf,
  logFolderName,
  readNote,
  segmentsIn,
} from './backupChains.ts';

/**
 * Keeps the last `keep` base backups of `owners`, and those that the time since `sinceMs` needs: each new chain adds
 * one. Removes their others with their log. The chains of other databases stay (PG-7).
 */
export async function removeOldBackups(
  folder: string,
  owners: readonly string[],
  keep: number,
  sinceMs: number,
): Promise<void> {
  const all = chainsOf(owners, await chainsIn(folder)).flatMap(({ bases }) => bases);
  all.sort((a, b) => b.atMs - a.atMs);

  const kept = all.filter((_, i) => i < keep || all[i - 1]!.atMs > sinceMs);
  for (const { chain, path } of all.slice(kept.length)) {
    const oldest = kept.findLast((one) => one.chain === chain);
    await rm(oldest === undefined ? chain : path, { recursive: true, force: true });
    if (oldest !== undefined) await removeLogBefore(oldest);
  }
}

/** Two files of the base backup must agree that it needs a segment no more, so damage to one of them removes nothing. */
export async function removeLogBefore({ chain, path }: BaseBackup): Promise<void> {
  const first = await readNote(join(path, firstSegmentName));
  const last = await lastSegmentOf(path).catch(() => undefined);
  if (first === undefined || last === undefined) return;

  for (const name of await segmentsIn(chain))
    if (name < first && name < last) await rm(join(chain, logFolderName, name));
}
