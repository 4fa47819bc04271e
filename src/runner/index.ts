/** The process beside a peer that runs the instances of applications, and proxies requests to them. */

export { isNetwork } from './ingress/trustedProxies.ts';
export { remove, removedName } from './instance/removal.ts';
export { makePassage, makePrivate, privateFileMode, restrictAppsFolder } from './isolation/permissions.ts';
export type {
  ClientEvent,
  CommandOrder,
  CommandReport,
  HostCertificate,
  Output,
  RunnerMessage,
  RunnerSettings,
  Task,
  TaskOrder,
} from './messages.ts';
export { pack, unpack } from './release/archive.ts';
export { buildCommand } from './release/buildCommand.ts';
