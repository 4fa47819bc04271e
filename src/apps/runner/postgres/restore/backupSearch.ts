import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { currentSnapshots, type Snapshot } from '../../../../management/backup/index.ts';
import { Repository } from '../../../../management/backup/repository/index.ts';
import type { RepositoryOrder, RestoreSource } from '../../../hosting/index.ts';
import { chainsOf } from '../chains/backupChains.ts';
import type { BackupFolder } from '../chains/backupFolder.ts';
import { baseBackupPollMs, logUploadMs } from '../limits.ts';
import { type BackupList, permittedGroups, type Target, withoutMisdated } from './backupChoice.ts';
import {
  type BackupSource,
  chainSource,
  repositorySource,
  type SnapshotPair,
  withFileProcess,
} from './backupSources.ts';

/** The places of backups. They change with the policy. */
export interface BackupPlaces {
  readonly folder: BackupFolder | undefined;
  readonly repository: RepositoryOrder | undefined;
}

type Found = BackupList<BackupSource>;

/** Lists the backups in all places. For a time after their end it waits until the archiver has saved it. */
export async function searchBackups(
  places: BackupPlaces,
  source: RestoreSource,
  target: Target,
  signal: AbortSignal,
): Promise<Found> {
  const endMs = performance.now() + logUploadMs;
  for (; ; await pause(baseBackupPollMs, undefined, { signal })) {
    // A runner learns of the places a moment after its start, or after that of a recovery.
    const { folder, repository } = places;
    const isKnown = source.hasRepository ? repository !== undefined : folder !== undefined;

    const found = await merge([
      folder && listFolder(folder, source, signal),
      repository && listRepository(repository, source, signal),
    ]);
    if ((isKnown && !isArriving(found, source, target)) || performance.now() > endMs) return found;
  }
}

/** Returns the snapshots of databases with the name of the source. Superseded ones count only if they are named. */
export function pairsFor(all: readonly Snapshot[], source: RestoreSource): readonly SnapshotPair[] {
  const named = all.filter(({ kind, name }) => kind === 'database' && name === source.name);
  const current = currentSnapshots(named);

  return (source.snapshot === undefined ? current : named).flatMap((snapshot): SnapshotPair[] => {
    if (snapshot.continues === undefined) return [[snapshot]];

    const full = current.find(({ series }) => series === snapshot.continues);
    return full === undefined ? [] : [[full, snapshot]];
  });
}

function isArriving({ backups }: Found, source: RestoreSource, target: Target): boolean {
  if (target === 'end' || source.snapshot !== undefined) return false;

  const [own = []] = permittedGroups(backups, source);
  return own.length > 0 && withoutMisdated(own).every(({ fromMs, toMs = fromMs }) => toMs < target);
}

/** One place is enough if the other one fails. */
async function merge(listings: readonly (Promise<Found> | undefined)[]): Promise<Found> {
  const onFailure = ({ message }: Error): Found => ({ backups: [], problem: message });
  const lists = await Promise.all(listings.flatMap((one) => one?.catch(onFailure) ?? []));
  return { backups: lists.flatMap(({ backups }) => backups), problem: lists.find(({ problem }) => problem)?.problem };
}

async function listFolder(folder: BackupFolder, { name, owners }: RestoreSource, signal: AbortSignal): Promise<Found> {
  const path = join(folder.path, name);
  const chains = await withFileProcess([signal, folder.whileAnswering], (files) => files.chainsIn(path));
  const own = chainsOf(owners, chains);

  const backups = chains.flatMap((chain) => {
    const owner = own.includes(chain) ? owners[0]! : chain.owner;
    return chain.bases.map((base) => chainSource(base, { ...chain, owner }, folder));
  });
  return { backups, problem: undefined };
}

async function listRepository(
  { access, cache }: RepositoryOrder,
  source: RestoreSource,
  signal: AbortSignal,
): Promise<Found> {
  const { snapshots, damage } = await new Repository(access, { cache, signal }).list();
  return { backups: pairsFor(snapshots, source).map((one) => repositorySource(access, one)), problem: damage };
}
