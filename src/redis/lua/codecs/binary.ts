/** Numbers as byte strings, the most significant byte first. */
import { toUnsigned } from '../library/format.ts';
import { charge } from '../runtime/run.ts';

const view = new DataView(new ArrayBuffer(8));

function bytesOfView(from: number, to: number): string {
  let bytes = '';
  for (let at = from; at < to; at++) bytes += String.fromCharCode(view.getUint8(at));
  return bytes;
}

/** Encodes an integer in two's complement. Bytes beyond the eighth are zero. */
export function integerBytes(value: number, size: number): string {
  charge(10 + size);
  if (size === 2 && (value | 0) === value) return String.fromCharCode((value >> 8) & 255, value & 255);
  if (size <= 4 && Math.abs(value) < 2 ** 53) view.setInt32(4, value);
  else view.setBigUint64(0, toUnsigned(value));
  return bytesOfView(Math.max(8 - size, 0), 8).padStart(size, '\0');
}

export function floatBytes(value: number, size: number): string {
  charge(20);
  if (size === 4) view.setFloat32(0, value);
  else view.setFloat64(0, value);
  return bytesOfView(0, size);
}

/** Decodes an integer. Bytes beyond the eighth are ignored. */
export function integerOf(bytes: string, isSigned: boolean): number {
  charge(8 + 2 * bytes.length);
  if (bytes.length <= 4 && !isSigned) {
    let value = 0;
    for (let at = 0; at < bytes.length; at++) value = value * 256 + bytes.charCodeAt(at);
    return value;
  }

  const fill = isSigned && bytes.charCodeAt(0) >= 128 ? 255 : 0;
  for (let at = 0, from = bytes.length - 8; at < 8; at++, from++)
    view.setUint8(at, from < 0 ? fill : bytes.charCodeAt(from));
  return (isSigned ? view.getInt32(0) : view.getUint32(0)) * 2 ** 32 + view.getUint32(4);
}

export function floatOf(bytes: string): number {
  charge(20);
  for (let at = 0; at < bytes.length; at++) view.setUint8(at, bytes.charCodeAt(at));
  return bytes.length === 4 ? view.getFloat32(0) : view.getFloat64(0);
}
