/** The default of `sleep` for a preview. */
export const previewSleepAfterMs = 900_000;
/** An application wakes this long before a job or a timer is due, and then stays awake for at least the second time. */
export const wakeLeadMs = 30_000;
export const briefWakeMs = wakeLeadMs + 10_000;
/** How long a client waits for an application that wakes, which is also how long that hides its missing instances. */
export const wakeMsMax = 300_000;
/** It also waits for this many restarts of an instance that exits. */
export const wakeRetriesMax = 2;
/** The sleep of one application is recorded as a decision at most this often, so that it pushes no others out. */
export const sleepRecordMs = 3_600_000;
