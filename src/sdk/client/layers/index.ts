/** Data structures on top of keys and values, each built from a few transactions. */
export { Blobs } from './blobs.ts';
export { deleteRange } from './deleteRange.ts';
export { type IndexedEntry, IndexedTable, type Places } from './indexedTable.ts';
export { Pages, type TokenPage } from './pages.ts';
export { Queue } from './queue.ts';
