import {
  appDataOperations,
  appOperations,
  callableOperations,
  dataOperations,
  domainOperations,
  folderOperations,
  instanceOperations,
  longOperationRoutes,
  pointOperations,
  sourceOperations,
  updateOperations,
} from '../appRoutes/index.ts';
import type { Operation } from '../http/index.ts';
import { backupOperations } from './backupOperations.ts';
import { cellOperations } from './cellOperations.ts';
import { certificateOperations } from './certificateOperations.ts';
import { consoleOperations } from './consoleOperations.ts';
import { healthOperations } from './healthOperations.ts';
import { loopOperations } from './loopOperations.ts';
import { machineOperations } from './machineOperations.ts';
import { maintenanceOperations } from './maintenanceOperations.ts';
import { peerOperations } from './peerOperations.ts';
import { policyOperations } from './policyOperations.ts';
import { securityOperations } from './securityOperations.ts';
import { streamOperations } from './streamOperations.ts';
import { tokenOperations } from './tokenOperations.ts';

/** All admin operations, by their headings in docs/reference/http.md. */
export const operationGroups: Readonly<Record<string, readonly Operation[]>> = {
  Peer: peerOperations,
  Health: healthOperations,
  Maintenance: [...maintenanceOperations, ...machineOperations],
  Console: consoleOperations,
  Data: dataOperations,
  Backups: backupOperations,
  Cells: cellOperations,
  Policy: policyOperations,
  Loops: loopOperations,
  Security: [...securityOperations, ...tokenOperations],
  Applications: appOperations,
  'Branches and pasted files': sourceOperations,
  'Restore points': pointOperations,
  Updates: updateOperations,
  'Long operations': longOperationRoutes,
  'Commands and connections': instanceOperations,
  'Callable components': callableOperations,
  'Databases and folders': [...appDataOperations, ...folderOperations],
  Domains: domainOperations,
  Certificates: certificateOperations,
  Video: streamOperations,
};

export const operations: readonly Operation[] = Object.values(operationGroups).flat();
