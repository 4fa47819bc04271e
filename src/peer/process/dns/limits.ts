/** The interval of the passes while the policy names a provider, and otherwise. */
export const dnsPassMs = 1_000;
export const idleDnsPassMs = 5_000;
/** The records are compared with the peers this often, even if no peer has changed. */
export const dnsCheckMs = 600_000;
/** The first and the longest pause after a failure. A provider may ask for one up to the third time. */
export const dnsRetryMs = 2_000;
export const dnsRetryMsMax = 120_000;
export const dnsRetryAfterMsMax = 900_000;
/** The time for one request to a provider, and the size of its response. */
export const dnsRequestMsMax = 10_000;
export const dnsResponseBytesMax = 1024 * 1024;
/** The names that are compared at a time. */
export const dnsNamesAtOnce = 8;
/** The difference of clocks that a signed update allows, in seconds. */
export const tsigFudgeSeconds = 300;
/** The time in which the response to a challenge reaches all servers of a zone, unless `dns.ttl` is shorter. */
export const dnsSpreadMsMax = 60_000;
/** Cloudflare refuses a shorter time to live. */
export const cloudflareTtlMsMin = 60_000;
/** The aliases in a row through which a challenge may be delegated. */
export const challengeAliasesMax = 4;
/** The names that the record of the loop lists for one warning. */
export const dnsWarnedNamesMax = 20;
