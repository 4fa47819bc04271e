/** How often the manager reads the followed branches: while there are any, and otherwise. */
export const sourceTickMs = 500;
export const idleTickMs = 2_000;
/** A repository is checked this often without a webhook. */
export const sourcePollMs = 60_000;
/** The least time between two checks of one repository. It doubles with each failure, up to `sourcePollMs`. */
export const checkPauseMs = 1_000;
/** An interrupted deployment waits this long for each try that it has had after its first one. */
export const retryPauseMs = 15_000;
/** A peer stores the webhooks of one application at most this often. */
export const wakePauseMs = 500;

/** The repositories that are checked at once. */
export const checksMax = 4;
/** The commits that build at once on one peer, and the previews among them. */
export const buildsMax = 3;
export const previewBuildsMax = 1;
/** The plans that a peer makes at once for its clients. */
export const clientPlansMax = 4;

/** The time for the list of heads, for a checkout with its plan, and for everything before a release. */
export const headsMsMax = 45_000;
export const planMsMax = 10 * 60_000;
export const buildMsMax = 60 * 60_000;
/** The result of the planner without the packed files, and its error output. */
export const plannerResultBytesMax = 8 * 1024 * 1024;
export const plannerErrorLengthMax = 2_000;

/** A request to the API of a repository's host, its response, and its redirects. */
export const forgeMsMax = 15_000;
export const forgeBytesMax = 16 * 1024 * 1024;
export const forgeRedirectsMax = 3;
/** The size of a page, which Gitea lowers to its own limit, and the pages of one list. */
export const forgePageSize = 100;
export const forgePagesMax = 20;
/** The responses that are kept for one token, so that GitHub can answer "not modified", and the tokens. */
export const cachedResponsesMax = 400;
export const forgeClientsMax = 400;
/** GitHub asks for this pause between writes, and for at least the second one after a rate limit. */
export const writePauseMs = 1_000;
export const rateLimitMsMin = 60_000;
export const rateLimitMsMax = 3_600_000;
/** GitHub refuses a longer description of a status. */
export const statusLengthMax = 140;
/** The characters of the problem of a deployment or a check. */
export const problemLengthMax = 500;

/** The last characters of a deployment's output that are kept, how often they are stored, and for how long. */
export const logLengthMax = 64 * 1024;
export const logFlushMs = 1_000;
export const logKeptMs = 30 * 86_400_000;

/** A deploy key that no followed branch uses yet. */
export const draftKeyKeptMs = 86_400_000;
export const webhookSecretBytes = 24;
export const revisionBytes = 4;

/** The body of a request with settings or pasted files, and its parts. */
export const sourceRequestBytesMax = 2 * 1024 * 1024;
export const pastedFilesMax = 100;
export const previewValuesLengthMax = 64 * 1024;
export const valueNamesMax = 1_000;
export const settingLengthMax = 1_000;
export const settingListMax = 100;
/** A preview's name has the application's, `-pr-` and up to six digits. */
export const previewedNameLengthMax = 31;
