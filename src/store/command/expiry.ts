import { f64, type Infer, type Key, keyOfBytes, oneOf, union, variant } from '../../foundation/base/index.ts';

/** When a key expires. Relative times count from the log time at which the command is applied. */
export const expiry = union({
  never: variant(0, {}),
  /** Keeps the previous expiry. */
  keep: variant(1, {}),
  /** Milliseconds since 1970. A time at or before log time expires the key at once. */
  at: variant(2, { atMs: f64 }),
  after: variant(3, { afterMs: f64 }),
});
export type Expiry = Infer<typeof expiry>;

/** The condition on the old expiry for setting a new one. No expiry counts as infinitely late. */
export const expiryCondition = oneOf(['always', 'absent', 'present', 'later', 'earlier', 'earlierIfPresent']);
export type ExpiryCondition = Infer<typeof expiryCondition>;

/** An entry of the expiry index is the time in eight characters, which sort like the time, followed by the key. */
export const timeLength = 8;

const timeBytes = new Uint8Array(timeLength);
const timeView = new DataView(timeBytes.buffer);

export function expiryEntry(timeMs: number, key: Key): Key {
  timeView.setUint32(0, timeMs / 2 ** 32);
  timeView.setUint32(4, timeMs);
  return keyOfBytes(timeBytes) + key;
}

export function timeOf(entry: Key): number {
  let timeMs = 0;
  for (let i = 0; i < timeLength; i++) timeMs = timeMs * 0x100 + entry.charCodeAt(i);
  return timeMs;
}
