/** The length of the password of a repository. */
export const passwordBytes = 32;
/** How often a peer reads the record of the repository, and the manager looks for work. */
export const repositoryTickMs = 3_000;
/** The first and the longest pause after a failed attempt. */
export const retryMs = 15_000;
export const retryMsMax = 15 * 60_000;
