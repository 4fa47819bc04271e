const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
const dayMs = 24 * hourMs;

/** How often the registries are asked about one application, and how soon after a failure. */
export const checkEveryMs = 6 * hourMs;
export const checkAgainMs = 30 * minuteMs;
/** Newer images restart the waiting period, until the services have been behind for this many of those. */
export const waitingPeriodsMax = 2;
/** A rehearsal that has passed counts for this long, so that it reaches the next weekly window. */
export const rehearsalValidMs = 8 * dayMs;
/** The pause after a rehearsal that has proved nothing, or an update that could not begin. */
export const retryAfterMs = 20 * hourMs;
/** The rejected and replaced images that an application remembers. */
export const refusedImagesMax = 50;

/** The pages that a rehearsal compares, and those that are read again before clients reach an update. */
export const pagesMax = 100;
export const admissionPagesMax = 20;
