import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { keptCount } from '../../../../management/backup/index.ts';
import { extraBasesMax } from '../limits.ts';
import {
  asSequenced,
  type BaseBackup,
  chainsIn,
  chainsOf,
  firstSegmentName,
  lastSegmentOf,
  logFolderName,
  newestBaseFirst,
  readNote,
  segmentsIn,
} from './backupChains.ts';

/**
 * Keeps the last `keep` base backups of `owners`, and those that `keep` intervals need: each new chain adds
 * one. Removes their others with their log. The chains of other databases stay (PG-7).
 */
export async function removeOldBackups(
  folder: string,
  owners: readonly string[],
  retention: { readonly keep: number; readonly everyMs: number },
): Promise<void> {
  const all = chainsOf(owners, await chainsIn(folder)).flatMap(({ bases }) => bases);
  all.sort(newestBaseFirst);

  const kept = all.slice(0, Math.min(keptCount(all.map(asSequenced), retention), retention.keep + extraBasesMax));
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
