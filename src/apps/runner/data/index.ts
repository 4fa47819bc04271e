/** The parts that copies of databases and of kept folders share. */

export { Alarm } from './alarm.ts';
export { BackupQueue } from './backupQueue.ts';
export type { DataContext } from './dataContext.ts';
export { busyServerPollMs, calmPollMs, dataRetryMs, dataRetryMsMax, diskReserveBytes, serverPollMs } from './limits.ts';
export { msUntilPoll } from './pollTime.ts';
export { removeCopies, removeLeftovers, replacedName, replaceFile, StoreFolder } from './storeFolder.ts';
