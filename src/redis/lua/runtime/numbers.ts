import { numeralBytesMax } from '../limits.ts';
import { charge } from './run.ts';

const decimal = /^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?/i;
const hexadecimal = /^[+-]?0x(?=\.?[\da-f])([\da-f]*)(?:\.([\da-f]*))?(?:p([+-]?\d+))?/i;
const special = /^[+-]?(?:inf(?:inity)?|nan)/i;

/** Reads a number from the start of `text` like C's `strtod`. Returns its value and its length. */
export function readNumber(text: string): readonly [value: number, length: number] | undefined {
  const sign = text[0] === '-' ? -1 : 1;
  const hex = hexadecimal.exec(text);
  if (hex !== null) {
    const fraction = hex[2] ?? '';
    const mantissa = Number.parseInt(hex[1] + fraction, 16);
    const scale = mantissa === 0 ? 1 : 2 ** (Number(hex[3] ?? 0) - 4 * fraction.length);
    return [sign * mantissa * scale, hex[0].length];
  }

  const digits = decimal.exec(text)?.[0];
  if (digits !== undefined) return [Number(digits), digits.length];

  const word = special.exec(text)?.[0];
  return word === undefined ? undefined : [/nan/i.test(word) ? Number.NaN : sign * Infinity, word.length];
}

export function isSpace(code: number): boolean {
  return code === 32 || (code >= 9 && code <= 13);
}

/** Converts a string to a number as Lua's arithmetic does. */
export function parseNumber(text: string): number | undefined {
  if (text.length > numeralBytesMax) return undefined;

  charge(4 + text.length);
  let at = 0;
  let whole = 0;
  for (; at < text.length && at < 15; at++) {
    const digit = text.charCodeAt(at) - 48;
    if (digit < 0 || digit > 9) break;
    whole = whole * 10 + digit;
  }

  if (at > 0 && at === text.length) return whole;

  charge(50);
  for (at = 0; isSpace(text.charCodeAt(at));) at++;

  const read = readNumber(text.slice(at));
  if (read === undefined) return undefined;

  for (at += read[1]; isSpace(text.charCodeAt(at));) at++;
  return at === text.length || text[at] === '\0' ? read[0] : undefined;
}

/** Converts like a C cast to a 64-bit integer on x86: a value out of range becomes the lowest. */
export function toLong(value: number): number {
  return Math.abs(value) < 2 ** 63 ? Math.trunc(value) + 0 : -(2 ** 63);
}

export function isNegative(value: number): boolean {
  return value < 0 || Object.is(value, -0);
}

/** Returns `value * 10 ** scale` rounded half to even, as C does. JavaScript rounds halves up. */
function scaledExactly(value: number, scale: number): string {
  let mantissa = value;
  let shift = 0;
  for (; !Number.isInteger(mantissa); shift += 16) mantissa *= 65536;
  charge(400 + 4 * (shift + Math.abs(scale)));

  const numerator = BigInt(mantissa) * 10n ** BigInt(Math.max(scale, 0));
  const denominator = (10n ** BigInt(Math.max(-scale, 0))) << BigInt(shift);
  const quotient = numerator / denominator;
  const excess = 2n * (numerator % denominator) - denominator;
  return String(excess > 0n || (excess === 0n && quotient % 2n === 1n) ? quotient + 1n : quotient);
}

/** Returns the first `count` digits of a finite value that is not negative, and the exponent of the first one. */
function significant(value: number, count: number): readonly [digits: string, exponent: number] {
  charge(150);
  const [longer, power] = value.toExponential(count).split('e') as [string, string];
  if (longer.endsWith('5')) {
    const digits = scaledExactly(value, count - 1 - Number(power));
    return [digits.slice(0, count), Number(power) + digits.length - count];
  }

  const [digits, exponent] = value.toExponential(count - 1).split('e') as [string, string];
  return [digits.replace('.', ''), Number(exponent)];
}

function withPoint(digits: string, decimals: number, keepsPoint: boolean): string {
  if (decimals === 0) return keepsPoint ? `${digits}.` : digits;
  const padded = digits.padStart(decimals + 1, '0');
  return `${padded.slice(0, -decimals)}.${padded.slice(-decimals)}`;
}

/** Formats a finite value that is not negative like C's `%e`, `%f` or `%g`. `keepsPoint` is the flag `#`. */
export function formatFloat(value: number, style: string, precision: number, keepsPoint = false): string {
  if (style === 'f') return withPoint(scaledExactly(value, precision), precision, keepsPoint);

  const count = style === 'e' ? precision + 1 : Math.max(precision, 1);
  const [digits, exponent] = significant(value, count);
  const isPlain = style === 'g' && exponent >= -4 && exponent < count;
  let text = withPoint(digits, count - 1 - (isPlain ? exponent : 0), keepsPoint);
  if (style === 'g' && !keepsPoint && text.includes('.')) text = text.replace(/\.?0*$/, '');
  return isPlain ? text : `${text}e${exponent < 0 ? '-' : '+'}${String(Math.abs(exponent)).padStart(2, '0')}`;
}

/** Formats like `%.14g`, or with another precision. */
export function formatNumber(value: number, precision = 14): string {
  charge(16);
  const size = Math.abs(value);
  if (size >= 1e-4 && size < 1e14) {
    const shortest = String(value);
    if (shortest.length <= precision) return shortest;
  }

  if (Number.isNaN(value)) return 'nan';

  const sign = isNegative(value) ? '-' : '';
  if (size === 0) return `${sign}0`;
  return sign + (size === Infinity ? 'inf' : formatFloat(size, 'g', precision));
}

/** Formats without loss, as Redis 7.2 does for arguments of commands and for replies of type double. */
export function formatLossless(value: number): string {
  charge(16);
  if (Number.isSafeInteger(value)) return String(value);
  if (!Number.isFinite(value)) return formatNumber(value);

  charge(150);
  if (Number.isInteger(value) && Math.abs(value) <= 2 ** 62) return String(BigInt(value));

  const scientific = value.toExponential();
  const [mantissa, power] = scientific.split('e') as [string, string];
  const digits = mantissa.replace(/\D/g, '');
  const exponent = Number(power);
  const zeros = exponent + 1 - digits.length;
  if (zeros >= 0) return zeros < 8 ? mantissa.replace('.', '') + '0'.repeat(zeros) : scientific;
  return zeros > -7 || Math.abs(exponent) < 4 ? String(value) : scientific;
}
