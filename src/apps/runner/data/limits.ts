/** With less free space a primary accepts only reads. With half as much a standby stops. */
export const diskReserveBytes = 256 * 1024 * 1024;
/** The interval at which a server is polled: during a change, while it works, and while it is idle. The last is also that of mounts. */
export const busyServerPollMs = 25;
export const serverPollMs = 250;
export const calmPollMs = 1_000;
/** The first and the longest pause after a failure of a copy or a backup. */
export const dataRetryMs = 500;
export const dataRetryMsMax = 15_000;
/** How long a large step of one backup may hold up that of another. */
export const backupTurnMsMax = 180_000;
