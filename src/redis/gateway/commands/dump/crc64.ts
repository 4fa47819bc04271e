import type { Bytes } from '../../../../foundation/base/index.ts';

/** The Jones polynomial with its bits reversed. */
const polynomial = 0x95ac9329ac4bc9b5n;
const lows = new Int32Array(256);
const highs = new Int32Array(256);
for (let byte = 0; byte < 256; byte++) {
  let rest = BigInt(byte);
  for (let bit = 0; bit < 8; bit++) rest = (rest >> 1n) ^ (rest & 1n ? polynomial : 0n);
  lows[byte] = Number(rest & 0xffff_ffffn);
  highs[byte] = Number(rest >> 32n);
}

/** The checksum of a payload, as a signed number. */
export function crc64(bytes: Bytes): bigint {
  let low = 0;
  let high = 0;
  for (let i = 0; i < bytes.length; i++) {
    const index = (low ^ bytes[i]!) & 0xff;
    low = ((low >>> 8) | (high << 24)) ^ lows[index]!;
    high = (high >>> 8) ^ highs[index]!;
  }
  return (BigInt(high) << 32n) | BigInt(low >>> 0);
}
