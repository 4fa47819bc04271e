/* The times of the protection of a repository by S3 Object Lock. Dates are in milliseconds since 1970. */
import { assert } from '../../foundation/base/index.ts';
import { bucketLeadMsMax, lockReserveShare, protectionPauseMsMax, protectionPauseShare } from './limits.ts';

/** The id of a protected state is the start of a hash, in hexadecimal digits. It is too long to be forged. */
export const stateIdLength = 20;
export const stateIdPattern = new RegExp(`^[\\da-f]{${stateIdLength}}$`);

/** Returns the time between two passes that lock the new objects. */
export function protectionPauseMs(protectMs: number): number {
  return Math.min(protectionPauseMsMax, protectMs * protectionPauseShare);
}

/** A lock cannot be shortened, so none is set while the clock of the bucket may be far ahead. */
export function isBucketAhead(bucketMs: number, localMs: number): boolean {
  return bucketMs - localMs > bucketLeadMsMax;
}

/**
 * Returns the date up to which all live objects must be locked. They share one date, so that only its change costs a
 * request for each. `presentMs` stays as long as it covers the protected time of everything up to the next pass.
 */
export function lockEndMs(presentMs: number | undefined, bucketMs: number, protectMs: number): number {
  const earliestMs = bucketMs + protectMs + 2 * protectionPauseMs(protectMs);
  const latestMs = bucketMs + protectMs * (1 + lockReserveShare);
  const isUsable = presentMs !== undefined && presentMs >= earliestMs && presentMs <= latestMs;

  const endMs = isUsable ? presentMs : Math.floor(latestMs / 1_000) * 1_000;
  assert(endMs >= earliestMs && endMs <= latestMs, 'BACKUP-15: a lock ends by the clock of the bucket');
  return endMs;
}
