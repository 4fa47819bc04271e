/** Time between two rounds of housekeeping, and between two checks of incomplete segments. */
export const tickMs = 1_000;
export const downloadTickMs = 100;

/** Number of live segments that a viewer keeps, and the bytes that it keeps of a file. */
export const liveSegments = 12;
export const cacheBytesMax = 96 * 1024 * 1024;
/** A stripe without a new piece for this time may have stopped. */
export const pieceGapMsMax = 600;
/** A line is full if pieces arrive for this time without a gap of this multiple of the mean, at less than this share of the stream's rate. */
export const trickleMs = 3_000;
export const trickleGapFactor = 6;
export const trickleShare = 0.75;
/** A player chooses a rendition if its line carries this multiple of the rate. */
export const renditionHeadroom = 1.5;
/** The half-life of the measured rate of HTTP, and the shortest time that a measurement counts for. */
export const httpRateHalfLifeMs = 2_000;
export const httpRateSampleMsMin = 10;
/** A fallback allows for this multiple of the time that its pieces should take. */
export const httpTimeMargin = 1.5;
/** A viewer below the top rendition measures its line again after this time. It doubles up to the second value. */
export const lineProbeMs = 30_000;
export const lineProbeMsMax = 240_000;
/** Maximum number of runs in a message. */
export const runsMax = 16;
/** How often the same message passes a viewer on the ring. It may be on two branches while the ring changes. */
export const relaysMax = 2;

/** A piece that is still missing this long before its segment plays is fetched by HTTP. */
export const fallbackMs = 1_000;
/** This share of the longer latency of a large audience is added to that time. */
export const reserveShare = 0.3;
/** Viewers that feed others fetch earlier by this time. The others fetch later by a random part of it. */
export const fallbackSpreadMs = 400;
/** Time without a new piece after which a viewer asks a neighbour; the second value if its ring is not solid. */
export const pullAfterMs = 600;
export const unstablePullAfterMs = 100;
/** A viewer of another site is asked only in this time before the fallback: pieces of a deep tree take seconds. */
export const remotePullMs = 1_200;
/** Time until a request to a neighbour is repeated. */
export const pullRetryMs = 600;
/** How long a segment of a file that is due at once may wait for other viewers. */
export const sourceWaitMs = 2_500;
/** How long segments of a file that are not due yet wait for the first answer of the coordinator. */
export const firstSourcesMsMax = 5_000;
/** A viewer that was too slow for a segment is not asked for this time. */
export const slowSourceMs = 20_000;
/** Time after which a missing announcement is fetched by HTTP, counted from when it was expected. */
export const announcementLateMs = 1_000;
/** Pause after a failed HTTP request, and the number of failures in a row after which the player gets an error. */
export const httpRetryMs = 300;
export const httpFailuresMax = 6;

/** Chromium allows 500 connection objects, including closed ones that are not collected yet. */
export const linksMax = 64;
export const connectionsBurst = 96;
export const connectionsPerSecond = 2;
/** Timeout for opening a link. A page that is still loading needs seconds for it. */
export const connectMs = 5_000;
/** Pause before a viewer that could not be reached is called again. It doubles up to the second value. */
export const redialMs = 2_000;
export const redialMsMax = 16_000;
/** Maximum number of viewers that are remembered as unreachable, and as banned. */
export const rememberedMax = 1_024;
export const keepAliveMs = 1_500;
/** A link is closed after this time without any message, and after the second value without a use. */
export const silentMs = 3_500;
export const idleMs = 20_000;
/** If all links are taken, one that was not used for this time makes room. */
export const evictableMs = 1_000;
/** Maximum number of messages that wait for a link to open. */
export const pendingMessagesMax = 64;
/** No pieces are sent on a channel that has this many bytes waiting. */
export const queuedBytesMax = 4 * 1024 * 1024;
/** The rate of messages other than pieces on a link. Further ones are dropped. */
export const linkMessagesPerSecond = 200;
/** The rate at which signatures of offers and answers are checked. */
export const signalsPerSecond = 32;
/** Maximum number of viewers that pass on an offer or answer, on each leg of its way. */
export const signalHopsMax = 24;

/** A viewer sends at most this many copies of the stream to other sites, and to one viewer of its own site. */
export const copiesMax = 13;
export const localCopiesMax = 32;
/** The burst of both limits, in seconds at that rate. */
export const uploadBurstSeconds = 6;
/** Maximum number of slots. The rest of the upload limit is for new children that catch up. */
export const slotsMax = 48;
/** The part of the burst that requests of neighbours may use, so that they never cost the children a piece. */
export const pullBurstShare = 0.25;
/** The slots and the time for one hop that are assumed until they are measured. */
export const slotsAtFirst = 2;
export const hopMsAtFirst = 500;
/** A small burst says little about a fast line, so a viewer offers at most this multiple of the children it has had. */
export const slotGrowth = 4;
/** The part of the measured uplink that a viewer offers. */
export const uplinkShare = 0.85;
/** The measurements of the uplink that are kept, those of one burst, and the share of the fastest that is ignored. */
export const rateSamples = 24;
export const probedMax = 8;
export const fastSamplesShare = 0.25;
/** Maximum number of pieces that wait for the uplink, and how long each waits. */
export const uploadsWaitingMax = 512;
export const uploadWaitMsMax = 6_000;
/** No further piece is sent while the uplink is estimated to be busy for this time. */
export const uplinkQueueMs = 100;
/** Nor while an earlier one is unconfirmed for this time. A confirmation that is later by the second value lowers the rate. */
export const unconfirmedUploadMsMax = 500;
export const congestedMs = 800;
/** Maximum number of pings that wait for their pong. */
export const probesMax = 256;
/** Time until a viewer without slots tries one again. */
export const slotRetryMs = 120_000;
/** Number of late segments in a row after which a viewer asks for another parent. */
export const lateSegmentsMax = 3;

/** Time that a viewer waits for the coordinator. Then it assumes that it is alone, or subscribes at its peer. */
export const coordinatorWaitMs = 2_000;
export const reportEveryMs = 10_000;
/** Pause before a WebSocket is opened again. It doubles up to the second value. */
export const reconnectMs = 250;
export const reconnectMsMax = 15_000;
/** A viewer closes its WebSocket after it has not needed it for this time. */
export const socketLingerMs = 5_000;
/** A viewer that has no place on the ring after this time starts its own ring. */
export const joinMsMax = 10_000;
/** Time that a newcomer waits for contacts if the coordinator has queued it. */
export const queuedMsMax = 30_000;
/** The periods of the ring. Pointers are refreshed before their links are idle. */
export const ringPeriods = { stabiliseMs: 1_000, pointersMs: 10_000 };
/** The rate at which a viewer replaces pointers that still work. */
export const pointerChangesBurst = 4;
export const pointerChangesPerSecond = 1 / 30;
/** Time between two counts of a ring's viewers. */
export const countMs = 5_000;
/** Minimum time between two requests for the sources of a file, unless the viewer seeks. */
export const sourceQueryMs = 2_000;
/** Changes within this time share one report. */
export const reportDelayMs = 50;
/** A viewer of a private stream ends its links after this time without a WebSocket. */
export const unconfirmedMsMax = 2_000;
/** A newcomer whose first contact is silent for this time calls all the others. */
export const firstContactMs = 1_000;
