/** Number of peers in a peer's sample of the system, and of those that it sends in one exchange (Cyclon's c and l). */
export const samplePeersMax = 20;
export const shuffledPeersMax = 8;
/** Time between two exchanges. */
export const shuffleEveryMs = 5_000;

/** Time between two averaging exchanges of a peer. */
export const averageEveryMs = 1_000;
/** Cycles in an epoch. At its end all peers hold the same values, up to irrelevant digits. */
export const epochCycles = 30;
/** How often a question without an answer is sent before the partner counts as gone. */
export const answerTriesMax = 3;
/** Maximum number of silent partners that are remembered, so that they are not asked again soon. */
export const silentMax = 64;
/** Maximum number of partners whose last answer is remembered, so that a repeated question gets the same answer. */
export const rememberedAnswersMax = 64;
/**
 * An estimate is settled after this number of cycles, if this number of consecutive exchanges changed it by less than
 * this fraction. The first condition is needed because early in an epoch peers without information agree too.
 */
export const settlingCycles = 15;
export const settledExchanges = 3;
export const settledChange = 0.005;
/** Number of classes in the histogram. Each is four times as wide as the one before. */
export const histogramClasses = 16;

/** Time between two measurements of the distance to another peer. */
export const measureEveryMs = 1_000;
/** Longer round trips are ignored: they measure a queue rather than the distance. */
export const roundTripMsMax = 3_000;
/** Number of pings per measurement. The fastest counts, because a queue can only add time. */
export const pingsPerMeasure = 3;
/** How fast a coordinate and its error follow the measurements (the constants c of Vivaldi). */
export const coordinateGain = 0.25;
/** Minimum gain, however accurate a coordinate is. */
export const coordinateGainLeast = 0.05;
/** Maximum movement of a coordinate in one step, so that a peer that reports wrong values does not move all others. */
export const pullMsMax = 100;
/** Maximum distance of an initial coordinate from the origin on each axis. */
export const firstMsMax = 50;
/** Minimum height of a coordinate: the time to reach the network at all. */
export const heightMsLeast = 0.01;

/** Time between two exchanges of a peer that still searches for its neighbours. */
export const approachEveryMs = 500;
/** Number of peers on each side that a peer remembers and passes on. */
export const nearestPeersMax = 8;
/**
 * A peer that was not heard of for this number of rounds is dropped. Otherwise dead peers would be passed on forever.
 */
export const nearestAgeMax = 12;
/** Number of rounds without a change after which a peer has found its neighbours. */
export const approachQuietRounds = 5;
