import { setTimeout as pause } from 'node:timers/promises';
import type { Restore, RestoreSource } from '../../../hosting/index.ts';
import { markMsMax, markPollMs } from '../limits.ts';
import { chooseBackups } from '../restore/backupChoice.ts';
import { type BackupSource, chainSource } from '../restore/backupSources.ts';
import { localChainsIn, localFolderOf } from './localChains.ts';

/** Returns the local backups to try for a restore, the best first. Throws if this peer has none. */
export async function searchLocalBackups(
  stores: string,
  source: RestoreSource,
  { point, atMs }: Pick<Restore, 'point' | 'atMs'>,
  signal: AbortSignal,
): Promise<readonly BackupSource[]> {
  const owner = source.owners[0]!;
  const folder = localFolderOf(stores, { name: source.name, id: owner });

  const read = async (): Promise<readonly BackupSource[]> => {
    const chains = (await localChainsIn(folder)).filter(({ points }) => point === undefined || points.includes(point));
    return chains.flatMap((chain) => chain.bases.map((base) => chainSource(base, { ...chain, owner })));
  };

  // The archiver marks the log for a restore.
  let backups = await read();
  const isArriving = (): boolean =>
    point === undefined && backups.length > 0 && backups.every(({ toMs = 0 }) => toMs < atMs);
  for (const endMs = performance.now() + markMsMax; isArriving() && performance.now() < endMs; backups = await read())
    await pause(markPollMs, undefined, { signal });

  if (point === undefined) return chooseBackups({ backups, problem: undefined }, source, atMs);
  if (backups.length === 0) throw new Error('this peer has no local backup with that restore point');

  return backups;
}
