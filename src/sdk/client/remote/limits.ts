/**
 * A client counts time in ticks of its timer, not by a clock. So it does not blame a peer for a time in which its own
 * program was blocked.
 */
export const tickMs = 250;
/** Timeout for opening a connection, including TLS and the login. */
export const handshakeMsMax = 3_000;
/**
 * Silence of a peer after which a heartbeat is sent: while calls wait, and while only watches do. Cells answer those
 * every two seconds.
 */
export const heartbeatAfterMs = 750;
export const watchHeartbeatAfterMs = 2_500;
/** A connection whose heartbeat is not answered in this time is given up. */
export const heartbeatMsMax = 3_000;
/** The slowest upload that is expected. A heartbeat behind large requests gets more time. */
export const slowestBytesPerMs = 64;
/** A peer that fails a call after this time, and completed no other one meanwhile, may be cut off from its system. */
export const cutOffMs = 2_000;
/** Pause after all addresses have failed, and if retrying soon does not help, as with a wrong password. */
export const redialMs = 250;
export const refusedRedialMs = 2_000;
/** Calls in flight on a connection. Both are below the peer's limits, so that it still reads heartbeats. */
export const sentCallsMax = 1_000;
export const sentBytesMax = 2 * 1024 * 1024;
/** Calls that are not answered yet, including those that wait to be sent. */
export const openCallsMax = 65_536;
export const openBytesMax = 256 * 1024 * 1024;
/** The longest reply, and the longest line in one. */
export const replyBytesMax = 64 * 1024 * 1024;
export const lineBytesMax = 4_096;
/** How often the phase is requested, and after which silence it is gaseous. It improves after this many replies. */
export const phaseEveryMs = 1_000;
export const gaseousAfterMs = 3_000;
export const goodRepliesMin = 2;
/** A peer that reports unavailable keys this often in a row may be cut off, so the other addresses are tried once. */
export const liquidRepliesMax = 3;
