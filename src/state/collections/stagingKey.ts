import type { Key } from '../../base/index.ts';

/** A zero byte, so that hardly any key lies between a key and its staging key, and then bytes too unusual for a user. */
const suffix = '\0\xfe\x8f\xc1staged\xf7\x91';

/** The hidden key that collects the rows for a key. No listing, count, change feed or backup has it (COL-9). */
export function stagingKeyOf(key: Key): Key {
  return key + suffix;
}

export function isStagingKey(key: Key): boolean {
  return key.charCodeAt(key.length - 1) === 0x91 && key.endsWith(suffix);
}
