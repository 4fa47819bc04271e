const mebibyte = 1024 * 1024;

/** The ranges of each ring. It is part of the stored format. */
export const rangeCount = 128;
/** The types that one instance may serve, and the calls of each. */
export const typesMax = 32;
export const callsMax = 256;
/** Characters of a name. A name of more than `nameKeyBytesMax` stands in keys as its hash. */
export const nameLengthMax = 16_384;
export const nameKeyBytesMax = 256;

/** Encoded bytes of a state, of the arguments of a call, of a result, and of an event. */
export const valueBytesMax = 2 * mebibyte;
/** A state with its forms for earlier versions. */
export const formBytesMax = 5 * mebibyte;
/** The writes, messages and events of one handler. */
export const effectsMax = 10_000;
export const effectBytesMax = 4 * mebibyte;
/** The timers of one component, and their ids and data together. */
export const timersMax = 10_000;
export const timerBytesMax = mebibyte;

/** Calls that wait at one component, and how long. A caller waits as long for an owner. */
export const mailboxCallsMax = 10_000;
export const mailboxBytesMax = 64 * mebibyte;
export const waitMsMax = 30_000;
/** Unanswered calls of one instance. */
export const openCallsMax = 100_000;
export const openBytesMax = 256 * mebibyte;
/** The duration of a handler. The maximum stays well below `receiptMs`. */
export const defaultTimeoutMs = 30_000;
export const timeoutMsMax = 300_000;
/** The components in a cycle of calls that is still recognized. */
export const cycleLengthMax = 256;

/** How long the result of a call is kept for its repetitions, and an event for subscribers that fell behind. */
export const receiptMs = 600_000;
export const eventMs = 120_000;
/** Receipts in the record of a component. Results beyond these lengths, of one and of all, get keys of their own. */
export const receiptsMax = 50_000;
export const inlineLengthMax = 512;
export const inlineTotalMax = 128 * 1024;

/** No further handler joins a commit of this size. */
export const batchTasksMax = 1_024;
export const batchBytesMax = mebibyte;
/** A commit waits this long for the handlers of further waiting calls. */
export const batchMsMax = 5;
/** Pause before a command is sent again, and how long a refused commit is. */
export const storeRetryMs = 100;
export const refusedMsMax = 5_000;
export const conflictPauseMsMax = 2_000;

/** Undelivered messages from one component to another, and such pairs in one range. */
export const laneMessagesMax = 100_000;
export const lanesMax = 50_000;
/** Lanes of one range that are delivered at once. */
export const deliveriesMax = 64;
/** One read of messages or timers. */
export const pageLimits = { rowsMax: 128, bytesMax: mebibyte };
/** A timer or message whose handler fails is retried with doubling pauses. It raises an alert after some failures. */
export const failurePauseMs = 1_000;
export const failurePauseMsMax = 30_000;
export const failuresBeforeAlert = 3;
/** The same for a receiver that is unavailable. It takes half a minute, so that a failover raises no alert. */
export const absencesBeforeAlert = 6;
export const problemMs = 45_000;
/** Timers that were due are looked for again after this time, and all others after the second, in case the clock was set. */
export const timerRecheckMs = 2_000;
export const timerWaitMsMax = 60_000;
/** Timers wake no component while this many are busy. */
export const busyComponentsMax = 1_024;

export const defaultSleepAfterMs = 60_000;
/** The memory of an awake component, as an estimate: a base, and bytes for each character of its encoded state. */
export const awakeBaseBytes = 4_096;
export const awakeBytesPerCharacter = 4;

/** The period of checks while there is work. */
export const tickMs = 50;
/** A call without a response is sent again with doubling pauses, and later if many bytes are under way. */
export const resendMs = 1_000;
export const resendMsMax = 4_000;
export const resendBytesPerMs = 8_192;
/** The longest pause after a call was turned away. */
export const redirectMsMax = 400;
export const envelopeBytesMax = 256 * 1024;

/** The lease of an instance, and the period in which it renews it and reads the rings. */
export const leaseMs = 2_500;
export const renewMs = 400;
/** After its thread was blocked, an instance takes leases of twice that time, up to a limit and for a while. */
export const leaseMsMax = 60_000;
export const longLeaseForMs = 60_000;

/** Load counts calls, and one more for each `callMs` in a handler. It decays with this time constant. */
export const callMs = 0.25;
export const loadDecayMs = 15_000;
/** Below this load of a type, its instances get equal numbers of ranges. */
export const measurableLoad = 100;
/** An instance gives ranges away above this multiple of the mean, if that lowers its load by this share. */
export const imbalanceMax = 1.12;
export const reliefMin = 0.04;
export const moveCooldownMs = 5_000;
/** Ranges that are ready to move wait this long for the others, and this long for their own handlers. */
export const gatherMs = 200;
export const optionalMoveMsMax = 1_000;
export const requiredMoveMsMax = 5_000;
/** If each of two releases lacks a call of the other, a range stays this long with one, so that both make progress. */
export const tenureMsMin = 300;
export const leaveMsMax = 7_000;
