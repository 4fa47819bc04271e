import { type Bytes, bytesOfKey } from '../../../../foundation/base/index.ts';
import { restoredBytesMax, restoredItemsMax } from '../../limits.ts';

/** A payload that RESTORE refuses. `reply` is the error for the client. */
export class Refusal {
  readonly reply: string;

  constructor(reply = 'ERR Bad data format') {
    this.reply = reply;
  }
}

export function check(isValid: boolean): asserts isValid {
  if (!isValid) throw new Refusal();
}

/** Bounds the work for one payload, which may be far larger when it is decoded. */
export class Budget {
  #bytes = restoredBytesMax;
  #items = restoredItemsMax;

  spend(items: number, bytes: number): void {
    this.#items -= items;
    this.#bytes -= bytes;
    if (this.#items < 0) throw new Refusal(`ERR the payload has more than ${restoredItemsMax} strings and numbers`);
    if (this.#bytes < 0) throw new Refusal(`ERR the payload expands to more than ${restoredBytesMax} bytes`);
  }
}

/** Reads the numbers and strings of the RDB format. It throws a `Refusal` at invalid bytes. */
export class RdbReader {
  readonly budget: Budget;
  readonly #bytes: Bytes;
  #at = 0;

  constructor(bytes: Bytes, budget = new Budget()) {
    this.#bytes = bytes;
    this.budget = budget;
  }

  get at(): number {
    return this.#at;
  }

  get isAtEnd(): boolean {
    return this.#at === this.#bytes.length;
  }

  byte(): number {
    check(this.#at < this.#bytes.length);
    return this.#bytes[this.#at++]!;
  }

  take(length: number): Bytes {
    check(length <= this.#bytes.length - this.#at);
    return this.#bytes.subarray(this.#at, (this.#at += length));
  }

  /** Little-endian, up to 6 bytes. */
  unsigned(size: number): number {
    let value = 0;
    for (let i = 0; i < size; i++) value += this.byte() * 0x100 ** i;
    return value;
  }

  bigEndian32(): number {
    return this.byte() * 0x100_0000 + ((this.byte() << 16) | (this.byte() << 8) | this.byte());
  }

  /** Little-endian, up to 4 bytes or 8. */
  signed(size: number): number | bigint {
    if (size === 8) return BigInt.asIntN(64, BigInt(this.unsigned(4)) | (BigInt(this.unsigned(4)) << 32n));
    const unused = 32 - 8 * size;
    return (this.unsigned(size) << unused) >> unused;
  }

  double(): number {
    this.budget.spend(1, 0);
    const bytes = this.take(8);
    return new DataView(bytes.buffer, bytes.byteOffset, 8).getFloat64(0, true);
  }

  /** A number in the encoding of lengths. */
  wide(first = this.byte()): bigint {
    if (first !== 0x81) return BigInt(this.length(first));
    return (BigInt(this.bigEndian32()) << 32n) | BigInt(this.bigEndian32());
  }

  /** The same for a number that a double holds exactly. */
  length(first = this.byte()): number {
    if (first < 0x40) return first;
    if (first < 0x80) return ((first & 0x3f) << 8) | this.byte();
    if (first === 0x80) return this.bigEndian32();

    check(first === 0x81);
    const value = Number(this.wide(first));
    check(Number.isSafeInteger(value));
    return value;
  }

  /** Reads a length, and then that number of items. */
  repeat<T>(read: () => T): T[] {
    const items: T[] = [];
    for (let left = this.length(); left > 0; left--) items.push(read());
    return items;
  }

  /** A string that is stored as it is, as an integer, or compressed. */
  string(): Bytes {
    const first = this.byte();
    this.budget.spend(1, 0);
    if (first >= 0xc0 && first <= 0xc2) return bytesOfKey(String(this.signed(1 << (first - 0xc0))));

    const stored = this.length(first === 0xc3 ? this.byte() : first);
    const length = first === 0xc3 ? this.length() : stored;
    const bytes = this.take(stored);
    this.budget.spend(0, length);
    return first === 0xc3 ? expandLzf(bytes, length) : bytes;
  }
}

/** LZF is a sequence of literal runs and of references to earlier output. */
function expandLzf(input: Bytes, length: number): Bytes {
  const output = new Uint8Array(length);
  let end = 0;
  for (let at = 0; at < input.length;) {
    const control = input[at++]!;
    if (control < 0x20) {
      check(at + control < input.length && end + control < length);
      for (let i = 0; i <= control; i++) output[end++] = input[at++]!;
      continue;
    }

    const count = 2 + (control >> 5) + (control >= 0xe0 ? (input[at++] ?? 0) : 0);
    check(at < input.length);

    let from = end - 1 - (((control & 0x1f) << 8) | input[at++]!);
    check(from >= 0 && end + count <= length);
    for (let i = 0; i < count; i++) output[end++] = output[from++]!;
  }

  check(end === length);
  return output;
}
