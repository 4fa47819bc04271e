import type { Bytes, Writer } from '../../../../foundation/base/index.ts';

/** Writes a number of up to 64 bits in the encoding of lengths. */
export function writeLength(writer: Writer, length: number | bigint): void {
  if (length < 0x40) return writer.u8(Number(length));
  const [first, size] = length < 0x4000 ? [0x40 | (Number(length) >> 8), 1] : length < 2 ** 32 ? [0x80, 4] : [0x81, 8];
  writer.u8(first);
  for (let i = size - 1; i >= 0; i--) writer.u8(Number((BigInt(length) >> BigInt(8 * i)) & 0xffn));
}

export function writeString(writer: Writer, bytes: Bytes): void {
  writeLength(writer, bytes.length);
  writer.raw(bytes);
}
