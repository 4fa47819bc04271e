import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import type { BackupPolicy } from '../../../management/autopilot/index.ts';
import {
  type BackupPart,
  expiredChanges,
  expiredImages,
  expiredSnapshots,
  nextSequence,
  otherWriter,
} from '../../../management/backup/index.ts';
import type { RepositoryRecord, SystemRepository } from '../repository/index.ts';
import { backlogMs } from '../repository/index.ts';
import type { PartReport } from './inventory.ts';

interface PruningRequest {
  readonly repository: SystemRepository;
  readonly order: RepositoryOrder;
  readonly parts: readonly PartReport[];
  readonly settings: BackupPolicy;
  readonly signal: AbortSignal;
}

/** Removes all expired snapshots. BACKUP-9: the record counts it as done only if none is left, so it is repeated. */
export async function prune({ repository, order, parts, settings, signal }: PruningRequest): Promise<void> {
  const { system, dueMs } = order;
  const { pruned, expired: pending, trials, unusedImages = {} } = repository.record ?? {};
  const restic = repository.open(order, signal);
  const { snapshots, damage } = await restic.list();
  if (damage !== undefined) throw new Error(damage);

  const own = snapshots.filter((one) => one.system === system);
  const images = expiredImages(own, parts, unusedImages, Date.now());
  const ofParts = expiredSnapshots(snapshots, parts, { ...settings, system, trials });

  // A monthly backup of the store must not keep a year of changes.
  const { keep, everyMs } = settings;
  const old = new Set(expiredSnapshots(snapshots, parts, { keep, everyMs, system, trials }));
  const kept = own.filter((one) => !old.has(one));
  const expired = [...ofParts, ...images.expired, ...expiredChanges(kept, system, repository.record?.changes?.chain)];

  await repository.update((record) => ({
    otherWriter: otherWriter(snapshots, system, pruned?.sequence ?? pruned?.atMs ?? 0),
    expired: { count: expired.length || (pending?.count ?? 0), runMs: record.expired?.runMs ?? record.runMs ?? 0 },
  }));

  // restic removes the snapshots before their data, so an attempt can leave work that no listing shows.
  const isResumed = pending !== undefined || pruned?.problem !== undefined;
  const ids = expired.map(({ id }) => id);
  if (!(await restic.remove(ids, isResumed))) return;

  await repository.update((record) => ({
    pruned: { atMs: Date.now(), round: dueMs, runMs: record.runMs, sequence: nextSequence(snapshots, 1) - 1 },
    expired: undefined,
    parts: presentStates(record, parts),
    unusedImages: images.unusedMs,
  }));
}

/** Returns the number of expired snapshots, if their removal is late. */
export function backlogIn({ expired, runMs = 0 }: RepositoryRecord): number | undefined {
  return expired !== undefined && runMs - expired.runMs > backlogMs ? expired.count : undefined;
}

/** Leaves out the states of removed videos. */
function presentStates(record: RepositoryRecord, present: readonly BackupPart[]): RepositoryRecord['parts'] {
  const states = Object.entries(record.parts ?? {});
  return Object.fromEntries(states.filter(([id]) => present.some(({ data }) => data === id)));
}
