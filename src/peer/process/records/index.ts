/** The policy, and saved records. */

export { MaintenanceTerm } from './maintenanceTerm.ts';
export { restoreRecords } from './recordRestore.ts';
export { isOfApps, problemOf } from './savedRecord.ts';
export { type PolicyChange, SystemPolicy } from './systemPolicy.ts';
