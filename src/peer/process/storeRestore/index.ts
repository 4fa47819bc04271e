/** Restores of the store from the repository. */

export { parseRestoreRequest, type RestoreRequest } from './restoreRequest.ts';
export { PartialRestore, restoreStore, type StoreRestoreInit } from './storeRestore.ts';
