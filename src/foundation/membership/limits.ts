/** Maximum number of peers in a system, while every peer knows every other. */
export const peersMax = 1024;
/** Maximum number of facts spread by gossip. */
export const hintsMax = 4096;
/** Maximum size of a fact. */
export const hintBytesMax = 64 * 1024;

// Observers.
/** Number of observers of each peer, and of subjects. In a smaller system all peers observe each other. */
export const observersMax = 10;
/** With up to this many observers, all must agree that a peer is gone. With more, all but one must. */
export const unanimousMax = 4;
/** If one in this many observers suspects a peer, decisions wait until the suspicion is resolved. */
export const doubtShare = 3;
/** While one in this many peers is reported silent, their observers may be gone too: each peer probes all others. */
export const outageShare = 4;
/** Interval between two probes of a peer, over all its subjects. */
export const probeEveryMs = 140;
/** Minimum interval between probes of one subject. A silent subject is probed at this interval. */
export const edgeEveryMs = 250;
/** Limits of the probe timeout, after which helpers are asked. Before the first measurement it is twice the minimum. */
export const patienceMsMin = 100;
export const patienceMsMax = 1_000;
/** The probe timeout is the mean round trip plus this many deviations (Jacobson). */
export const patienceDeviations = 4;
/** Number of helpers for indirect probes, and the time after which a helper reports that it got no answer. */
export const indirectProbes = 3;
export const nackMs = 80;
/** Additional time that the asker waits for a helper's report: the round trip to the helper. */
export const nackSlackMs = 40;
/**
 * Maximum of the local health multiplier (Lifeguard), and the highest value at which a peer trusts its own loss
 * measurements.
 */
export const healthMax = 8;
export const healthTrusted = 2;
/**
 * Suspicion time of a silent peer: the maximum, and the minimum once `confirmations` observers confirm it (Lifeguard).
 */
export const suspicionMsMax = 6_000;
export const suspicionMsMin = 3_000;
export const confirmations = 3;
/** If a timer is late by more than this many periods, this peer itself was paused. */
export const lateTicks = 4;

/**
 * Minimum interval between two assignments of observers, for each peer of the system: in a large system they take time.
 */
export const rearrangeMsPerPeer = 0.5;

// Subjects that answer only now and then. Number of remembered outcomes, for direct probes and for helpers.
export const outcomesKept = 12;
/**
 * Number of failures among them from which a subject counts as gone, and the number down to which it counts as alive
 * again.
 */
export const failuresDown = 9;
export const failuresUp = 4;
/**
 * Minimum number of helper outcomes, and the minimum share of failures among them. Below these only the link is to
 * blame.
 */
export const helperSamplesMin = 4;
export const helpersFailed = 0.6;

// Agreement on removals.
/** Time that a proposed removal must stay unchanged before this peer votes for it. */
export const cutStableMs = 100;
/**
 * After this time a suspected peer no longer delays decisions about others, and observers that measure losses report it
 * as gone.
 */
export const reinforceMs = 8_000;
/** Interval at which known votes are passed on, and the number of receivers. */
export const voteEveryMs = 100;
export const voteFanOut = 2;
/** Maximum number of different removals in a vote that are remembered. */
export const talliesMax = 32;
/** Up to this system size all peers are informed directly. */
export const tellAllMax = 9;
/** Time to wait for identical votes before a coordinator asks, and the delay between one coordinator and the next. */
export const fastRoundMs = 2_000;
export const coordinatorEveryMs = 400;
/** Time that a lost peer waits for an agreed removal. After it each peer marks the lost one dead locally. */
export const agreementMs = 5_000;
/** The same while peers come and go, because each change restarts the vote. */
export const agreementInChurnMs = 800;
/** Peers that are first suspected within this time count as one failure: gossip takes seconds in a large system. */
export const togetherMs = 3_000;
/** Number of observers that must count a peer as gone before another peer takes their word without an agreement. */
export const witnessesMin = 2;
/** Maximum lifetime of a vote to remove a peer that is back. */
export const voteMsMax = 10_000;
/**
 * If a peer has been marked dead locally for this long while a quorum is present, its removal is proposed to the
 * others.
 */
export const buriedMs = 10_000;

// Dissemination.
/**
 * Interval at which the view is compared with one live peer, and with one dead peer if there is any. This heals
 * partitions.
 */
export const syncEveryMs = 2_000;
/** Number of sections of the view that are compared separately. */
export const sections = 64;
/** Maximum number of differing sections that two peers exchange at a time. */
export const sectionsAtOnce = 16;
/** Interval at which a joining peer asks a contact: the first and the maximum. */
export const joinRetryMs = 200;
export const joinRetryMaxMs = 2_000;
/** Maximum number of possible duplicate identities that are checked at once. */
export const twinsMax = 16;
/** First sequence number of the probes for duplicate identities, above those of all other probes. */
export const twinSequenceFirst = 0x4000;
/** After this many unanswered rounds a joining peer reports the problem. It keeps trying. */
export const joinRoundsUntilTrouble = 8;
/**
 * While peers create a system together: after this many unanswered questions a peer counts as too old to answer them.
 */
export const foundingRoundsUntilJoin = 8;
/** Number of rounds in which a peer tries to join a reported system before it considers the system gone. */
export const foundRoundsMax = 10;
/**
 * How long an empty peer without contacts waits for calls from peers of an existing system before it creates its own.
 */
export const listenFirstMs = 5_000;
/**
 * Minimum interval between warnings about another system at one address, and the number of addresses remembered for
 * that.
 */
export const strangerEveryMs = 60_000;
export const strangersMax = 1_024;
/** Maximum number of consecutive comparisons that are skipped while changes are being passed on. */
export const comparisonsLeftOutMax = 3;
/** Number of past removals that are kept for other peers. */
export const cutsKept = 8;
/** Number of times a change is passed on. One is added for each doubling of the number of peers. */
export const gossipRepeats = 4;
/** Maximum number of changes in one message. */
export const gossipPerMessage = 32;
/** Number of random bytes in a ring position. Neighbours differ in the first bytes, so ranges are even. */
export const seatBytes = 8;
/** Minimum interval between saves of the known peers, which are the contacts for the next start. */
export const savePeersEveryMs = 1_000;
/** Number of peers that are told a new fact at once, and to which a starting peer introduces itself. */
export const announcedTo = 8;
