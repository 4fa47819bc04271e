/** Restore points, and the restore of whole applications (docs/internals/restore-points.md). */

export { copyOf } from './appCopy.ts';
export { whenAtRest } from './appRest.ts';
export { type AppRestoreInput, appRestore } from './appRestore.ts';
export { GuardWork } from './guardWork.ts';
export { pointSweepMs } from './limits.ts';
export { copyPlan, momentOf, type PlanCopyParts } from './planCopy.ts';
export { refusing } from './planInput.ts';
export { addPoint, dropPoint, dropPointsOfCopies } from './pointRecords.ts';
export { sweepPoints } from './pointSweep.ts';
export { PointTaker, type PointTakerParts, type TakenPoint } from './pointTaker.ts';
export { restoreCommandOf, titleForCopy } from './pointTexts.ts';
export { restorePoint } from './pointWorkflow.ts';
export type { PlannedPart, RestorePlan, RestoreTarget } from './restorePlan.ts';
export { type Changer, RestorePoints } from './restorePoints.ts';
export { StagedPart } from './stagedParts.ts';
