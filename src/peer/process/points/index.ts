/** Restore points, and the restore of whole applications (docs/internals/restore-points.md). */

export { type AppRestoreInput, appRestore } from './appRestore.ts';
export { GuardWork } from './guardWork.ts';
export { pointSweepMs } from './limits.ts';
export { sweepPoints } from './pointSweep.ts';
export { restorePoint } from './pointWorkflow.ts';
export type { PlannedPart, RestorePlan, RestoreTarget } from './restorePlan.ts';
export { RestorePoints } from './restorePoints.ts';
