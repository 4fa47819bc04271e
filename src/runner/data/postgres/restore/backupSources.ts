import { basename, dirname, join } from 'node:path';
import type { RepositoryAccess, Snapshot } from '../../../../backup/index.ts';
import { Repository } from '../../../../backup/repository/index.ts';
import { remove } from '../../../instance/removal.ts';
import { baseFolderName } from '../backup/series.ts';
import type { BaseBackup, Chain } from '../chains/backupChains.ts';
import type { BackupFolder } from '../chains/backupFolder.ts';
import type { ChainFiles } from '../chains/chainFiles.ts';
import { FileProcess } from '../chains/fileProcess.ts';
import { checkRoom, type Unpacked } from '../chains/unpacking.ts';
import type { BackupRange } from './backupChoice.ts';

/** A base backup with its log, in the backup folder or in the repository. */
export interface BackupSource extends BackupRange {
  /** Creates a data directory. Its parent must be private, and is used for temporary files. */
  unpack(directory: string, signal: AbortSignal): Promise<Unpacked>;
}

export function folderSource(
  folder: BackupFolder,
  { chain, path, atMs }: BaseBackup,
  { owner, markMs }: Pick<Chain, 'owner' | 'markMs'>,
): BackupSource {
  return {
    id: basename(chain),
    owner,
    fromMs: atMs,
    toMs: markMs !== undefined && markMs >= atMs ? markMs : undefined,
    unpack: (directory, signal) =>
      withFileProcess([signal, folder.whileAnswering], (files) => files.unpackBackup(path, chain, directory)),
  };
}

export function repositorySource(access: RepositoryAccess, snapshot: Snapshot): BackupSource {
  return {
    ...rangeOf(snapshot),
    unpack: (directory, signal) => unpackSnapshot(new Repository(access, { signal }), snapshot, directory, signal),
  };
}

export function rangeOf({ id, data, fromMs, toMs }: Snapshot): BackupRange {
  return { id, owner: data, fromMs, toMs };
}

/** Like `BackupSource.unpack`. */
export async function unpackSnapshot(
  repository: Repository,
  { id, bytes }: Snapshot,
  directory: string,
  signal: AbortSignal,
): Promise<Unpacked> {
  checkRoom(dirname(directory), 2 * bytes);

  const download = `${directory}.download`;
  try {
    await repository.restore(id, download);
    return await withFileProcess([signal], (files) =>
      files.unpackBackup(join(download, baseFolderName), download, directory),
    );
  } finally {
    await remove(download);
  }
}

/** Runs `use` with a process of its own, which each of the signals ends. */
export async function withFileProcess<T>(
  signals: readonly AbortSignal[],
  use: (files: ChainFiles) => Promise<T>,
): Promise<T> {
  const done = new AbortController();
  try {
    return await use(new FileProcess(AbortSignal.any([...signals, done.signal])).files);
  } finally {
    done.abort();
  }
}
