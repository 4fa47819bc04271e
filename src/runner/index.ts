/** The process beside a peer that runs the instances of applications, and proxies requests to them. */

export type { ImageJob } from './containers/images/imageJobs.ts';
export { blobFolderOf, checkBlobFolder } from './containers/images/imageStore.ts';
export { containerSupport } from './containers/tools.ts';
export { writeLocalCopy } from './data/postgres/restore/localCopy.ts';
export { isNetwork } from './ingress/trustedProxies.ts';
export {
  hasToken,
  peerHeader,
  peerPathPrefix,
  relayHeader,
  tokenHeader,
  viewerPathPrefix,
} from './ingress/videoProtocol.ts';
export { measureBytes } from './instance/diskUsage.ts';
export { Guard } from './instance/guard.ts';
export { signal } from './instance/processTable.ts';
export { remove, removedName } from './instance/removal.ts';
export { closeInheritedFiles } from './isolation/inheritedFiles.ts';
export { findProgram, Launcher } from './isolation/launcher.ts';
export { narrowUnitTasks } from './isolation/machineShares.ts';
export {
  imagesName,
  makePassage,
  makePrivate,
  privateFileMode,
  restrictAppsFolder,
  storesName,
} from './isolation/permissions.ts';
export type {
  ClientEvent,
  CommandOrder,
  CommandReport,
  DataMessage,
  HostCertificate,
  ImageReport,
  Output,
  PathOrder,
  RunnerMessage,
  RunnerSettings,
  SocketNote,
  StateReport,
  StreamRequest,
  TaskOrder,
  VideoRoute,
} from './messages.ts';
export { pack, unpack } from './release/archive.ts';
export { buildCommand } from './release/buildCommand.ts';
export type { ClientTask, CommandTask, PlacedTask } from './workload/task.ts';
