/** Maximum number of problems that are listed. */
export const problemsMax = 50;
/** The range of an instance's memory limit. */
export const memoryBytesMin = 32 * 1024 * 1024;
export const memoryBytesMax = 2 ** 40;
export const goalMsMin = 1;
export const goalMsMax = 600_000;
/** Maximum length of a command, a path and a value of a variable. */
export const commandLengthMax = 4_096;
export const pathLengthMax = 256;
export const valueLengthMax = 32_768;
/** Maximum number of secrets of a service or a job. */
export const secretsMax = 1_000;
/** Maximum nesting of groups that merge others. */
export const mergeDepthMax = 20;
/** Keys of a backlog, the length of each, and the largest `per_instance`. */
export const backlogKeysMax = 16;
export const backlogKeyLengthMax = 200;
export const perInstanceMax = 1_000_000_000;
