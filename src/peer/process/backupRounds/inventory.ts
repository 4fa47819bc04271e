import { createHash } from 'node:crypto';
import { type App, backupStateOn, type DataRecord, type Stream } from '../../../apps/hosting/index.ts';
import { type Result, success } from '../../../foundation/base/index.ts';
import { type BackupPart, isChecked, type RepositoryState, systemPart } from '../../../management/backup/index.ts';
import type { BackupPartReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { partsOf } from '../../backupFiles/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { deferredIn, type PartState, type RepositoryRecord } from '../repository/index.ts';

/** The records that say what a backup must have. */
export interface Inventory {
  readonly apps: readonly App[];
  readonly data: readonly DataRecord[];
  readonly streams: readonly Stream[];
}

export async function readInventory(records: RecordStore): Promise<Result<Inventory, string>> {
  const [apps, data, streams] = await Promise.all([
    records.list(systemRecords.apps),
    records.list(systemRecords.data),
    records.list(systemRecords.streams),
  ]);
  if (!apps.ok) return apps;
  if (!data.ok) return data;
  if (!streams.ok) return streams;

  return success({
    apps: [...apps.value.values()],
    data: [...data.value.values()],
    streams: [...streams.value.values()],
  });
}

export type PartReport = BackupPart & RepositoryState & Pick<BackupPartReport, 'trial' | 'trialWaitMs'>;

/** Returns all parts with the states of their backups. */
export function partStates(
  { apps, data, streams }: Inventory,
  record: RepositoryRecord | undefined,
): readonly PartReport[] {
  const reports = data.filter((one) => one.kind === 'peer');
  const deferred = new Set(record && deferredIn(record));

  return [systemPart, ...partsOf(apps, data, streams)].map((part) => {
    const reported = reports.flatMap((host) => backupStateOn(host, part.data) ?? []);
    // The report of a peer that had the job before may still exist.
    const [latest] = reported.sort((a, b) => (b.sequence ?? b.savedMs ?? 0) - (a.sequence ?? a.savedMs ?? 0));
    const state = stateOf(latest, record?.parts?.[part.data]);

    const trial = isChecked(state) ? 'done' : deferred.has(part.data) ? 'deferred' : 'due';
    return { ...part, ...state, trial, trialWaitMs: record?.trials?.[part.data]?.waitMs };
  });
}

function stateOf(reported: RepositoryState | undefined, stored: PartState = {}): RepositoryState {
  const { fullMs = stored.fullMs, check = stored.check, savedMs, uploadedMs, problem, isSpread } = reported ?? stored;
  const { round, bytes } = reported ?? stored.snapshot ?? {};

  return { fullMs, savedMs, uploadedMs, problem, check, round, bytes, ...(isSpread && { isSpread }) };
}

/** Returns the new backups and test restores of databases and folders. Stored, they outlast the report of their peer. */
export function newStates(inventory: Inventory, record: RepositoryRecord | undefined): Record<string, RepositoryState> {
  const isNew = ({ data, fullMs, check, round }: PartReport): boolean => {
    const known = record?.parts?.[data];

    // Just after a change of the address, reports are still about the former repository.
    if (round === undefined) return (check?.atMs ?? 0) > (known?.check?.atMs ?? record?.openedMs ?? 0);
    return round === record?.dueMs && (fullMs !== known?.fullMs || check?.atMs !== known?.check?.atMs);
  };

  const changed = partStates(inventory, record).filter(isNew);
  return Object.fromEntries(changed.map(({ data, fullMs, check }) => [data, { fullMs, check }]));
}

/**
 * Returns a hash that changes when the records need a backup before the next round. Otherwise a recovery would run an
 * old release on a current database, and lack new applications. `others`: further values to include.
 */
export function fingerprintOf({ apps, data, streams }: Inventory, others: readonly unknown[]): string {
  const releases = apps.map(({ name, live, isStopped, secrets }) => [name, live, isStopped, secrets]);
  const text = JSON.stringify([releases, partsOf(apps, data, streams), streams, others]);

  return createHash('sha256').update(text).digest('base64url');
}
