import { failure, minuteText, type Result, success } from '../../../foundation/base/index.ts';
import type { Snapshot } from '../../../management/backup/index.ts';
import type { Folder, FolderRestore, FolderState, KeptFiles, Volume, VolumeState } from './dataRecords.ts';
import { ancestorsAfter, whileStaged } from './restoreRules.ts';
import type { Step } from './situation.ts';

/** Names one backup of a folder. */
export interface FolderBackupQuery {
  readonly name: string;
  /** The id of the folder and those of its ancestors; empty if it does not exist. */
  readonly owners: readonly string[];
  /** The newest backup up to this time; missing: the newest of all. */
  readonly atMs?: number | undefined;
  /** The start of the id of a snapshot, which any system may have written. */
  readonly snapshot?: string | undefined;
}

export function isRestoring({ restore }: KeptFiles): boolean {
  return restore?.phase === 'fetching' || restore?.phase === 'installing';
}

/** `snapshots`: the newest first. `damage`: why another one is unreadable. */
export function chooseFolderBackup(
  { name, owners, atMs = Number.POSITIVE_INFINITY, snapshot }: FolderBackupQuery,
  { snapshots, damage }: { readonly snapshots: readonly Snapshot[]; readonly damage: string | undefined },
): Result<Snapshot, string> {
  const advice = 'List all backups with selfman backups, and choose one with --snapshot';
  const folders = snapshots.filter(({ kind }) => kind === 'folder');

  if (snapshot !== undefined) {
    const [found, other] = folders.filter(({ id }) => id.startsWith(snapshot));
    if (found === undefined) return failure(`no backup of a folder has the id ${snapshot}. selfman backups lists them`);
    if (other !== undefined) return failure(`several backups have an id that begins with ${snapshot}`);
    if (found.name !== name)
      return failure(`${snapshot} is a backup of ${found.name}. Use --folder ${found.name} --as ${name}`);

    return found.toMs > atMs ? failure(`the backup ${snapshot} was made after that time`) : success(found);
  }

  if (damage !== undefined) return failure(`a backup is unreadable, and may be the right one (${damage}). ${advice}`);

  if (owners.length === 0)
    return failure(
      `${name} is not a service with a volume or a kept folder. --folder takes APP.SERVICE as in selfman apps data, not the name of a volume. For deleted data, pass a --snapshot from selfman backups, and --take-over`,
    );

  // An ancestor may live on, so its backups count only before the first one of the folder itself.
  const own = owners.flatMap((owner) => folders.filter(({ data }) => data === owner));
  if (own.length === 0) return failure(`${name} has no backups yet. ${advice}`);

  // A wrong clock may have given a newer backup an earlier date.
  const earlier = own.filter(({ toMs }) => toMs <= atMs);
  const ofOwner = earlier.filter(({ data }) => data === earlier[0]!.data);
  const [found] = atMs === Number.POSITIVE_INFINITY ? ofOwner : ofOwner.sort((a, b) => b.toMs - a.toMs);
  const firstMs = Math.min(...own.map(({ toMs }) => toMs));
  return found === undefined ? failure(`the backups of ${name} begin at ${minuteText(firstMs)}`) : success(found);
}

/**
 * The primary's decision about a restore. KEEP-10: only verified files are installed, and in a new term without current
 * copies, since a copy has a mix of both states until it has caught up.
 */
export function advanceRestore(folder: Folder, { fetched, hasData }: FolderState): Step<Folder> | undefined {
  const { restore } = folder;

  if (restore?.phase === 'installing') {
    const problem = `${folder.primary} has lost the restored files`;
    if (!hasData) return { record: { ...folder, restore: { ...restore, phase: 'failed', problem } } };

    return endRestore(folder, restore);
  }

  if (restore?.phase !== 'fetching' || fetched?.id !== restore.id) return undefined;
  if (fetched.problem !== undefined)
    return { record: { ...folder, restore: { ...restore, ...fetched, phase: 'failed' } } };
  if (restore.staging !== undefined) return whileStaged(folder);

  const nextTerm = { term: folder.term + 1, isNew: false, openFor: '', current: [] };
  const installing = { ...restore, ...fetched, phase: 'installing', movedFrom: undefined } as const;
  return { record: { ...folder, ...nextTerm, restore: installing } };
}

/** The same for a volume. The verified files wait within it, so any primary can install them. */
export function advanceVolumeRestore(volume: Volume, { fetched, installed }: VolumeState): Step<Volume> | undefined {
  const { restore } = volume;
  const result = restore?.phase === 'fetching' ? fetched : installed;
  if (restore === undefined || !isRestoring(volume) || result?.id !== restore.id) return undefined;

  if (result.problem !== undefined)
    return { record: { ...volume, restore: { ...restore, ...result, phase: 'failed' } } };
  if (restore.phase === 'installing') return endRestore(volume, restore);
  if (restore.staging !== undefined) return whileStaged(volume);

  return { record: { ...volume, restore: { ...restore, ...result, phase: 'installing' } } };
}

function endRestore<T extends KeptFiles>(folder: T, restore: FolderRestore): Step<T> {
  const ancestors = ancestorsAfter(folder, restore.snapshot.data, restore);
  const reason = `it was restored from the backup of ${minuteText(restore.snapshot.toMs)}`;
  return {
    record: { ...folder, isNew: false, ancestors, restore: { ...restore, phase: 'done' } },
    note: { change: 'hold', peer: folder.primary, reason },
  };
}
