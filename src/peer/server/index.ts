/** A Debian server below a peer: its files, and the scripts that inspect and change it. */

export {
  aptOptions,
  downloadScript,
  refreshScript,
  repairScript,
  resumeDpkg,
  scriptPrelude,
  unattended,
  withoutPostgresServer,
} from './aptScripts.ts';
export {
  distributionScript,
  type Inspection,
  inspectionScript,
  parseDistribution,
  parseInspection,
  valuesIn,
} from './inspection.ts';
export {
  addedPackagesFile,
  commandFile,
  dataFolder,
  hashFileName,
  ingressPorts,
  installFolder,
  lockFile,
  logFile,
  mirrorMarkFile,
  nextNodeFolder,
  nodeFolder,
  peerPort,
  programFolder,
  usedPorts,
} from './layout.ts';
export { aptLockSecondsMax, checksumsBytesMax, connectSecondsMax, stepSecondsMax } from './limits.ts';
export { runScript } from './localShell.ts';
export { MachineJob, removeJobScript } from './machineJob.ts';
export {
  isEarlier,
  isMirror,
  latestChecksumsUrl,
  nodeArchive,
  officialMirror,
  pinnedChecksums,
} from './nodeRelease.ts';
export { curlCommand, downloadFile, draftFolder, nodeScript, publishScript, unpackScript } from './nodeScripts.ts';
export { hasSettingsCommand, removeSettingsScript, settingsScript } from './settingsScript.ts';
