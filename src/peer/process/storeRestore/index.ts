/** Restores of the store from the repository. */

export { AllStoreBackups } from './allStoreBackups.ts';
export { componentRestore } from './componentRestore.ts';
export { parseRestoreRequest, type RestoreRequest } from './restoreRequest.ts';
export { writeRows } from './rowWriter.ts';
export {
  type Attempt,
  RepositoryBackups,
  type SavedKeys,
  type SavedKeysQuery,
  type StoreBackups,
} from './storeBackups.ts';
export {
  incompleteStopOf,
  noteUnfinished,
  StoreRestore,
  type StoreRestoreInput,
  type StoreRestoreParts,
  storeRestore,
} from './storeRestore.ts';
export { FenceLost, StoreSpace } from './storeSpace.ts';
export { appOfStore } from './storeUser.ts';
