/** The deployments that a branch keeps, with their logs. A preview keeps the second number. */
export const branchAttemptsKept = 10;
export const previewAttemptsKept = 3;
/** A deployment fails after this many interruptions. It may be the cause of them. */
export const attemptTriesMax = 8;

/** The previews of one application, and the open pull requests that are read, the newest first. */
export const previewsMaxLimit = 50;
export const pullRequestsMax = 200;
/** A preview expires this long after its last deployment, and leaves its place to another pull request. */
export const previewLifeMs = 14 * 86_400_000;

/** A checkout, with the objects of git and all submodules. */
export const checkoutBytesMax = 2 * 1024 ** 3;
export const checkoutFilesMax = 200_000;
