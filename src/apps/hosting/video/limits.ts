export const streamsMax = 50;
/** Number of peers that store a file. */
export const fileCopies = 3;

/** The interval at which a peer reconciles the streams, and the interval while there are none. */
export const streamTickMs = 500;
export const idleStreamTickMs = 2_000;
/** All peers read from one leader. So the interval is at least this for each peer, up to the idle one. */
export const streamTickMsPerPeer = 25;
/** How often a peer reports its counters. */
export const streamReportMs = 2_000;
/** How long a peer reads the counters of all peers after an operator has requested them. */
export const countersWantedMs = 60_000;
/** The peers that serve video begin to report within this time after the first stream was published. */
export const videoPeersKnownMs = 8_000;
/** The absence of a peer after which its ingest and its coordinator are replaced, and its copies of files. */
export const roleGraceMs = 2_000;
export const copyGraceMs = 15_000;

/** The loops `seeding` and `admission` wait this long for the effect of a step, and this long before they undo one. */
export const stepMs = 10_000;
export const quietStreamMs = 60_000;
/** The share of pieces that viewers may fetch by HTTP because they are late. */
export const lateShareMax = 0.02;
export const originSlotsMax = 16;
/** Admission tightens above the first share of a peer's egress budget, and relaxes below the second. */
export const egressShareMax = 0.9;
export const egressShareCalm = 0.5;
