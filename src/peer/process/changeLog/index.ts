/** Uploads of the changes of the store. */

export { ChangeSpool } from './changeSpool.ts';
export { ChangeUploads, type ChangeUploadsInit } from './changeUploads.ts';
export { progressBytesMax } from './limits.ts';
export { LocalStores } from './localStores.ts';
export { saveChangesNow } from './saveNow.ts';
export { markStore } from './storeMark.ts';
