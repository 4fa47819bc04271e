/** Idle time after which TCP keep-alive probes a connection. */
export const tcpProbeMs = 60_000;
/** Maximum size of the head of a request and of a response. */
export const requestHeaderBytesMax = 64 * 1024;
export const responseHeaderBytesMax = 128 * 1024;
/** How long a request waits for an instance that is ready. */
export const readyMsMax = 10_000;
/** The same while the only instance moves to another peer as planned. */
export const movingMsMax = 60_000;
export const readyPollMs = 20;
/** How long another runner may take to answer on an open stream. */
export const connectMsMax = 2_000;
/** The streams to one peer that are being opened at once, and those that wait for their turn. */
export const handshakesMax = 48;
export const waitingStreamsMax = 20_000;
/** The interval at which the runner tells its peer which channels have streams. */
export const streamUseMs = 2_000;
/** A link between peers: how long the other side waits until it can accept it, and the pause before the next attempt. */
export const linkWaitMs = 1_000;
export const linkPollMs = 20;
export const linkRetryMs = 100;
/** Open connections at one port of a TCP service on one peer. */
export const tcpConnectionsMax = 20_000;
/** How often a public port that is in use is tried again. */
export const publicPortRetryMs = 2_000;

/** The connections that wait to be accepted at a port. The kernel drops further ones, which costs their clients a second. */
export const listenBacklog = 4_096;
/** The senders that one UDP port remembers, and for how long after their last datagram. */
export const udpFlowsMax = 1_000;
export const udpFlowIdleMs = 120_000;
/** Datagrams of one sender are dropped while this much waits for its link. */
export const udpFlowBytesMax = 128 * 1024;
/** The first line of a connection between a peer and its runner. */
export const localNoteBytesMax = 65_536;
