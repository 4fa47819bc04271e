/** The interval of health checks during startup and afterwards, and their timeout. */
export const startupCheckMs = 200;
export const healthCheckMs = 2_000;
export const healthCheckMsMax = 2_000;
/** The interval while an instance does not listen yet, for this long after its start. A client may be waiting. */
export const firstCheckMs = 25;
export const quickStartMs = 3_000;
/** How often the ports of a starting instance are looked up, which reads all processes of the machine. */
export const portScanMs = 1_000;
/** An instance whose health checks return errors for this time has failed to start. */
export const faultyMsMax = 4_000;
/** The same for a status from 400 to 499, which some servers send until they have loaded their routes. */
export const refusedMsMax = 30_000;
/** A worker, which has no health check, is ready after running for this time. */
export const workerMs = 5_000;
/** Consecutive failed health checks after which an instance gets no more requests. */
export const failuresMax = 3;
