/** The operations on applications and their data. */

export { appDataOperations } from './appDataOperations.ts';
export { appOperations, replyTo } from './appOperations.ts';
export { callableOperations } from './callableOperations.ts';
export { dataOperations } from './dataOperations.ts';
export { domainOperations } from './domainOperations.ts';
export { folderOperations } from './folderOperations.ts';
export { instanceOperations } from './instanceOperations.ts';
export { longOperationRoutes, workflowLines } from './longOperationRoutes.ts';
export { pointOperations } from './pointOperations.ts';
export { sourceOperations } from './sourceOperations.ts';
export { updateOperations } from './updateOperations.ts';
