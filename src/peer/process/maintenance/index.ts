/** Drains and upgrades. */

export { Drain } from './drain.ts';
export { DrainLock } from './drainLock.ts';
export { drainRequestMs } from './limits.ts';
export { Maintenance } from './maintenance.ts';
export { underWayText } from './upgradeAdmin.ts';
export type { ProgramHost } from './upgradeSteps.ts';
