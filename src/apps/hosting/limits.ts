/** A removed application without data can be brought back for this many hourly sweeps. */
export const removalSweeps: number = 7 * 24;

/** Applications, removed ones included, and services and jobs of one. */
export const appsMax = 200;
export const partsMax = 100;
/** Maximum number of domains of a service. */
export const domainsMax = 250;
/** The addresses that were transferred to an application, and that it does not serve yet. */
export const claimsPendingMax = 100;
/** Instances of one service. */
export const instancesMax = 100;
/** The packed files of a release, and the parts in which they are stored. */
export const releaseBytesMax = 64 * 1024 * 1024;
export const partBytes = 256 * 1024;
/** How many of the last releases of an application are kept, and how many of the last ones that served. */
export const releasesKept = 5;
export const rollbacksKept = 20;
/** Runs of an application that are remembered after their end. */
export const runsKept = 20;
/** Memory of an instance without a limit of its own. */
export const memoryBytesDefault = 512 * 1024 * 1024;
/** How long an instance may take to end, by default and at most. */
export const stopMsDefault = 10_000;
export const stopMsMost = 600_000;
/** The default for a new release that has stopped a serving one to get its kept folder. */
export const keeperStartMsDefault = 30_000;
/** How long an instance may take to become ready, by default and at most. */
export const startMsDefault = 300_000;
export const startMsMost = 3_600_000;
/** Peers without an instance of an application that install its release in advance. */
export const standbyPeersMax = 2;

/** The interval at which a peer reconciles the applications, and the interval while there are none. */
export const reconcileMs = 1_000;
export const idleReconcileMs = 3_000;
/** After the first time without news, the loops of applications and of their data make a pass only at the second interval. */
export const calmAfterMs = 10_000;
export const calmPassMs = 2_000;
/** With more peers the loops watch no records, and keep their usual intervals. */
export const watchingPeersMax = 12;
/** How often a peer reports changed figures, and how often it reconciles and reports during a canary phase. */
export const reportMs = 5_000;
export const busyReportMs = 500;
/** The report of a peer that is gone is removed after this time. */
export const reportKeptMs = 30_000;
/** The instances of a peer that is alive but has not reported count as running for this long. */
export const silentMsMax = 15_000;
/**
 * After the first time without the store a peer stops instances that must run only once. Others start them after the
 * second time plus the grace period.
 */
export const onceStopMs = 10_000;
export const onceStartMs = 15_000;
/** The same limit behind a slow command, from `levelFor.busyPeers` on. */
export const busyStopMs = 300_000;
/**
 * When most peers are silent at once, nothing is replaced until they have been gone for the first time, or back for the
 * second one.
 */
export const massSilenceMsMax = 60_000;
export const massSilenceCalmMs = 15_000;
/** After the first deployment all peers begin to report within this time. */
export const peersKnownMs = 5_000;

/** An instance that ends so often is started on another peer, which is preferred for some time. */
export const restartsMax = 5;
export const avoidedMs = 600_000;
/** How often an instance may move because its peer runs more than others. */
export const balanceMs = 60_000;
/** A service moves an instance to the primary data of its application after it has had none there for this long. */
export const homeSettledMs = 30_000;

/** A release is rolled back if no peer has capacity for it for this long. */
export const capacityWaitMs = 8_000;
/** The length of a canary phase: without requests, and otherwise at most. */
export const quietMs = 5_000;
export const canaryMsMax = 20_000;
/** If a canary will get fewer requests than the first number, the second number of requests decides. */
export const requestsFew = 20;
export const requestsLeast = 5;
/** The share of new clients that a canary gets. */
export const canaryShare = 0.1;
/**
 * Failures of a canary end its rollout from this number on, above this share, and above this multiple of the old share.
 */
export const failuresMin = 5;
/** With few requests this number of failures is enough, if half of them fail. */
export const failuresFew = 2;
export const failureShareMin = 0.02;
export const failureFactor = 3;
/**
 * A canary is too slow if its 90th percentile is higher by this factor in several consecutive passes, with enough
 * requests.
 */
export const slowerFactor = 1.5;
export const slowerMsMin = 10;
export const slowPasses = 6;
export const slowRequestsMin = 50;

/** Cores that the instances of a service use on average: at first, and the range in which that is learned. */
export const usageFirst = 0.6;
export const usageMin = 0.3;
export const usageMax = 0.7;
/** The interval of autoscaling. */
export const scaleMs = 5_000;
/**
 * How often the target usage is lowered while responses are too slow, and by how much; by how much it grows otherwise.
 */
export const learnMs = 15_000;
export const usageCut = 0.95;
export const usageGrowth = 1.01;
/** A goal that is kept by this share lets the usage grow. */
export const easyShare = 0.7;
/** Demand is the average over this time, unless the last interval needs this multiple of it. */
export const demandMs = 30_000;
export const jumpFactor = 1.3;
/** Smaller changes are left out. */
export const changeShareMin = 0.1;
/** At most this many instances are added at once, or their number is doubled. */
export const addedMax = 4;
/** Scaling in starts only after this time, keeps this reserve, and removes this share each minute. */
export const calmMs = 300_000;
export const reserveShare = 1 / 3;
export const removedShareMax = 0.25;
/** A backlog must be low for this long before instances are removed. A measurement counts for `backlogValidMs`. */
export const backlogCalmMs = 60_000;
export const backlogEveryMs = 2_000;
export const backlogValidMs = 5_000;
/** Below this share of a core, slow responses have another cause than too few instances. */
export const busyShareMin = 0.5;

/** A run that should have begun earlier is left out. */
export const runLateMsMax = 3_600_000;
/** A younger run began late, so it stands for the next one too and is not stuck. Just below the shortest schedule. */
export const runStuckMsMin = 55_000;

/** How long a service waits for a peer that has stopped while its written layer was being copied: a reboot. */
export const layerReturnMsMax = 600_000;
/** How long a peer that stops waits until its instances run elsewhere. */
export const leaveMsMax = 60_000;
/** The same without the store: the other peers may have stopped before. */
export const leaveAloneMs = 5_000;
/** The window of the rates that operators see. */
export const figuresMs = 10_000;
/** Round trips that differ by no more than this count as the same distance. */
export const sameDistanceMs = 5;
/** The first and the longest pause between two records of the crashes of a service. */
export const crashRecordMs = 15_000;
export const crashRecordMsMax = 3_600_000;
/** A container of a new release may be restarted this often, unless an attempt takes longer than that time. */
export const containerRetriesMax = 2;
export const containerRetryMsMax = 20_000;
/** The parts in which the archive of an image is uploaded. */
export const archivePartBytes = 4 * 1024 * 1024;

/** With fewer peers none is quarantined, so no failure is investigated. */
export const diagnosisPeersMin = 3;
/** An instance fails after it was not ready, or answered with errors, for this long. */
export const failingMs = 60_000;
/** A start may also take this many times as long as the slowest one of its release. */
export const slowStartTimes = 3;
/** The share of errors is measured over at least this many requests, and is a failure from `errorShareMin` on. */
export const sampleRequestsMin = 5;
export const errorShareMin = 0.5;
/** Errors have followed a moved instance if the other peers get this share of their former rate. */
export const followingErrorsShare = 0.25;
/** Failures elsewhere clear a peer, unless the release works on over this many times as many peers as it fails on. */
export const witnessesPerFailure = 3;
/** The time for the instances to leave a suspected peer, and for which they must then work elsewhere. */
export const evacuationMsMax = 600_000;
export const controlMs = 30_000;
/** A probe fails with this many restarts, and passes after it has worked for `probePassMs`. */
export const probeRestartsMin = 2;
export const probePassMs = 90_000;
export const probeMsMax = 600_000;
/** The pause after a diagnosis that has found no harmful peer. It doubles with each one. */
export const diagnosisRestMs = 60_000;
export const diagnosisRestMsMax = 86_400_000;

/** For this long after a release has become live, its paths are compared with those of the release before. */
export const releaseWatchMs = 300_000;
/** How long the instances of a new release must run without a restart until its deployment succeeds, by default. */
export const healthyMsDefault = 10_000;
/** An instance that ends this often during `releaseWatchMs` is in a crash loop. */
export const loopCrashesMin = 3;
/** The paths of one service that an ingress remembers, and the length of each. */
export const watchedPathsMax = 1_000;
export const watchedPathLengthMax = 200;
/** A release has served a path if at most this share of its requests have failed. */
export const servedFailureShareMax = 0.1;
/** A path is broken after this many failures over this time, and whole again after this many successes in a row. */
export const brokenFailuresMin = 3;
export const brokenMsMin = 10_000;
export const recoverySuccesses = 3;
/** With 502 a proxy may only be waiting for the start of its backend. */
export const badGatewayMsMin = 120_000;
/** The manager waits for such successes, as after the failover of a database. */
export const regressionConfirmMs = 15_000;
/** A broken path is forgotten after this time without a failure. */
export const brokenKeptMs = 86_400_000;
/** How long a rollback leaves single instances running while their peers unpack or install its target. */
export const rollbackFilesMsMax = 300_000;

/** An application keeps this many of the names that it has served by their first label. */
export const inheritedNamesMax = 50;
