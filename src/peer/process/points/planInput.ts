import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, unreachable } from '../core/recordStore.ts';
import { existing } from '../hosting/index.ts';
import { readAppState } from '../workflows/index.ts';
import type { PlanInput } from './restorePlan.ts';

/** Fails if there is no such application, or if it is removed. */
export async function readPlanInput(records: RecordStore, name: string): Promise<Result<PlanInput, string>> {
  const [state, reports, repository] = await Promise.all([
    records.transact((tx) => readAppState(tx, name)),
    records.list(systemRecords.dataStates),
    records.get(systemRecords.repository),
  ]);
  if (!state.ok || !reports.ok || !repository.ok) return failure(unreachable);

  return refusing(() => ({
    ...state.value,
    app: existing(name, state.value.app),
    reports: reports.value,
    repository: repository.value,
  }));
}

/** `make` may throw a sentence. */
export function refusing<T>(make: () => T): Result<T, string> {
  try {
    return success(make());
  } catch (error) {
    return failure((error as Error).message);
  }
}
