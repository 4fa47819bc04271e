/** The process beside a peer that runs the instances of applications, and proxies requests to them. */

export { blobFolderOf, checkBlobFolder, containerSupport, type ImageJob } from './drivers/index.ts';
export type { HostCertificate } from './ingress/index.ts';
export type { Job, JobOutcome } from './jobs.ts';
export {
  ChildSockets,
  hasToken,
  isNetwork,
  type PathOrder,
  peerHeader,
  peerPathPrefix,
  relayHeader,
  tokenHeader,
  type VideoRoute,
  viewerPathPrefix,
} from './links/index.ts';
export {
  closeInheritedFiles,
  findProgram,
  Guard,
  imagesName,
  Launcher,
  makePassage,
  makePrivate,
  measureBytes,
  narrowUnitTasks,
  privateFileMode,
  remove,
  removedName,
  restrictAppsFolder,
  signal,
  storesName,
} from './machine/index.ts';
export type {
  ClientEvent,
  CommandOrder,
  CommandReport,
  DataMessage,
  JobReport,
  Output,
  RunnerMessage,
  RunnerSettings,
  StateReport,
  TaskOrder,
} from './messages.ts';
export { type ImageTrial, writeLocalCopy } from './postgres/index.ts';
export { buildCommand, pack, unpack } from './release/index.ts';
export type { ClientTask, CommandTask, PlacedTask } from './workload/index.ts';
