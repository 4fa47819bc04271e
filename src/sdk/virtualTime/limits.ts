/** More events without any time between them are an endless loop. */
export const eventsPerInstantMax = 2_000_000;
/** Skipped heartbeats continue this long before the next event, so that the leases exist again by then. */
export const warmUpMs = 500;
/** Real time after which the event loop gets a turn, so that the test runner can report and time out. */
export const yieldEveryMs = 250;
