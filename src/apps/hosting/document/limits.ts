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
/** The values of a release from local files. Each service that gets one counts. */
export const localValuesMax = 4_000;
/** Maximum nesting of groups that merge others. */
export const mergeDepthMax = 20;
/** Keys of a backlog, the length of each, and the largest `per_instance`. */
export const backlogKeysMax = 16;
export const backlogKeyLengthMax = 200;
export const perInstanceMax = 1_000_000_000;
/** Maximum length of a Dockerfile, and of a mounted file whose text is in the plan. */
export const textLengthMax = 128 * 1024;
/** Maximum length of a path in a container or a release, and of the reference of an image. */
export const longPathLengthMax = 1_024;
/** Maximum number of words of a command, of mounts, and of the entries of a container's other lists. */
export const wordsMax = 1_000;
export const mountsMax = 100;
export const entriesMax = 200;
/** The public TCP ports of a service, and as many UDP ports. Its lists may name more, because merged files repeat some. */
export const publicPortsMax = 1_024;
export const listedPortsMax = 8 * publicPortsMax;
/** The entries of each of `dns`, `dns_search` and `dns_opt`. */
export const resolverEntriesMax = 16;
/** The longest time in a health check. */
export const checkMsMax = 86_400_000;
export const cpusMax = 4_096;
export const portMax = 65_535;
/** Maximum number of files of a Compose project, of the values in one after its aliases are replaced, and their nesting. */
export const composeFilesMax = 100;
export const composeValuesMax = 100_000;
export const composeDepthMax = 50;
/** Maximum size of a plan as JSON, together with its values. The record of an application holds several. */
export const planBytesMax = 512 * 1024;
/** The memory that placement assumes for a container without a limit. */
export const unlimitedMemoryBytes = 128 * 1024 * 1024;
/** Maximum length of the name of an application or a service. */
export const nameLengthMax = 41;
/** The folders that one process keeps. */
export const keptPathsMax = 32;
/** The rate limits of a service, the requests of one, and the range of its period. */
export const ratesMax = 32;
export const rateRequestsMax = 1_000_000;
export const ratePeriodMsMin = 1_000;
export const ratePeriodMsMax = 86_400_000;
/** The largest `max_body_size`. */
export const bodyBytesMax = 2 ** 40;

/** The users of `basic_auth` in one service, and the length of a name. */
export const authUsersMax = 100;
export const authNameLengthMax = 128;

/** The range of the size limit of a volume. */
export const keepLimitBytesMin = 16 * 1024 * 1024;
export const keepLimitBytesMax = 8 * 1024 ** 4;
/** The entries of `local_ports` of one service. */
export const localPortsMax = 64;
