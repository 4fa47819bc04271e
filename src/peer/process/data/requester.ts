import { type AnySet, partsOfDataName, type RestoreOrigin } from '../../../apps/hosting/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { readAppState, waitProblemOf } from '../workflows/index.ts';

/** The operator who changes some data, and the workflow that does it for them. */
export interface Requester {
  readonly by: string;
  readonly workflow?: string;
  /** The restored data waits until the workflow lets it replace the present data. */
  readonly isStaged?: boolean;
}

/** OPS-4: returns why the data must not change now. A workflow needs to have the claim still. */
export async function claimProblemOf(
  tx: RecordTransaction,
  data: string,
  requester: Requester,
): Promise<string | undefined> {
  const state = await readAppState(tx, partsOfDataName(data).app);
  if (requester.workflow === undefined) return waitProblemOf(state, 'data');

  return state.workflows.some(({ id }) => id === requester.workflow) ? undefined : 'its operation has ended';
}

/** Whether a workflow repeats a request that has not failed. */
export function isBegunBy(set: AnySet, { workflow }: Requester): boolean {
  const hasFailed = set.kind === 'database' ? Boolean(set.restore?.outcome?.problem) : set.restore?.phase === 'failed';

  return workflow !== undefined && set.restore?.workflow === workflow && !hasFailed;
}

/** Older peers would not keep `aliveMs` current. */
export async function restoreOriginOf(root: Root, { by, workflow, isStaged }: Requester): Promise<RestoreOrigin> {
  const hasLevel = await reachesLevel(root, levelFor.workflows);
  const beganMs = Date.now();

  return { by, workflow, beganMs, ...(hasLevel && { aliveMs: beganMs }), ...(isStaged && { staging: 'requested' }) };
}
