/** The real world: sockets, timers, disks and folders of the platform. */

export { formatAddress, type HostAndPort, isWildcard, parseAddress } from '../../base/index.ts';
export { dialled } from './address.ts';
export { adoptFolder } from './dataFolder/adoption.ts';
export { Folder, folderFormat } from './dataFolder/folder.ts';
/** @internal */
export { historyFolderName } from './dataFolder/modes.ts';
export { OfflineFolder, type OfflineJournal } from './dataFolder/offlineFolder.ts';
/** @internal */
export { type FileBudget, fileBudget, openFileLimit } from './fileBudget.ts';
export { openPlatform, type PlatformOptions, type RealPlatform } from './platform.ts';
export { type ProgramOptions, type RunningProgram, startProgram } from './program.ts';
export { redisProbe } from './protocol.ts';
