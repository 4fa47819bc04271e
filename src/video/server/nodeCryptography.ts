import { createHash, createPrivateKey, createPublicKey, type KeyObject, sign, verify } from 'node:crypto';
import type { Bytes } from '../../foundation/base/index.ts';
import type { Cryptography } from '../stream/index.ts';

/** The DER encodings of Ed25519 keys up to their raw bytes (RFC 8410). */
const secretPrefix = Buffer.from('302e020100300506032b657004220420', 'hex');
const publicPrefix = Buffer.from('302a300506032b6570032100', 'hex');

/** Importing a key takes longer than signing with it. */
const imported = new WeakMap<Bytes, KeyObject>();

function importSecret(secretKey: Bytes): KeyObject {
  const key =
    imported.get(secretKey) ??
    createPrivateKey({ key: Buffer.concat([secretPrefix, secretKey]), format: 'der', type: 'pkcs8' });
  imported.set(secretKey, key);
  return key;
}

/** The cryptography of OpenSSL. A peer hashes every segment and signs every ticket, so it needs the speed. */
export const nodeCryptography: Cryptography = {
  hash: (bytes) => createHash('sha256').update(bytes).digest(),
  publicKeyOf: (secretKey) =>
    createPublicKey(importSecret(secretKey)).export({ format: 'der', type: 'spki' }).subarray(publicPrefix.length),
  sign: (secretKey, bytes) => sign(null, bytes, importSecret(secretKey)),
  verify(publicKey, bytes, signature) {
    try {
      return verify(
        null,
        bytes,
        { key: Buffer.concat([publicPrefix, publicKey]), format: 'der', type: 'spki' },
        signature,
      );
    } catch {
      // The key is malformed.
      return false;
    }
  },
};
