/** Managed DNS records. */

export { DnsLoop, type DnsRecord, noDnsRecord } from './dnsLoop.ts';
export { ManagedNames } from './managedNames.ts';
