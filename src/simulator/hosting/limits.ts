export const systemId = 'simulated';
/** The wall clock at the start of a run. */
export const startMs = Date.UTC(2030, 0, 1);
/** Models look at their surroundings this often. */
export const stepMs = 100;

/** The other peers suspect a silent one within this time, and declare it dead this much later. */
export const detectionMsMax = 3_500;
export const suspicionMs = 5_000;
/** The store has no leader for up to this long after it has lost one. */
export const electionMsMax = 3_000;
/** The usual delay of a message to or from the store, and that of a slow one. */
export const latencyMsMax = 30;
export const slowMsMax = 10_000;
/** While there are faults: the share of slow messages about records and about keys, and of long steps that fail. */
export const slowShare = 0.004;
export const slowKeyShare = 0.02;
export const failureShare = 0.1;
/** The same for the messages to and from the repository. One restore needs about twenty. */
export const repositoryFailureShare = 0.01;

/** The time in which a backup is restored, and for which a restore waits until the backups have its time. */
export const restoreMsMin = 3_000;
export const restoreMsMax = 25_000;
export const archiveWaitMs = 30_000;
/** The time for which a migration works, and for which it waits for a connection or a commit. */
export const migrationMsMin = 2_000;
export const migrationMsMax = 20_000;
export const commitMsMax = 60_000;
/** A job may outlast the minute until its next run. */
export const jobMsMax = 80_000;
export const jobStepMs = 500;

/** The phase with faults and commands. After it, and at the start, the system must settle within `quietMsMax`. */
export const chaosMs = 150_000;
export const quietMsMax = 300_000;
/** On the way back from an upgrade each peer may wait five minutes for its turn. */
export const revertMsMax = 20 * 60_000;
export const faultPauseMsMax = 40_000;
export const faultMsMax = 30_000;

export const commandPauseMsMax = 15_000;
/** An operator reads the progress of a command this often, and presses Ctrl-C within `patienceMsMax`. */
export const followMs = 500;
export const patienceMsMax = 90_000;
/** An operator who wants to cancel an operation waits this long for one. */
export const cancelWaitMsMax = 15_000;
/** A restore goes back by up to this time. */
export const rewindMsMax = 20_000;

/** The pause between the writes of an instance to its store, and the number of writes for each change of the component. */
export const storeWriteMs = 2_000;
export const writesPerComponentChange = 3;
export const storeTimeoutMs = 4_000;
/** The time in which a request reaches the repository, or its response the peer. */
export const resticMsMax = 500;
/** The time after which a request to an absent peer fails. */
export const connectMsMax = 3_000;
/** The time in which a package of Selfman is installed, and in which a peer restarts with it. */
export const installMsMax = 5_000;
export const restartMs = 2_000;
/** The time for the trial of an image, the copy of a conversion, and the files of a restored folder. */
export const trialMsMax = 3_000;
export const copyMsMax = 8_000;
/** A container writes to its folder this often, and the folder gets a backup after the second time. */
export const folderWriteMs = 1_000;
export const folderBackupMs = 10_000;
/** The share of the seeds in which `shop` has a volume is one in this many. Their clocks differ by the second value. */
export const volumeSeedStride = 4;
export const clockSkewMs = 5_000;
/** The mean pause of a program between its turns of a file, a row and a counter, and that of a buyer between orders. */
export const turnPauseMs = 4_000;
export const orderPauseMs = 2_000;
export const volumeBackupMs = 30_000;
/** The longest start of the service `admin`, and the longest session of an operator. */
export const slowStartMs = 6_000;
export const sessionMsMax = 30_000;
/** A preview expires after a time between these. */
export const previewMsMin = 20_000;
export const previewMsMax = 120_000;
/** An application without a ready instance needs a condition after this time. */
export const unexplainedMsMax = 20_000;
/** An application that may sleep does so after the first time without visitors. A visitor stays for the second. */
export const sleepAfterMs = 10_000;
export const visitMs = 10_000;
/** The pause between the requests of a customer, and that of a flooding client after a refusal. */
export const visitPauseMsMax = 400;
export const refusalPauseMs = 1_000;
export const floodConnections = 80;
/** A latecomer waits this long for the application to fall asleep, and its request takes the second time. */
export const closingWaitMsMax = 20_000;
export const longPollMs = 2_000;
/** The processor time of a request, and the interval in which the fair shares decide. */
export const requestWorkMs = 40;
export const shareTickMs = 25;
/** A request waits this long for an instance. */
export const targetWaitMsMax = 3_000;
/** For this long after the return of a machine, decisions that were taken without it may still have effects. */
export const absenceEffectMs = 30_000;
/** The memory of an instance, of a machine, and what a shortage leaves to the instances of that. */
export const instanceBytes = 2 ** 28;
export const machineBytes = 2 ** 32;
export const shortBytes = 2.5 * instanceBytes;
/** A machine that was drained is switched off for up to this long. */
export const rebootMsMax = 20_000;
/** Parts of a peer that this world lacks read the policy this often. */
export const policyMs = 5_000;
/** A peer learns of a change of the members within this time. */
export const viewMs = 250;
/** An operator presses Ctrl-C at the latest this long after the phase with faults. */
export const lastPatienceMs = 15_000;
/** The size of a disk, and what another program leaves of it: little, too little for restore points, and nearly nothing. */
export const diskBytes = 2 ** 40;
export const fullDiskBytes: readonly number[] = [1_200, 700, 300].map((mebibytes) => mebibytes * 2 ** 20);
/** The space that a point of the volume takes for each file that is written after it. */
export const fileBytes = 4 * 2 ** 20;
/** The first backup of a lineage reaches the repository within this time. */
export const baseUploadMsMax = 40_000;
/** One in this many seeds has no backups, if its commands need none. */
export const plainSeedStride = 3;
/** One in this many seeds with a volume ends with more failing deployments than any bound of points allows. */
export const failingSeedStride = 8;
export const failingPushes = 17;
/** The time for a local base backup, as a share of that for an upload. */
export const localBaseShare = 0.25;
/** The share of the commands with `--without-point`. */
export const hastyShare = 0.1;
