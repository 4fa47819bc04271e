import { ed25519 } from '@noble/curves/ed25519.js';
import { sha256 } from '@noble/hashes/sha2.js';
import type { Cryptography } from '../stream/index.ts';

/** Browsers have `crypto.subtle` only on HTTPS pages, and only with promises. */
export const nobleCryptography: Cryptography = {
  hash: (bytes) => sha256(bytes),
  publicKeyOf: (secretKey) => ed25519.getPublicKey(secretKey),
  sign: (secretKey, bytes) => ed25519.sign(bytes, secretKey),
  verify(publicKey, bytes, signature) {
    try {
      return ed25519.verify(signature, bytes, publicKey);
    } catch {
      return false;
    }
  },
};
