import type { Bytes } from '../../../../foundation/base/index.ts';
import { geometry } from '../limits.ts';

const zeros = Buffer.alloc(geometry.extentBytes);

/** For at most one extent. */
export function isZero(bytes: Bytes): boolean {
  return zeros.compare(bytes, 0, bytes.length, 0, bytes.length) === 0;
}
