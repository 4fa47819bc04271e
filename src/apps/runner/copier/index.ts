/** The program that copies kept folders. It is installed for applications, so it imports nothing from outside. */

export { archivedAttributes } from './archivedAttributes.ts';
export { attributesWithin, writeAttributes } from './attributes.ts';
export { monotonicMs } from './clock.ts';
export { engineMarks } from './engineMarks.ts';
export { FileTree, hasRoom } from './fileTree.ts';
export { volumeVariable } from './importFiles.ts';
export { suspendMsMax } from './limits.ts';
export type { Coverage, Status } from './messages.ts';
export { ownersVariable } from './owners.ts';
export { filesName } from './receiving/storedUpdate.ts';
export type { Filling } from './volumes/filling.ts';
