/** Stored workflows, and the claim that all long operations on an application share. */

export { cancelledBy, idOfRestore, idOfRun, operationsOn } from './appOperations.ts';
export { type AppState, pointsReadBy, readAppState } from './appState.ts';
export { type ChangeKind, claimAgainst, releaseProblemOf, type Waiter, waitProblemOf, whenFree } from './claims.ts';
export { pendingSilentMsMax, waitPollMs } from './limits.ts';
export {
  isPending,
  type PendingChange,
  pendingOperations,
  putPendingChanges,
  withCancelledChanges,
  withCancelledDeployments,
  withDoneChange,
  withPostponedDeployments,
} from './pendingChanges.ts';
export { Turn } from './turn.ts';
export {
  type CommitContext,
  isRehearsalName,
  type RunContext,
  rehearsalNameOf,
  type Step,
  type Workflow,
  wholeSystem,
} from './workflow.ts';
export { reportOfWorkflow, type WorkflowRecord } from './workflowRecord.ts';
export { addStop, removeStop } from './workflowStops.ts';
export { type Cancellation, pastReturnText, Workflows } from './workflows.ts';
