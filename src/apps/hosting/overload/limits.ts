/** The unanswered requests that a client may have at an instance before anything is known about its capacity. */
export const firstShare = 16;
/** While requests wait, that share doubles after four usual latencies within this range, or later if the latency rises. */
export const doublingMsMin = 50;
export const doublingMsMax = 150;
export const cautiousDoublingMsMin = 400;
export const cautiousDoublingMsMax = 1_000;
/** A client without requests keeps a doubled share for about this time. */
export const flowIdleMs = 1_000;
/** Only a client with this many unanswered requests starts a search for a share. */
export const busyRequestsMin = 8;

/** The kinds of request that an instance tells apart, the length of their segments, and when an unused one is removed. */
export const kindsMax = 64;
export const kindLengthMax = 32;
export const kindIdleMs = 600_000;

/** From this many queued kinds on, the queue is taken to be before all but the slow kinds. */
export const queuedKindsMax = 3;

/** The parallel requests whose latency counts as usual at first. */
export const firstCapacity = 2;
/** The responses that are judged together. */
export const roundResponses = 6;
/** A queue is suspected only after this many responses in a row were in turn, and later than usual. */
export const lateInRowMin = 10;
/** Requests that usually take longer are taken for long polls. */
export const suspectMsMax = 2_000;
/** A queue is suspected above this multiple of the usual latency, plus the margin. */
export const suspectFactor = 2;
export const suspectMarginMs = 15;
/** A queue grows gradually. A latency that rises by this factor at once belongs to another kind of request. */
export const leapFactor = 8;
/** A leap, or a response out of turn, no longer counts after this many late responses in turn. */
export const doubtResponses = 200;
/** A gap of this length between two ticks shows that the ingress itself has stood still. */
export const stallMs = 100;
/** The usual latency is a moving average over about this many responses. */
export const usualResponses = 16;
/** A response is out of turn if it has waited for less than this part of the earlier requests. */
export const inTurnPartMin = 0.5;

/** The range of the number of requests with which a share is tried. */
export const trialRequestsMin = 8;
export const trialRequestsMax = 64;
/** A trial grows while the standard error is above this part of its mean. */
export const trialErrorMax = 0.2;
/** A smaller share has helped if the latency falls to this part. */
export const helpedFactor = 0.7;
/** A share is too large above this multiple of the latency without a queue, plus the margin. */
export const queueFactor = 1.3;
export const queueMarginMs = 2;
/** The factor between the shares that are tried, and the same until the instance is found to be saturated. */
export const shareStep = 1.25;
export const boldShareStep = 1.6;
/** The most trials between two attempts with a larger share. */
export const restTrialsMax = 32;
/** Saturation ends after this many shares in a row above all that caused a queue, or after this time without a waiting request. */
export const raisesMax = 4;
export const relievedMs = 1_000;
/** A request leaves its share after this multiple of the slowest recent response, as a long poll does. */
export const overdueFactor = 3;
export const overdueMsMin = 100;
/** The slowest recent response loses weight by this factor with each faster one. */
export const slowestDecay = 0.9;

/** The longest expected wait at a saturated instance, and the same while autoscaling can add instances. */
export const waitMsMax = 1_000;
export const growingWaitMsMax = 5_000;
/** The waiting requests of a client that one tick refuses. Thousands at once would stall the ingress. */
export const refusalsPerTickMax = 16;
/** The waiting requests of a client that are never refused, such as the parts of a page. */
export const toleratedRequests = 32;
/** The waiting requests at an instance from which no client gets more than those. */
export const waitingRequestsMax = 10_000;

/** A client is suspected of blocking the workers of an instance from this many stuck requests on. */
export const stuckRequestsMin = 32;
/** The time in which the instance must then show a free worker, and the same from many stuck requests on. */
export const probeMs = 1_000;
export const hastyProbeMs = 250;
export const manyStuckRequests = 256;
/** The stuck downloads of a client at an instance. Each holds up to some megabytes in buffers of the kernel. */
export const stuckDownloadsMax = 512;
/** The first and the longest ban of such a client, and the number of bans at an instance. */
export const banFirstMs = 30_000;
export const banMsMax = 600_000;
export const bansMax = 1_000;

/** The rate of an ingress's refusals, the burst that is sent at once, and the longest delay of the others. */
export const refusalsPerMsMax = 3;
export const promptRefusalsMax = 100;
export const refusalDelayMsMax = 2_000;

/** The connections of a client that are never refused, and never wait for those of other clients. */
export const toleratedConnections = 64;

/** The clients that an ingress remembers for one rate. */
export const rateClientsMax = 20_000;
/** The time between two decisions about one client, and the decisions of a peer about one service in that time. */
export const decisionGapMs = 600_000;
export const decisionsMax = 5;
