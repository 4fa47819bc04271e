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

/** The interval of an implied HTTP check while it passes, and no request of a client fails or waits. */
export const calmCheckMs = 30_000;
/** Its timeout after the start, which grows with the duration of the last check. */
export const impliedCheckMsMin = 10_000;
export const impliedCheckMsMax = 60_000;
/** The cookies that it keeps. */
export const cookiesMax = 8;
export const cookieLengthMax = 900;
/** Without a healthy sibling, the pause after an implied check is this many times its duration, up to the maximum. */
export const sparingFactor = 9;
export const sparingMsMax = 300_000;
/** An instance reports a failing implied check for this time before it leaves its requests to others. */
export const withdrawalMs = 3_000;
/** Without any answer, it counts as down after the first time, and is restarted after the second. */
export const silentMs = 30_000;
export const silentMsMax = 300_000;
/** The last instance of a live release gets requests after it has failed its implied check with answers for this time. */
export const admissionMs = 60_000;

/** Each start that misses a default deadline doubles those of the next one, this many times. */
export const doublingsMax = 10;
/** How long a late start of a program with data may show no progress. See `StartDeadline`. */
export const stallMsMax = { faulty: 8_000, faultyAfterProgress: 60_000, mute: 300_000, busy: 900_000 } as const;
/** How long it may take with progress. */
export const progressMsMax = 86_400_000;
/** Progress is measured for this time, after a pause in which the work for the last check ends. */
export const observationMs = 3_000;
export const settleMs = 300;
/** The processor time, or the bytes read and written, that count as progress in one measurement. */
export const progressCpuMsMin = 150;
export const progressBytesMin = 16 * 1024;

/** The time for the TLS handshake with a container that is known to speak HTTPS. */
export const handshakeMsMax = 10_000;
/** A server for HTTPS refuses plain HTTP within this time. A slow one for HTTP gets no handshake. */
export const refusalMsMax = 1_000;
/** The handshakes that are tried with a container that answers its check with status 400. */
export const tlsAttemptsMax = 2;
