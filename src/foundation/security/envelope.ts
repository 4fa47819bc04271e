import {
  createCipheriv,
  createDecipheriv,
  createPrivateKey,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from 'node:crypto';

const cipher = 'aes-256-gcm';
const keyBytes = 32;
const ivBytes = 12;

/**
 * Encrypts a text for the holder of one private key (ECIES: a one-time P-256 key, HKDF, AES-GCM). `publicKey` is DER in
 * base64. Throws if that is not a P-256 key.
 */
export function sealFor(publicKey: string, text: string): string {
  const once = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  const sender = once.publicKey.export({ type: 'spki', format: 'der' });
  const encrypting = createCipheriv(cipher, ...secretOf(once.privateKey, publicKeyIn(publicKey), sender));
  const content = Buffer.concat([encrypting.update(text, 'utf8'), encrypting.final()]);
  return [sender, content, encrypting.getAuthTag()].map((part) => part.toString('base64')).join('.');
}

/** Decrypts the result of `sealFor` with the private key as PEM. Undefined if it is for another key or was modified. */
export function openWith(key: string, envelope: string): string | undefined {
  const [sender = '', content = '', tag = ''] = envelope.split('.');
  try {
    const secret = secretOf(createPrivateKey(key), publicKeyIn(sender), Buffer.from(sender, 'base64'));
    const decrypting = createDecipheriv(cipher, ...secret, { authTagLength: 16 }).setAuthTag(
      Buffer.from(tag, 'base64'),
    );
    return Buffer.concat([decrypting.update(content, 'base64'), decrypting.final()]).toString('utf8');
  } catch {
    return undefined;
  }
}

/** Parses a public key, given as DER in base64. Throws if it is invalid. */
export function publicKeyIn(text: string): KeyObject {
  return createPublicKey({ key: Buffer.from(text, 'base64'), type: 'spki', format: 'der' });
}

function secretOf(privateKey: KeyObject, publicKey: KeyObject, salt: Buffer): readonly [key: Buffer, iv: Buffer] {
  const shared = diffieHellman({ privateKey, publicKey });
  const bytes = Buffer.from(hkdfSync('sha256', shared, salt, 'selfman envelope', keyBytes + ivBytes));
  return [bytes.subarray(0, keyBytes), bytes.subarray(keyBytes)];
}
