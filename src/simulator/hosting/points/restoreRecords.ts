/** Reads the input and the state of an `app-restore` from its record. */
import type { PointData } from '../../../apps/hosting/index.ts';
import type { AppRestoreInput } from '../../../peer/process/points/index.ts';
import type { WorkflowRecord } from '../../../peer/process/workflows/index.ts';

export function inputOfRestore({ input }: WorkflowRecord): AppRestoreInput {
  return input as AppRestoreInput;
}

/** Returns the point with the state that it replaces. Call it past the point of no return. */
export function undoPointOf({ state }: WorkflowRecord): PointData {
  return (state as { readonly taken: PointData }).taken;
}
