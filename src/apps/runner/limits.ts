/** An instance that was ready and has not responded to its explicit check for this time is restarted. */
export const hungMsMax = 60_000;
/** The first and the longest delay before a restart. The delay doubles with each failure. */
export const restartFirstMs = 1_000;
export const restartMsMax = 60_000;
/** The restart delay is reset after an instance has run for this time. */
export const stableMs = 300_000;
/** The minimum time between two exceptions of the ingress in the log. */
export const faultLogMs = 10_000;
/** The same while the peer hands over its work. Without a limit, any client could prevent an upgrade. */
export const patientDrainMsMax = 5 * 60_000;
/** How often the processes of instances are measured. */
export const measureMs = 2_000;
/** The interval at which new failed responses are reported. */
export const failurePollMs = 250;
/** An instance that exceeds its memory in this many consecutive measurements is restarted. */
export const measuresMax = 5;
/** A peer with less free disk space gets no instances. */
export const freeDiskBytesMin = 1024 * 1024 * 1024;
/** How long an instance waits for a new database. */
export const newDatabaseMsMax = 300_000;
/** The time for the last update of the copies of folders after the peer has exited. */
export const lastUpdateMsMax = 3_000;

/** How often the runner tells its peer that it responds, with the outcomes of requests. */
export const heartbeatMs = 2_500;
/** How often the runner checks whether a signal has suspended its peer. */
export const suspensionPollMs = 1_000;
/** With less free space all caches are emptied. It lies above every limit at which work is refused. */
export const cacheReserveBytes = 2 * freeDiskBytesMin;
/** How often caches are checked, and the ports of ended applications are closed. */
export const cleanUpMs = 10_000;

/** The time for a page in a rehearsal, with its redirects, and for each of their bodies. */
export const pageMsMax = 60_000;
export const pageBodyMsMax = 2_000;
export const pageRedirectsMax = 5;
