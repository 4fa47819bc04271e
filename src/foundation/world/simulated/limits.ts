/** Time until a peer that sends on a dead path is told that it is down, as with sockets. */
export const linkTimeoutMs = 3000;
/** Time between retries on a full disk. */
export const diskRetryMs = 100;
/** Size of a segment of the journal. Disk space is freed in segments. */
export const journalPieceBytes = 4 * 1024;
/** Maximum number of lines in a trace. The latest are kept. */
export const traceLinesMax = 200_000;
/**
 * Number of bytes at the end of each frame that are included in the trace hash. More would cost more than they tell.
 */
export const traceSampleBytes = 16;
/** Maximum length of a message in a line of the trace, in characters. */
export const messageTextMax = 240;
/** One-way delay between a simulated client and its peer. */
export const clientLatencyMs = 0.1;
