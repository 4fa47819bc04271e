/** Maximum number of states that the search remembers for the history of one key before it gives up. */
export const checkedStatesMax = 2_000_000;
/** Interval at which a client asks for the outcome of an operation, and number of attempts before it gives up. */
export const resolveEveryMs = 1_000;
export const resolveAttemptsMax = 100;
/** Lifetime of values that expire. */
export const expiresMsMin = 500;
export const expiresMsMax = 8_000;
/** Maximum error of clocks that drift but never jump. */
export const clockErrorMs = 50;
/** Probability that a run includes a kind of fault that its scenario allows. */
export const faultKeptProbability = 0.75;
/** Duration of a fault. */
export const faultLastsMsMin = 200;
export const faultLastsMsMax = 6_000;
/** Some faults last longer: until the members on one side count as dead on the other. */
export const longFaultProbability = 0.1;
export const longFaultMsMax = 20_000;
/** How long a leader is cut off from the voters: until it considers them dead and would replace them. */
export const outvotedMs = 15_000;
/** Interval at which the peers report their state. */
export const observeEveryMs = 250;
/** Time after which a dead member is replaced. Shorter than in production, so that runs include replacements. */
export const memberDeadMs = 6_000;
/** How long all peers run the program of the first release, in scenarios with an upgrade. */
export const upgradeBeginsMs = 5_000;
/**
 * Machines that found a system together: latest start, how long links may stay cut after that, and interval at which
 * the peers report their system.
 */
export const lateStartMsMax = 10_000;
export const beginCutMsMax = 10_000;
export const beginPollMs = 100;
/**
 * Maximum time for a peer to hand over before it stops, and how long it redirects commands after that. As in
 * production.
 */
export const standDownMsMax = 1_000;
export const redirectMs = 100;
/** Checkpoints are frequent, so that a run includes many of them, and snapshots that contain data. */
export const checkpointBytes = 6 * 1024;
/** Maximum number of peers in one run, including those that left. */
export const peersMost = 9;
/** Maximum number of splits in one run. */
export const splitsMost = 6;
/** Maximum number of splits between keys that transactions use together, in one run, and timeout of every split. */
export const dividingMost = 5;
export const splitPatienceMs = 20_000;
/**
 * Maximum number of other admin requests in one run (to move members, leadership or replication factors), and their
 * timeout.
 */
export const arrangementsMost = 5;
export const arrangePatienceMs = 8_000;
/** Maximum number of merges in one run, and their timeout. */
export const mergesMost = 6;
export const mergePatienceMs = 20_000;
/** Pause after the start of a system and after the last fault, before the next phase begins. */
export const settleMs = 3_000;
/** Duration of the phase with faults. */
export const chaosMs = 60_000;
/** Time limit after the last fault until every command must be answered. */
export const quietMsMax = 60_000;
/**
 * The same for rings. A joiner that can reach few peers tries one position after the other, and each may be reserved
 * for it for 20 s.
 */
export const ringQuietMsMax = 120_000;
/** Maximum number of lines that are shown of an invalid history. */
export const historyLinesMax = 400;
/** Maximum number of trace lines in a diagram: the last ones are shown. Programs cannot open larger pictures. */
export const diagramRowsMax = 3_000;
/**
 * Number of operations after which the clients of an interactive run stop, so that their history can be checked
 * quickly.
 */
export const watchedOperationsMax = 50_000;
/** Number of violations after which an interactive run of rings is not checked any more. */
export const watchedViolationsMax = 100;
/** Maximum number of runs for shrinking. */
export const shrinkRunsMax = 400;
/** Number of seeds to try before a script counts as not failing: for the whole script, and for a smaller one. */
export const triesToReproduce = 10;
export const triesPerCandidate = 2;
/** Shrinking first tries only the last part of a script: these durations in milliseconds, shortest first. */
export const shrinkWindowsMs = [3_000, 8_000, 20_000] as const;
/** Maximum number of peers in a trial, including those that left. */
export const trialPeersMax = 1_000;
/** Maximum duration of a trial whose schedule does not end earlier. */
export const trialMsMax = 3_600_000;
/** Maximum number of peers in a run of rings, including those that left, and number of contacts that a joiner gets. */
export const ringPeersMost = 64;
export const ringContactsMax = 3;
/**
 * Runs of rings: time in which the first peers join, duration of the phase with faults, and interval between lookups.
 */
export const ringJoinMs = 3_000;
export const ringChaosMs = 25_000;
export const ringLookupEveryMs = 1_000;
/** Time limit for lookups while nothing fails. */
export const ringLookupMs = 12_000;
/**
 * How long a peer may have no living successor although it could reach others: until it has given up all peers that it
 * knew.
 */
export const strandedMsMax = 25_000;
/** How long a peer may call itself solid although a neighbour ended or does not know it: the time needed to notice. */
export const solidMsMax = 8_000;
/**
 * Intervals at which ring peers average and exchange samples. Shorter than in production, so that an epoch of averages
 * fits into a run.
 */
export const ringAverageEveryMs = 400;
export const ringShuffleEveryMs = 2_000;
/** Maximum relative error of the estimated number of peers. */
export const estimateErrorMax = 0.02;
/** Interval between messages to all peers of a ring, and time limit for their answers while nothing fails. */
export const ringTalkEveryMs = 2_000;
export const ringTalkMs = 30_000;
/** Maximum number of virtual nodes of a ring peer, and mean interval at which one is added or removed. */
export const ringSeatsMax = 3;
export const ringSeatsEveryMs = 1_500;
/** How long the neighbours of a peer may still count it as a neighbour after its goodbye. */
export const goodbyeHeardMsMax = 1_000;
/** How long a client waits for an answer before it sends the next call. */
export const clientPatienceMs = 2_000;
/** One in this many seeds of an exploration runs twice. */
export const repeatEverySeeds = 50;
/**
 * Shrinking of trials: maximum number of runs, and number of seeds for each candidate. Higher than for the store,
 * because small programs run quickly.
 */
export const trialShrinkRunsMax = 2_000;
export const triesPerTrialCandidate = 8;
/** The cost of a command on a peer's thread, in milliseconds. */
export const usualCosts = { readMs: 0.012, writeMs: 0.03 } as const;
/** How long the call that sets a policy may take. */
export const policyMsMax = 5_000;
