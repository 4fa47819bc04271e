import { type Key, keyOfBytes } from '../base/index.ts';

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
