/** The interval at which the shares of a busy instance are updated, and the ticks between searches for slow clients. */
export const tickMs = 25;
export const slowCheckTicks = 4;
/** An upload below this rate counts as slow. */
export const slowUploadBytesPerMs = 16;
/** The longest pause in the start of a body. */
export const bodySilenceMsMax = 60_000;

/** The `Retry-After` for a request above a fair share. */
export const shareRetryMs = 1_000;
/** The rest of a refused body is discarded for this time, so that its client can read the response. */
export const discardMsMax = 5_000;
/** The refused clients that one heartbeat names. */
export const throttlingsMax = 32;

/** The open requests of one client to one peer that may use the streams of all clients. */
export const sharedStreamsMax = 8;
/** The requests of one client that wait for a new stream to one peer. It is below `handshakesMax`. */
export const connectingMax = 24;
/** The requests that wait behind those. */
export const lineLengthMax = 10_000;
/** Beyond this number, the streams of a client to one peer grow at a rate that would double them in this time. */
export const promptStreamsMax = 48;
export const streamGrowthMs = 1_500;
/** The pause between two rounds of refusals, while more requests of that client wait. */
export const refusalPauseMs = 25;
/** How long a heavy client waits for new connections, and its connections or requests that one turn then serves. */
export const deferredMsMax = 1_000;
export const batchMin = 2;
export const batchMax = 128;
/** Connections are scarce from this part of the file descriptors on. Each may need another one to its instance. */
export const scarceDescriptorPart = 0.4;
/** The limit of file descriptors on a system that does not show it. */
export const descriptorsDefault = 10_240;
