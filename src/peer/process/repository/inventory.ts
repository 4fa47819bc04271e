import { createHash } from 'node:crypto';
import { partsOf } from '../../../backup/files/index.ts';
import { type BackupPart, type RepositoryState, systemPart } from '../../../backup/index.ts';
import { type Result, success } from '../../../base/index.ts';
import type { App, DataRecord, Stream } from '../../../hosting/index.ts';
import { systemRecords } from '../../../records/index.ts';
import type { RecordStore } from '../records/recordStore.ts';
import type { RepositoryRecord } from './repositoryRecord.ts';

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

/** Returns all parts with the states of their backups. */
export function partStates(
  { apps, data, streams }: Inventory,
  record: RepositoryRecord | undefined,
): readonly (BackupPart & RepositoryState)[] {
  const reports = data.filter((one) => one.kind === 'peer');

  return [systemPart, ...partsOf(apps, data, streams)].map((part) => {
    const reported = reports.flatMap(
      ({ databases, folders }) => (databases[part.data] ?? folders[part.data])?.repository ?? [],
    );
    // The report of a peer that had the job before may still exist.
    const [latest] = reported.sort((a, b) => (b.savedMs ?? 0) - (a.savedMs ?? 0));
    const stored = record?.parts?.[part.data];
    const { fullMs = stored?.fullMs, check = stored?.check, savedMs, problem, isSpread } = latest ?? stored ?? {};
    return { ...part, fullMs, savedMs, problem, check, ...(isSpread && { isSpread }) };
  });
}

/** Returns the new trial restores of databases and folders. Stored, they outlast the report of their peer. */
export function newChecks(inventory: Inventory, record: RepositoryRecord | undefined): Record<string, RepositoryState> {
  // Just after a change of the address, reports are still about the former repository.
  const knownMs = (data: string): number => record?.parts?.[data]?.check?.atMs ?? record?.openedMs ?? 0;
  const checked = partStates(inventory, record).filter(({ data, check }) => (check?.atMs ?? 0) > knownMs(data));

  return Object.fromEntries(checked.map(({ data, fullMs, check }) => [data, { fullMs, check }]));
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
