/** Maximum number of problems that are listed. */
export const problemsMax = 50;
/** Maximum length of a value from the document in a message. */
export const quotedLengthMax = 60;

/** The ranges of the settings. Sizes are in bytes, times in milliseconds, shares from 0 to 1. */
export const loadLeast = 0.1;
export const diskLeast = 0.1;
export const diskMost = 0.95;
export const sizeLeast = 2 ** 20;
export const instanceBytesLeast = 32 * 2 ** 20;
export const sizeMost = 2 ** 40;
export const copiedMost = 100 * 2 ** 40;
export const commandsLeast = 1;
export const commandsMost = 1_000_000;
export const memberDeadMost = 86_400_000;
export const scriptBudgetLeast = 10;
export const scriptBudgetMost = 10_000;
export const everyLeast = 60_000;
export const everyMost = 365 * 86_400_000;
export const keepMost = 10_000;
export const weeklyMost = 520;
export const monthlyMost = 240;
/** A lock cannot be shortened, so a short one serves to try a bucket out. */
export const protectLeast = 60_000;
export const protectMost = 365 * 86_400_000;
export const pathLengthMax = 1_024;
/** The time between two backups if the document does not say it. */
export const backupEveryMs = 86_400_000;
/** The number of backups in a repository if the document does not say it. */
export const backupsKept = 7;
/** Maximum length of the URL of a webhook. */
export const urlLengthMax = 2_048;
/** It leaves room for the name of a service. */
export const baseDomainLengthMax = 128;
/** The range of `sleep`. */
export const sleepLeast = 5_000;
export const sleepMost = 30 * 86_400_000;
/** The entries of `dns.names` and of `dns.addresses`, and the range of `dns.ttl`. */
export const dnsNamesMax = 250;
export const dnsAddressesMax = 600;
export const dnsTtlLeast = 1_000;
export const dnsTtlMost = 300_000;
/** The time for one step of the maintenance of a machine. */
export const turnTimeoutLeast = 60_000;
export const turnTimeoutMost = 6 * 3_600_000;
/** A shorter window could close during a drain. */
export const windowMinutesLeast = 30;
export const windowLengthMax = 200;
/** The entries of `proxies`. */
export const proxiesMax = 200;

/** The waiting period of updates, and the entries of `updates.except`. */
export const updateWaitMost = 90 * 86_400_000;
export const updateExceptionsMax = 600;
