/** The lease of an owner expires after this time. The owner renews it, and gives up a renewal before its end. */
export const leaseMs = 15_000;
export const leaseRenewalMs = 2_500;
/** How often a peer looks for workflows without an owner. */
export const workflowSweepMs = 4_000;
/** The pause before a write of the record is repeated. */
export const writeRetryMs = 500;
/** A step that has failed past the point of no return is repeated after the first time, which doubles up to the second. */
export const stepRetryMs = 2_000;
export const stepRetryMsMax = 60_000;
/** Before its point of no return, a workflow fails when it has lost this many owners. It may be the cause. */
export const ownersMax = 8;

/** The workflows in progress. */
export const workflowsMax = 64;
/** The last workflows that have ended are kept, for this long. */
export const endedWorkflowsMax = 50;
export const endedKeptMs = 7 * 86_400_000;
/** The lines that a workflow prints, and the characters of a line or a problem. */
export const messagesMax = 1_000;
export const messageLengthMax = 1_000;

/** How often a change that waits, or a request that follows a workflow, reads the records. */
export const waitPollMs = 500;

/** The changes of one application that build or wait. */
export const pendingChangesMax = 64;
/** The peer of such a change renews its entry this often. After the second time without that, others go first. */
export const pendingRenewalMs = 2_500;
export const pendingSilentMsMax = 10_000;
/** Its end is shown for the first time. The list expires after the second. */
export const pendingKeptMs = 60_000;
export const pendingListKeptMs = 86_400_000;
