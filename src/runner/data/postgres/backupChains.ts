import { readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';

/** A complete base backup. Its chain is a folder with the log that one peer has received of one lineage, without a gap. */
export interface BaseBackup {
  readonly chain: string;
  readonly path: string;
  /** When it ended, in milliseconds since 1970. It can be restored to any later time of its chain. */
  readonly atMs: number;
}

export const logFolderName = 'wal';
/** The file in a base backup with the name of the first segment of the log that it needs. */
export const firstSegmentName = 'first-segment';
export const segmentPattern = /^[0-9A-F]{24}(\.partial)?$/;
const basePattern = /^base-(\d{4}-\d\d-\d\d)T(\d\d)-(\d\d)-([\d.]+)Z$/;

/** Returns the folders of the chains of a database, the newest first. Their names end in the time of their start. */
export async function chainsIn(folder: string): Promise<readonly string[]> {
  const names = (await namesIn(folder)).filter((name) => /^\w+-\w+-\d{13}$/.test(name));
  return names.sort((a, b) => Number(b.slice(-13)) - Number(a.slice(-13))).map((name) => join(folder, name));
}

export function baseNameAt(atMs: number): string {
  return `base-${new Date(atMs).toISOString().replaceAll(':', '-')}`;
}

/** Returns the base backups in the folder of a database, the newest first. */
export async function baseBackupsIn(folder: string): Promise<readonly BaseBackup[]> {
  const found: BaseBackup[] = [];
  for (const chain of await namesIn(folder))
    for (const name of await namesIn(join(folder, chain))) {
      const [, day, hour, minute, second] = basePattern.exec(name) ?? [];
      const atMs = Date.parse(`${day}T${hour}:${minute}:${second}Z`);
      if (!Number.isNaN(atMs)) found.push({ chain: join(folder, chain), path: join(folder, chain, name), atMs });
    }
  return found.sort((a, b) => b.atMs - a.atMs);
}

/**
 * Keeps the last `keep` base backups, and those that the last `keep` intervals need: each new chain adds one. Removes the
 * others with their log.
 */
export async function removeOldBackups(folder: string, keep: number, sinceMs: number): Promise<void> {
  const all = await baseBackupsIn(folder);
  const kept = all.filter((_, i) => i < keep || all[i - 1]!.atMs > sinceMs);
  for (const { chain, path } of all.slice(kept.length)) {
    const oldest = kept.findLast((one) => one.chain === chain);
    await rm(oldest === undefined ? chain : path, { recursive: true, force: true });
    if (oldest === undefined) continue;
    const first = await readFile(join(oldest.path, firstSegmentName), 'utf8');
    for (const name of await namesIn(join(chain, logFolderName)))
      if (segmentPattern.test(name) && name < first) await rm(join(chain, logFolderName, name));
  }
}

/** Empty if the path is no folder. */
export function namesIn(folder: string): Promise<readonly string[]> {
  return readdir(folder).catch(() => []);
}

/** Returns the names of the segments in the log of a chain, the oldest first. */
export async function segmentsIn(chain: string): Promise<readonly string[]> {
  return (await namesIn(join(chain, logFolderName))).filter((name) => segmentPattern.test(name)).sort();
}
