import type { AddressType } from '../../../apps/hosting/index.ts';

/** The records of one name and type. */
export interface RecordSet {
  readonly name: string;
  readonly type: AddressType | 'TXT';
}

export interface FoundRecords {
  /** Addresses in their canonical form. */
  readonly values: readonly string[];
  /** Visitors reach one of them through the proxies of the provider. */
  readonly isProxied?: boolean;
  /** Resolvers keep one of them for longer than this provider could set. */
  isKeptLongerThan(ttlSeconds: number): boolean;
}

export interface RecordUpdate {
  /** These exist afterwards, with this time to live. */
  readonly kept: readonly string[];
  readonly ttlSeconds: number;
  readonly removed: readonly string[];
}

/** The keeper of a zone. Both methods reject with a sentence. */
export interface DnsProvider {
  read(set: RecordSet): Promise<FoundRecords>;
  /** All of an update takes effect, or nothing. Other values stay. */
  update(set: RecordSet, update: RecordUpdate): Promise<void>;
}

/** A provider has refused a request, and says how long to wait. */
export class RateLimitError extends Error {
  readonly retryAfterMs: number;

  constructor(message: string, retryAfterMs: number) {
    super(message);
    this.retryAfterMs = retryAfterMs;
  }
}

/** A name has a CNAME record, and so can have no other. */
export class AliasError extends Error {
  readonly target: string;

  constructor(name: string, target: string) {
    super(`${name} is an alias (CNAME). Name its target in dns.names instead`);
    this.target = target.toLowerCase();
  }
}
