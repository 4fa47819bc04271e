import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type FetchedStore, fetchStore, type StoreQuery, StoreRefusal } from '../../../../backup/files/index.ts';
import type { Snapshot } from '../../../../backup/index.ts';
import type { Repository } from '../../../../backup/repository/index.ts';
import { listingsMax } from './limits.ts';

/**
 * Like `fetchStore`, with the snapshots that the repository lists. A pruning removes superseded snapshots at any time,
 * which looks like damage. So it begins again if one has gone meanwhile.
 */
export async function fetchSavedStore(
  query: Omit<StoreQuery, 'snapshots'> & { readonly repository: Repository },
): Promise<FetchedStore | StoreRefusal> {
  let { snapshots } = await query.repository.list();

  for (let listings = 1; ; listings++) {
    const scratch = await mkdtemp(join(query.scratch, 'store-'));
    const outcome = await fetchStore({ ...query, snapshots, scratch }).catch(asRefusal);
    if (outcome.damage === undefined || listings === listingsMax) return outcome;

    const present = (await query.repository.list()).snapshots;
    if (hasAll(present, snapshots)) return outcome;

    snapshots = present;
    await rm(scratch, { recursive: true });
  }
}

function asRefusal(error: unknown): StoreRefusal {
  if (error instanceof StoreRefusal) return error;
  throw error;
}

function hasAll(present: readonly Snapshot[], earlier: readonly Snapshot[]): boolean {
  const ids = new Set(present.map(({ id }) => id));
  return earlier.every(({ id }) => ids.has(id));
}
