/** Number of successors that a peer knows. If all of them crash at once, it must be found again. */
export const successorsMax = 8;
/**
 * Maximum number of peers that are remembered on one branch. The farthest are dropped, and find their position by
 * asking.
 */
export const branchMax = 64;
/** A peer on a branch is removed after this many times the silence after which a predecessor loses its place. */
export const branchStaleSilences = 3;
/** Time between two questions of a peer to its successor about the successor's neighbours. */
export const stabiliseEveryMs = 1_000;
/** Number of unanswered questions after which the successor counts as gone. */
export const answerMissesMax = 2;
/** Number of these periods without a sign of the predecessor after which another peer can replace it. */
export const silentPeriods = 3.5;
/** The same for a predecessor that was never heard directly, counted from the last confirmation by other peers. */
export const unheardPeriods = 20;
/** Number of peers that are asked in each round whether they hear a silent predecessor. */
export const vouchersMax = 3;
/**
 * Maximum number of peers on a branch that pass on a confirmation: two of them may each take the other for the next
 * one.
 */
export const vouchedHopsMax = 32;
/** Number of successors that a peer names when it answers a ping. */
export const besideMax = 3;
/** Maximum number of peers that one peer pings for others at the same time. */
export const vouchesMax = 64;
/** Maximum age of the answer to such a ping. */
export const vouchMs = 4_000;
/**
 * A peer that is not heard by both neighbours searches for its own position in one of this number of rounds, on
 * average.
 */
export const adriftCheckRounds = 4;
/** Timeout for the answer of a pointer. Afterwards it is skipped. */
export const answerMs = 750;
/** Time between two refreshes of all pointers. */
export const pointersEveryMs = 5_000;
/** Default arity: the distances of pointers grow by factors of four, as in DKS. */
export const arityAtFirst = 4;
/** Maximum number of pointers of a peer: enough for 2^24 peers at the highest arity. */
export const pointersMax = 96;
/** Maximum number of hops of a lookup: far more than a complete ring needs. */
export const hopsMax = 128;
/** Maximum number of hops along branches, counted from the first peer that took the next one for the holder. */
export const lastHopsMax = 32;
/** Timeout of a lookup before it is tried again, and the maximum number of tries. */
export const lookupMs = 1_500;
export const lookupTriesMax = 8;
/** Maximum number of pending lookups of a peer. */
export const lookupsMax = 1_024;
/** Pause before a joining peer tries again. */
export const joinRetryMs = 1_000;
/**
 * Number of tries after which a joining peer should look for another position, because the holder of this one cannot be
 * reached.
 */
export const joinTriesMax = 3;
/**
 * Maximum number of peers remembered because they did not answer, and for how long, unless they are heard again.
 * Lookups avoid them.
 */
export const suspectsMax = 256;
export const suspectMs = 120_000;
/** Number of peers that a peer names on the way to a key, in addition to the holder. */
export const namedMax = 4;
/** Maximum number of peers asked on one path of a lookup, and of open paths of one peer. */
export const walkAsksMax = 32;
export const walksMax = 1_024;
/**
 * Up to this estimated number of peers, every peer knows all others. A peer gives up its full view when there are
 * `fullViewPeersSlack` more.
 */
export const fullViewPeersMax = 10_000;
export const fullViewPeersSlack = 2_500;
/** How long a peer that gives up its full view collects pointers first. */
export const pointersFirstMs = 30_000;
/**
 * Time between two messages about peers that joined or left: 4 f S / (16 + 3 log2 n) of D1HT. This is 2.5 s for
 * sessions S of an hour, 10,000 peers (n), and one lookup in a hundred (f) with an outdated view. A message is sent
 * earlier if `newsMax` events wait.
 */
export const newsEveryMs = 2_500;
export const newsMax = 64;
/**
 * Time between two comparisons of a peer's view with that of another one; number of parts that are compared by digests;
 * and how long a part must be unchanged to be compared. Parts are small, so that most are unchanged even if peers join
 * and leave all the time.
 */
export const compareEveryMs = 300_000;
export const digestBuckets = 1_024;
export const quietMs = 30_000;
/** Maximum number of left peers that are remembered, so that other peers do not bring them back. */
export const leftMax = 1_024;
/** Number of peers in one message when a view is fetched, and the timeout for an answer. */
export const pageMax = 500;
export const viewRetryMs = 1_000;
/** Maximum number of known peers that are remembered, and of lost ones. */
export const knownMax = 64;
/**
 * Number of lookups that each peer of another ring starts in either ring. More of them merge rings faster, but with
 * more messages (Shafaat 2009).
 */
export const mergeFanOut = 2;
/** Time between two searches for waiting peers of other rings. */
export const mergeEveryMs = 100;
export const strangersMax = 64;
/** How long a message to the same peer is not repeated while rings merge. */
export const toldMs = 2_000;
export const toldMax = 1_024;
/**
 * Time until a returned peer is first checked to be in the same ring. It doubles each time, up to about the second
 * value.
 */
export const returnedFirstMs = 1_500;
export const returnedLastMs = 30_000;
/** In one of this number of rounds, on average, a known peer is checked to be in the same ring. */
export const checkEveryRounds = 20;
/**
 * Number of rounds without a successor after which a peer becomes a ring by itself: if no peer answers, and if there is
 * none left to ask.
 */
export const recoveryRoundsMax = 12;
export const lonelyRoundsMax = 3;
/** Number of rounds in which a phase must be better before it is reported. */
export const phaseRounds = 2;
/** Time between two checks that two virtual nodes of a peer are in the same ring. */
export const seatsMeetEveryMs = 5_000;
/**
 * Maximum number of virtual nodes of a peer, the number of digits in their names, and how long a removed one has to say
 * goodbye.
 */
export const seatsMax = 64;
export const seatNameDigits = 8;
export const goodbyeMs = 50;
/**
 * Maximum number of peers whose virtual nodes are remembered, so that a broken connection can be reported for each of
 * them.
 */
export const seatHostsMax = 1_024;
