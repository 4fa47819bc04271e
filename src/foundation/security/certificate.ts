import {
  createHash,
  createPrivateKey,
  createPublicKey,
  generateKeyPairSync,
  randomBytes,
  sign,
  X509Certificate,
} from 'node:crypto';
import { isIP } from 'node:net';
import { bitString, boolean, integer, objectId, octetString, sequence, set, tagged, time, utf8 } from './der.ts';
import { addressBytes } from './ipAddress.ts';
import { caDaysMax, certificateDaysAhead, certificateDaysBack } from './limits.ts';

/** A private key with its certificate, both as PEM. */
export interface Credential {
  readonly key: string;
  readonly certificate: string;
}

const dayMs = 86_400_000;
const ecdsaWithSha256 = sequence(objectId('1.2.840.10045.4.3.2'));
const ids = {
  commonName: objectId('2.5.4.3'),
  subjectKeyId: objectId('2.5.29.14'),
  keyUsage: objectId('2.5.29.15'),
  alternativeNames: objectId('2.5.29.17'),
  basicConstraints: objectId('2.5.29.19'),
  authorityKeyId: objectId('2.5.29.35'),
  extendedKeyUsage: objectId('2.5.29.37'),
  serverAuth: objectId('1.3.6.1.5.5.7.3.1'),
  clientAuth: objectId('1.3.6.1.5.5.7.3.2'),
} as const;

export function newKey(): string {
  const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString();
}

/** Creates a certificate authority: a key and a self-signed certificate. Its name identifies the system. */
export function newAuthority(nowMs: number, key = newKey()): Credential {
  return { key, certificate: authorityCertificate(key, key, nowMs) };
}

/**
 * Returns the chain from the current authority to the oldest. Each certificate is signed by its predecessor, so a
 * client that trusts any of them accepts the chain.
 */
export function chainOf(authorities: readonly Credential[], nowMs: number): string {
  const links = authorities.map(({ key, certificate }, i) => {
    const older = authorities[i + 1];
    return older === undefined ? certificate : authorityCertificate(key, older.key, nowMs);
  });
  return links.join('');
}

function authorityCertificate(key: string, issuerKey: string, nowMs: number): string {
  const extensions = [
    extension(ids.basicConstraints, true, sequence(boolean(true))),
    // May sign certificates and revocation lists.
    extension(ids.keyUsage, true, bitString(Uint8Array.of(0b0000_0110), 1)),
  ];
  const validity = [nowMs - certificateDaysBack * dayMs, nowMs + caDaysMax * dayMs] as const;
  const names = { subject: authorityNameOf(key), issuer: authorityNameOf(issuerKey) };
  return signed({ ...names, publicKey: publicKeyOf(key), validity, extensions }, issuerKey);
}

function authorityNameOf(key: string): Uint8Array {
  return nameOf(`Selfman ${publicKeyHashOf(key).slice(0, 16)}`);
}

/**
 * Creates a peer's certificate, for both client and server use. `names` are host names and IP addresses. It is
 * backdated to tolerate clock skew.
 */
export function newCertificate(authority: Credential, key: string, names: readonly string[], nowMs: number): string {
  const [first = ''] = names;
  const alternatives = names.map((name) =>
    isIP(name) === 0 ? tagged(2, Buffer.from(name), false) : tagged(7, addressBytes(name), false),
  );
  const extensions = [
    extension(ids.basicConstraints, true, sequence()),
    extension(ids.keyUsage, true, bitString(Uint8Array.of(0b1000_0000), 7)),
    extension(ids.extendedKeyUsage, false, sequence(ids.serverAuth, ids.clientAuth)),
    extension(ids.alternativeNames, false, sequence(...alternatives)),
  ];
  const issuer = authorityNameOf(authority.key);
  const validity = [nowMs - certificateDaysBack * dayMs, nowMs + certificateDaysAhead * dayMs] as const;
  return signed({ subject: nameOf(first), issuer, publicKey: publicKeyOf(key), validity, extensions }, authority.key);
}

/** SHA-256 of a public key as DER (SubjectPublicKeyInfo). Invitations identify the authority by it. */
export function hashOfKey(publicKey: Uint8Array): Buffer {
  return createHash('sha256').update(publicKey).digest();
}

export function keyHashIn({ publicKey }: X509Certificate): Buffer {
  return hashOfKey(publicKey.export({ type: 'spki', format: 'der' }));
}

/** The hash by which an invitation names an authority. */
export function authorityHashOf({ certificate }: Pick<Credential, 'certificate'>): Buffer {
  return keyHashIn(new X509Certificate(certificate));
}

/** The hash that identifies the key of a peer. */
export function publicKeyHashOf(key: string): string {
  return hashOfKey(publicKeyOf(key)).toString('hex');
}

/** Returns the public key, as DER, of a private key in PEM. */
export function publicKeyOf(key: string): Buffer {
  return createPublicKey(createPrivateKey(key)).export({ type: 'spki', format: 'der' });
}

interface Draft {
  readonly subject: Uint8Array;
  readonly issuer: Uint8Array;
  readonly publicKey: Uint8Array;
  readonly validity: readonly [number, number];
  readonly extensions: readonly Uint8Array[];
}

function signed({ subject, issuer, publicKey, validity, extensions }: Draft, issuerKey: string): string {
  // Clients with strict checks refuse certificates without these two.
  const keyIds = [
    extension(ids.subjectKeyId, false, octetString(keyIdOf(publicKey))),
    extension(ids.authorityKeyId, false, sequence(tagged(0, keyIdOf(publicKeyOf(issuerKey)), false))),
  ];
  const serial = randomBytes(16);
  serial[0] = 1 + (serial[0]! & 0x3f);

  const body = sequence(
    tagged(0, integer(Uint8Array.of(2)), true),
    integer(serial),
    ecdsaWithSha256,
    issuer,
    sequence(...validity.map(time)),
    subject,
    publicKey,
    tagged(3, sequence(...extensions, ...keyIds), true),
  );
  const signature = sign('sha256', body, createPrivateKey(issuerKey));
  return pemOf(sequence(body, ecdsaWithSha256, bitString(signature)));
}

function nameOf(commonName: string): Uint8Array {
  return sequence(set(sequence(ids.commonName, utf8(commonName))));
}

function extension(id: Uint8Array, isCritical: boolean, value: Uint8Array): Uint8Array {
  return sequence(id, ...(isCritical ? [boolean(true)] : []), octetString(value));
}

function keyIdOf(publicKey: Uint8Array): Uint8Array {
  return hashOfKey(publicKey).subarray(0, 20);
}

function pemOf(der: Uint8Array): string {
  const lines = Buffer.from(der)
    .toString('base64')
    .match(/.{1,64}/g)!;
  return `-----BEGIN CERTIFICATE-----\n${lines.join('\n')}\n-----END CERTIFICATE-----\n`;
}
