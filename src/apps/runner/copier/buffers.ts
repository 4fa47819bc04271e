import { garbageBytesMax } from './limits.ts';

let allocatedBytes = 0;

/** Returns an uninitialised buffer. Copying allocates little else, so V8 alone would let used ones pile up. */
export function newBuffer(length: number): Buffer {
  allocatedBytes += length;
  if (allocatedBytes > garbageBytesMax) {
    allocatedBytes = 0;
    // This collects only the young generation.
    (globalThis.gc as ((isMinor: true) => void) | undefined)?.(true);
  }

  return Buffer.allocUnsafe(length);
}
