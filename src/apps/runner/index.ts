/** The process beside a peer that runs the instances of applications, and proxies requests to them. */

export { buildFolder } from './build/index.ts';
export { archivedAttributes, attributesWithin, FileTree, writeAttributes } from './copier/index.ts';
export {
  blobFolderOf,
  checkBlobs,
  containerSupport,
  type ImageJob,
  parseReference,
  type RegistryJob,
  stacksIn,
} from './drivers/index.ts';
export type { CommandClient, HostCertificate } from './ingress/index.ts';
export type { Job, JobOutcome } from './jobs.ts';
export {
  ChildSockets,
  dialLocalPort,
  hasToken,
  isNetwork,
  type LocalAddress,
  LocalPort,
  type PathOrder,
  peerHeader,
  peerPathPrefix,
  relayHeader,
  tokenHeader,
  type VideoRoute,
  viewerPathPrefix,
} from './links/index.ts';
export {
  canOpenTerminal,
  closeInheritedFiles,
  confinementObstacle,
  findProgram,
  Guard,
  imagesName,
  Launcher,
  makePassage,
  makePrivate,
  measureBytes,
  narrowUnitTasks,
  ownUnit,
  privateFileMode,
  remove,
  removedName,
  restrictAppsFolder,
  signal,
  storesName,
  type TerminalRequest,
  type TerminalSize,
} from './machine/index.ts';
export type {
  CommandOrder,
  CommandReport,
  CommandRoute,
  DataMessage,
  JobReport,
  Output,
  PeerMessage,
  RunnerMessage,
  RunnerSettings,
  StateReport,
  TaskOrder,
  WebhookSecrets,
} from './messages.ts';
export { type ImageTrial, writeLocalCopy } from './postgres/index.ts';
export { buildCommand, pack, unpack } from './release/index.ts';
export type { BuildTask, ClientTask, CommandTask, ExecTask, PlacedTask } from './workload/index.ts';
