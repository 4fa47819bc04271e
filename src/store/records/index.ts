/** The system's own records: their registry, a client that reads and writes them, and the term that fences a manager. */
export { writeAttemptsMax } from './limits.ts';
export { type Fence, ManagerTerm } from './managerTerm.ts';
export { putOf, RecordClient, type Versioned, type WriteOutcome } from './recordClient.ts';
export { type Mirrored, RecordMirror } from './recordMirror.ts';
export { keyOfRecord, nameOfRecord, type RecordCodec, RecordFamily, type RecordRange, RecordRef } from './recordRef.ts';
export { RecordWatch } from './recordWatch.ts';
export { appStoresPrefixOf, storeOfKey, storePrefixOf } from './storePrefix.ts';
export { isSavedRecord, type ManagerRecord, type RecordValues, systemRecords } from './systemRecords.ts';
