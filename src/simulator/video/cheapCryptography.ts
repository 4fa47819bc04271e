import { type Bytes, bytesEqual, checksum } from '../../foundation/base/index.ts';
import { type Cryptography, hashBytes, signatureBytes } from '../../video/stream/index.ts';

/** A hash covers the length and this many bytes. Simulated pieces differ there, and so do corrupted ones. */
const hashedBytes = 64;

function digest(bytes: Bytes, seed: number, length: number): Bytes {
  const result = new Uint8Array(length);
  const low = checksum(bytes, seed);
  const high = checksum(bytes.subarray(bytes.length >> 1), ~seed);
  for (let i = 0; i < 4; i++) {
    result[i] = low >>> (8 * i);
    result[i + 4] = high >>> (8 * i);
  }

  return result;
}

/** Checksums instead of SHA-256 and Ed25519. They detect the changes that simulated viewers make, and nothing else. */
export const cheapCryptography: Cryptography = {
  hash: (bytes) => digest(bytes.subarray(0, hashedBytes), bytes.length, hashBytes),
  publicKeyOf: (secretKey) => secretKey,
  sign: (secretKey, bytes) => digest(bytes, checksum(secretKey), signatureBytes),
  verify: (publicKey, bytes, signature) => bytesEqual(signature, digest(bytes, checksum(publicKey), signatureBytes)),
};
