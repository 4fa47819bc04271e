/** Databases and volumes. */

export { DataAdmin, newDataId } from './dataAdmin.ts';
export type { FolderRestoreRequest } from './folderRestore.ts';
export { HostedData } from './hostedData.ts';
export { type PartRestore, restorePart, whenAnswered } from './partRestore.ts';
export type { Requester } from './requester.ts';
export { partlyDeleted } from './storeAdmin.ts';
