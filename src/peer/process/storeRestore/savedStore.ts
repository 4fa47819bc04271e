import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import type { Repository } from '../../../management/backup/repository/index.ts';
import { type FetchedStore, fetchStore, type StoreQuery, StoreRefusal } from '../../backupFiles/index.ts';
import { fetchesMax } from './limits.ts';

/**
 * Like `fetchStore`, with the snapshots that the repository lists. A pruning removes snapshots and moves data at any
 * time, which looks like damage. So damage counts only if the next attempt finds the same.
 */
export async function fetchSavedStore(
  query: Omit<StoreQuery, 'snapshots'> & { readonly repository: Repository },
): Promise<FetchedStore | StoreRefusal> {
  let suspicion: string | undefined;

  for (let fetches = 1; ; fetches++) {
    const { snapshots } = await query.repository.list();
    const scratch = await mkdtemp(join(query.scratch, 'store-'));
    const outcome = await fetchStore({ ...query, snapshots, scratch }).catch(asRefusal);
    if (outcome.damage === undefined || outcome.damage.text === suspicion || fetches === fetchesMax) return outcome;

    suspicion = outcome.damage.text;
    await rm(scratch, { recursive: true });
  }
}

function asRefusal(error: unknown): StoreRefusal {
  if (error instanceof StoreRefusal) return error;
  throw error;
}
