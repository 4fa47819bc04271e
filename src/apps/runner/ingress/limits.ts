/** Interval at which the access log is written, and maximum length of a path in it. */
export const requestLogMs = 250;
export const pathShownMax = 500;
/** The same for a header, and for the id of a request. */
export const headerShownMax = 200;
/** Browsers open connections before they need them. One that sends nothing is closed after this time. */
export const silentMsMax = 60_000;
/** Timeout for the head of a request, and how often it is checked. */
export const headersMsMax = 30_000;
export const headersPollMs = 1_000;
/** An idle connection of a client stays open longer than the 60 s of common load balancers. */
export const keepAliveMs = 65_000;
/** HTTP/2: flow-control windows for uploads, parallel requests, and the memory of a connection in MB. */
export const streamWindowBytes = 4 * 1024 * 1024;
export const connectionWindowBytes = 16 * 1024 * 1024;
export const streamsMax = 128;
export const connectionMegabytesMax = 64;
/** Requests of one HTTP/1.1 connection that wait for the responses before them. */
export const pipelinedMax = 512;
/** Socket.IO sessions that an ingress remembers, and how much of a handshake is searched for the session ID. */
export const sessionsMax = 100_000;
export const handshakeBytesMax = 1_024;
/** Maximum number of open HTTP requests for video. */
export const videoRequestsMax = 5_000;
/** Idle connections to other peers stay longer than those to instances, because a new one takes four round trips. */
export const peerIdleMsMax = 30_000;
/** The weight of the newest response in the mean latency of an instance. */
export const latencyWeight = 0.1;
/** Idle connections to instances are closed before the instance closes them. */
export const idleMsMax = 1_000;
/** The first requests of an instance are not counted in its latency. */
export const warmRequests = 20;
/** The instance beside the data of its application is preferred while it has at most this many more open requests. */
export const homeLeadMax = 2;
/** A draining instance stops when its requests are complete and no new one has arrived for this time. */
export const lingerMs = 1_500;
export const drainPollMs = 50;
export const drainMsMax = 30_000;
/** Long-lived connections are closed spread over this time, so that their clients do not reconnect together. */
export const streamsMs = 45_000;

/** The time that open requests get to complete after the peer has exited. */
export const closeMsMax = 4_000;

/** A client that leaves after this time without a response has given up. */
export const abandonedAfterMs = 1_500;
/** A request without a response has stalled after this time. Long polls usually end within a minute. */
export const stalledAfterMs = 70_000;
/** The longest long poll for which that time is raised. */
export const longPollMsMax = 900_000;

/** The body of a webhook, which GitHub limits to 25 MB, and the time for it. */
export const webhookBytesMax = 32 * 1024 * 1024;
export const webhookMsMax = 30_000;
/** The webhooks that an ingress reads at once. */
export const webhooksMax = 64;
/** The shortest time between two lookups of their secrets, and the time limit of one. */
export const webhookSecretsKeptMs = 1_000;
export const webhookLookupMsMax = 5_000;
