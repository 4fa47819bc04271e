/** Files and folders that survive a power loss. */
export { draftOf, publish, publishFile, publishFileSync, publishSync } from './publishing.ts';
export { syncPath, syncPathSync } from './syncing.ts';
export { syncTree, TreeSync } from './treeSync.ts';
