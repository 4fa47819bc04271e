/** Drains and upgrades. */

export { drainRequestMs } from './limits.ts';
export { Maintenance, type MaintenanceHost } from './maintenance.ts';
export type { SystemAccess } from './systemObserver.ts';
export { underWayText } from './upgradeAdmin.ts';
export type { ProgramHost } from './upgradeSteps.ts';
