/** The first pause after a failure. It doubles with each further one. */
export const retryMs = 15_000;
/** BACKUP-12: the longest pause. Of the promised 15 minutes it leaves one to the loop that starts the attempt. */
export const retryMsMax = 14 * 60_000;
