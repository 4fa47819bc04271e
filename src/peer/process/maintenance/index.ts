/** Drains and upgrades. */

export type { Drain, DrainOutcome } from './drain.ts';
export { drainedText } from './drainLock.ts';
export { busyPollMs, drainRequestMs, idlePollMs, responseMsMax } from './limits.ts';
export { Maintenance, type MaintenanceHost } from './maintenance.ts';
export { observeHealth, observeSystem, ownProblems, type SystemAccess } from './systemObserver.ts';
export { underWayText } from './upgradeAdmin.ts';
export type { ProgramHost } from './upgradeSteps.ts';
