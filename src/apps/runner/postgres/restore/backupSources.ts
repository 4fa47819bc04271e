import { rename } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { RepositoryAccess, Snapshot } from '../../../../management/backup/index.ts';
import { Repository } from '../../../../management/backup/repository/index.ts';
import { remove } from '../../machine/index.ts';
import { baseFolderName, piecesFolderName } from '../backup/series.ts';
import { type BaseBackup, type Chain, logFolderName, namesIn } from '../chains/backupChains.ts';
import type { BackupFolder } from '../chains/backupFolder.ts';
import type { ChainFiles } from '../chains/chainFiles.ts';
import { FileProcess } from '../chains/fileProcess.ts';
import { checkRoom, type Unpacked } from '../chains/unpacking.ts';
import type { BackupRange } from './backupChoice.ts';

/** A base backup with its log, on this peer, in the backup folder or in the repository. */
export interface BackupSource extends BackupRange {
  /** Creates a data directory. Its parent must be private, and is used for temporary files. */
  unpack(directory: string, signal: AbortSignal): Promise<Unpacked>;
}

/** `folder`: the backup folder, unless the chain is a local one. */
export function chainSource(
  { chain, path, atMs, sequence }: BaseBackup,
  { owner, markMs }: Pick<Chain, 'owner' | 'markMs'>,
  folder?: Pick<BackupFolder, 'whileAnswering'>,
): BackupSource {
  return {
    id: basename(chain),
    owner,
    place: 'folder',
    sequence,
    fromMs: atMs,
    toMs: markMs !== undefined && markMs >= atMs ? markMs : undefined,
    unpack: (directory, signal) =>
      withFileProcess([signal, folder?.whileAnswering ?? signal], (files) =>
        files.unpackBackup(path, chain, directory),
      ),
  };
}

/** A snapshot with a base backup, and perhaps one that continues its log. */
export type SnapshotPair = readonly [full: Snapshot, continuation?: Snapshot];

export function repositorySource(access: RepositoryAccess, pair: SnapshotPair): BackupSource {
  return {
    ...rangeOf(pair),
    unpack: (directory, signal) => unpackSnapshots(new Repository(access, { signal }), pair, directory, signal),
  };
}

export function rangeOf([full, last = full]: SnapshotPair): BackupRange & { readonly toMs: number } {
  const { id, data, toMs, sequence, seriesSequence } = last;
  return { id, owner: data, place: 'repository', fromMs: full.fromMs, toMs, sequence, seriesSequence };
}

/** Like `BackupSource.unpack`. */
export async function unpackSnapshots(
  repository: Repository,
  [full, continuation]: SnapshotPair,
  directory: string,
  signal: AbortSignal,
): Promise<Unpacked> {
  checkRoom(dirname(directory), 2 * (full.bytes + (continuation?.bytes ?? 0)));

  const download = `${directory}.download`;
  try {
    await repository.restore(full.id, download);
    if (continuation !== undefined) await addLog(repository, continuation, download);

    return await withFileProcess([signal], async (files) => {
      const base = join(download, baseFolderName);
      await files.joinTar(join(download, piecesFolderName), join(base, 'base.tar'));
      return files.unpackBackup(base, download, directory);
    });
  } finally {
    await remove(download);
  }
}

/** The first segment of a continuation replaces its incomplete version. */
async function addLog(repository: Repository, { id }: Snapshot, chain: string): Promise<void> {
  const download = join(chain, 'continuation');
  await repository.restore(id, download);

  for (const name of await namesIn(join(download, logFolderName)))
    await rename(join(download, logFolderName, name), join(chain, logFolderName, name));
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
