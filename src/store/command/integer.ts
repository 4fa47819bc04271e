import { MalformedError, type Reader, type Schema, type Writer } from '../../foundation/base/index.ts';

/**
 * A 64-bit integer: a number where numbers are exact (up to 2^53 - 1 in both directions), otherwise a bigint. Each
 * value has exactly one representation, so results compare and encode the same on every replica.
 */
export type Integer = number | bigint;

const highest = 2n ** 63n - 1n;
const lowest = -(2n ** 63n);
const safeHighest = BigInt(Number.MAX_SAFE_INTEGER);

/** Whether the value is a 64-bit integer. A number that is not exact does not count. */
export function isInteger(value: unknown): value is Integer {
  return typeof value === 'bigint' ? value >= lowest && value <= highest : Number.isSafeInteger(value);
}

/** The only valid representation of an integer. */
export function integerOf(value: bigint): Integer {
  return value <= safeHighest && value >= -safeHighest ? Number(value) : value;
}

/** The exact sum, or undefined if it does not fit in 64 bits. */
export function addIntegers(a: Integer, b: Integer): Integer | undefined {
  if (typeof a === 'number' && typeof b === 'number') {
    const sum = a + b;
    if (Number.isSafeInteger(sum)) return sum;
  }
  const exact = BigInt(a) + BigInt(b);
  return exact > highest || exact < lowest ? undefined : integerOf(exact);
}

/**
 * Parses a decimal integer as strictly as Redis: digits with an optional minus sign, no other characters, no leading
 * zero, within 64 bits. Returns undefined for everything else.
 */
export function parseInteger(bytes: Uint8Array): Integer | undefined {
  const isNegative = bytes[0] === 0x2d;
  const start = isNegative ? 1 : 0;
  const digits = bytes.length - start;
  if (digits < 1 || digits > 19) return undefined;
  if (bytes[start] === 0x30 && (digits > 1 || isNegative)) return undefined;

  let value = 0;
  for (let i = start; i < bytes.length; i++) {
    const digit = bytes[i]! - 0x30;
    if (digit < 0 || digit > 9) return undefined;
    value = value * 10 + digit;
  }

  if (digits <= 15) return isNegative ? -value : value;
  return parseLarge(bytes);
}

function parseLarge(bytes: Uint8Array): Integer | undefined {
  const value = BigInt(String.fromCharCode(...bytes));
  return value > highest || value < lowest ? undefined : integerOf(value);
}

/**
 * Encoding: the kind (0 positive, 1 negative, 2 bigint), then the absolute value, or for a bigint the value in eight
 * bytes.
 */
export const integer: Schema<Integer> = {
  write: (w: Writer, value: Integer): void => {
    if (typeof value === 'bigint') {
      w.u8(2);
      w.i64(value);
    } else if (value < 0) {
      w.u8(1);
      w.varint(-value);
    } else {
      w.u8(0);
      w.varint(value);
    }
  },
  read: (r: Reader): Integer => {
    const sign = r.u8();
    if (sign === 0) return r.varint();
    if (sign === 1) return -r.varint();
    if (sign === 2) return integerOf(r.i64());
    throw new MalformedError(`an integer has the sign ${sign}`);
  },
};
