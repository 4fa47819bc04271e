import { mkdtemp, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { ancestorsAt, type Snapshot } from '../../../management/backup/index.ts';
import type { SnapshotStore } from '../../../management/backup/repository/index.ts';
import { type FetchedStore, fetchStore, type StoreQuery, StoreRefusal } from '../../backupFiles/index.ts';
import { fetchesMax } from './limits.ts';

interface SavedStoreQuery extends Omit<StoreQuery, 'snapshots' | 'nextMs'> {
  readonly repository: SnapshotStore;
  /** When the system began to write there. The systems that it has taken over from have the earlier times. */
  readonly openedMs?: number | undefined;
}

/**
 * Like `fetchStore`, with the snapshots that the repository lists. A pruning removes snapshots and moves data at any
 * time, which looks like damage. So damage counts only if the next attempt finds the same.
 */
export async function fetchSavedStore(query: SavedStoreQuery): Promise<FetchedStore | StoreRefusal> {
  let suspicion: string | undefined;

  for (let fetches = 1; ; fetches++) {
    const { snapshots } = await query.repository.list();
    const scratch = await mkdtemp(join(query.scratch, 'store-'));
    const outcome = await fetchStore({ ...query, ...sourceOf(query, snapshots), snapshots, scratch }).catch(asRefusal);
    if (outcome.damage === undefined || outcome.damage.text === suspicion || fetches === fetchesMax) return outcome;

    suspicion = outcome.damage.text;
    await rm(scratch, { recursive: true });
  }
}

/** Returns the system whose store has the time. Throws if that is ambiguous. */
function sourceOf(query: SavedStoreQuery, snapshots: readonly Snapshot[]): Pick<StoreQuery, 'system' | 'nextMs'> {
  const [system = query.system, ...others] = ancestorsAt(snapshots, query, query.atMs);
  if (others.length > 0)
    throw new Error(
      `the systems ${[system, ...others].join(' and ')} have written backups side by side at that time. Rehearse a recovery with --system and --at, and export the keys there`,
    );
  if (system === query.system) return { system };

  const later = snapshots.filter(({ kind, fromMs }) => kind === 'store' && fromMs > query.atMs);
  return { system, nextMs: later.map(({ fromMs }) => fromMs).sort((a, b) => a - b)[0] };
}

function asRefusal(error: unknown): StoreRefusal {
  if (error instanceof StoreRefusal) return error;
  throw error;
}
