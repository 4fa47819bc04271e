import { presenceIn } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { existing } from '../hosting/index.ts';
import { readAppState } from '../workflows/index.ts';
import type { BackupPlaces } from './coverage.ts';
import type { PlanInput } from './restorePlan.ts';

/** Fails if there is no such application, or if it is removed. */
export async function readPlanInput(
  root: Pick<Root, 'records' | 'state'>,
  name: string,
): Promise<Result<PlanInput, string>> {
  const [state, places] = await Promise.all([root.records.transact((tx) => readAppState(tx, name)), readPlaces(root)]);
  if (!state.ok || !places.ok) return failure(unreachable);

  return refusing(() => ({ ...state.value, ...places.value, app: existing(name, state.value.app) }));
}

/** Reads the records that say where the parts of all points are. */
export async function readPlaces({
  records,
  state,
}: Pick<Root, 'records' | 'state'>): Promise<Result<Omit<BackupPlaces, 'app'>, string>> {
  const [reports, repository, localStores, { view }] = await Promise.all([
    records.list(systemRecords.dataStates),
    records.get(systemRecords.repository),
    records.get(systemRecords.localStores),
    state(),
  ]);
  if (!reports.ok || !repository.ok || !localStores.ok) return failure(unreachable);

  return success({
    reports: reports.value,
    repository: repository.value,
    localStores: localStores.value,
    peers: presenceIn(view),
  });
}

/** `make` may throw a sentence. */
export function refusing<T>(make: () => T): Result<T, string> {
  try {
    return success(make());
  } catch (error) {
    return failure((error as Error).message);
  }
}
