/** The policy, saved records, and the keys of applications. */

export { MaintenanceTerm } from './maintenanceTerm.ts';
export { restoreRecords } from './recordRestore.ts';
export { isOfApps, problemOf } from './savedRecord.ts';
export { deleteStoreKeys, storesWithKeys } from './storeKeys.ts';
export { type PolicyChange, SystemPolicy } from './systemPolicy.ts';
