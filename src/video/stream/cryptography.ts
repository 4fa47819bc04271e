import type { Bytes } from '../../foundation/base/index.ts';

export const hashBytes = 32;
export const keyBytes = 32;
export const signatureBytes = 64;

/** SHA-256 and Ed25519. The simulator has a cheaper implementation. */
export interface Cryptography {
  hash(bytes: Bytes): Bytes;
  /** A secret key is `keyBytes` random bytes. */
  publicKeyOf(secretKey: Bytes): Bytes;
  /** The same input gives the same signature. */
  sign(secretKey: Bytes, bytes: Bytes): Bytes;
  /** Returns false for malformed keys and signatures too. */
  verify(publicKey: Bytes, bytes: Bytes, signature: Bytes): boolean;
}

export function hexOf(bytes: Bytes): string {
  let hex = '';
  for (const byte of bytes) hex += (byte + 256).toString(16).slice(1);
  return hex;
}

export function bytesOfHex(hex: string): Bytes {
  return Uint8Array.from({ length: hex.length >> 1 }, (_, i) => Number.parseInt(hex.slice(2 * i, 2 * i + 2), 16));
}
