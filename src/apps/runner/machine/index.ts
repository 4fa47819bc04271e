/** Processes on this machine: their isolation, users, memory, ports and logs. */

export { clientPackageName } from './clientPackage.ts';
export { confinementObstacle } from './confinementCheck.ts';
export { measureBytes, spaceOf } from './diskUsage.ts';
export { ErrorTail } from './errorTail.ts';
export { isOfApplication } from './firewall/connectionOwner.ts';
export type { PublicSocket } from './firewall/localRules.ts';
export type { NetworkPass } from './firewall/networkPass.ts';
export type { OpenPorts } from './firewall/openPorts.ts';
export { Guard } from './guard.ts';
export { InstanceLog } from './instanceLog.ts';
export {
  belongsToContainers,
  containerIdCount,
  containerRoot,
  isContainerId,
  isImageUser,
} from './isolation/containerUsers.ts';
export { closeInheritedFiles } from './isolation/inheritedFiles.ts';
export { fixedReleasePath, type KeptPart, type Places } from './isolation/jail.ts';
export { findProgram, Launcher, nobodyUid } from './isolation/launcher.ts';
export { memoryShare, narrowUnitTasks, taskShare } from './isolation/machineShares.ts';
export { MemoryGroup } from './isolation/memoryGroups.ts';
export { Namespace } from './isolation/namespace.ts';
export {
  canLimit,
  canWeighCpu,
  lacksMemoryController,
  lacksPidsController,
  limitIn,
  ownUnit,
} from './isolation/ownCgroup.ts';
export {
  handOver,
  imagesName,
  makePassage,
  makePrivate,
  privateDirectoryMode,
  privateFileMode,
  restrictAppsFolder,
  storesName,
} from './isolation/permissions.ts';
export { accessLogSuffix, KeptLogs } from './keptLogs.ts';
export {
  errorLengthMax,
  errorTailBytesMax,
  hardMemoryFactor,
  logCleanupMs,
  oomScores,
  orphanMsMax,
  outputMsMax,
  peerConnectMsMax,
  portFrom,
  portTo,
  probeMsMax,
  tasksMaxDefault,
} from './limits.ts';
export { Machine, type Owner, type StartRequest } from './machine.ts';
export { machineMemory } from './machineMemory.ts';
export { memoryProblem, memoryUseOf } from './memoryUse.ts';
export { oomScoreOf } from './oomScore.ts';
export {
  clientsInNetworkOf,
  connectTo,
  freePort,
  listeningPorts,
  loopbackHosts,
  portsInNetworkOf,
  portsOfProcesses,
} from './ports.ts';
export { type Exit, type Print, ProcessGroup } from './processGroup.ts';
export { ProcessSurvey } from './processSurvey.ts';
export { isStopped, type Process, processes, readProcFile, signal } from './processTable.ts';
export { remove, removedName } from './removal.ts';
export { SecretMask } from './secretMask.ts';
export { canOpenTerminal, Terminal, type TerminalRequest, type TerminalSize } from './terminal.ts';
