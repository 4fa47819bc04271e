import { createCipheriv, createDecipheriv, hkdfSync, randomBytes } from 'node:crypto';
import { listOf, type PeerCredential } from '../../../foundation/security/index.ts';

const cipher = 'aes-256-gcm';
const ivBytes = 12;
const tagBytes = 16;
const sealed = 'sealed:';
const plain = 'plain:';
const sealedInJson = /"(sealed:[A-Za-z0-9+/=]+)"/g;
const exported = 'selfman-secret:';
const exportedInJson = /"selfman-secret:([A-Za-z0-9+/=]*)"/g;

export const foreignSecret = 'a secret was sealed by another system: set it again with selfman secrets set';

/**
 * Seals the secrets of applications in the records, and so in backups. The key comes from that of the system, which its
 * peers have and the store has not. A system without TLS has no such key: there the records have the values themselves.
 */
export class SecretSeal {
  readonly #credential: Pick<PeerCredential, 'keys'> | undefined;

  constructor(credential: Pick<PeerCredential, 'keys'> | undefined) {
    this.#credential = credential;
  }

  seal(value: string): string {
    const [key] = this.#keys;
    if (key === undefined) return plain + value;
    const iv = randomBytes(ivBytes);
    const made = createCipheriv(cipher, key, iv);
    return sealed + Buffer.concat([iv, made.update(value, 'utf8'), made.final(), made.getAuthTag()]).toString('base64');
  }

  /** Throws if the value was sealed by another system, whose backup was restored, or with a key that has not arrived yet. */
  open(text: string): string {
    if (text.startsWith(plain)) return text.slice(plain.length);
    const value = openedBy(this.#keys, text);
    if (value === undefined) throw new Error(foreignSecret);
    return value;
  }

  canOpen(text: string): boolean {
    return text.startsWith(plain) || openedBy(this.#keys, text) !== undefined;
  }

  isSame(a: string, b: string): boolean {
    return this.canOpen(a) && this.canOpen(b) && this.open(a) === this.open(b);
  }

  /** A record in JSON, with the values that an earlier key of the system has sealed now sealed by the current one. */
  resealed(json: string): string {
    const [, ...retired] = this.#keys;
    return json.replaceAll(sealedInJson, (whole, text: string) => {
      const value = openedBy(retired, text);
      return value === undefined ? whole : `"${this.seal(value)}"`;
    });
  }

  /** A record in JSON with its secrets in base64, for an encrypted backup. So that needs no key of this system. */
  exported(json: string): string {
    return json.replaceAll(sealedInJson, (whole, text: string) => {
      const value = openedBy(this.#keys, text);
      return value === undefined ? whole : `"${exported}${Buffer.from(value).toString('base64')}"`;
    });
  }

  /** Seals the secrets in the result of `exported`. */
  imported(json: string): string {
    return json.replaceAll(exportedInJson, (_whole, text: string) =>
      JSON.stringify(this.seal(Buffer.from(text, 'base64').toString())),
    );
  }

  /** The current key first. */
  get #keys(): readonly Buffer[] {
    const authorities = this.#credential === undefined ? [] : listOf(this.#credential.keys);
    return authorities.map(({ key }) => Buffer.from(hkdfSync('sha256', key, '', 'secrets', 32)));
  }
}

function openedBy(keys: readonly Buffer[], text: string): string | undefined {
  const bytes = Buffer.from(text.slice(sealed.length), 'base64');
  for (const key of keys) {
    try {
      const opened = createDecipheriv(cipher, key, bytes.subarray(0, ivBytes), { authTagLength: tagBytes });
      opened.setAuthTag(bytes.subarray(bytes.length - tagBytes));
      const value = opened.update(bytes.subarray(ivBytes, bytes.length - tagBytes));
      return Buffer.concat([value, opened.final()]).toString('utf8');
    } catch {
      // Another key has sealed it.
    }
  }
  return undefined;
}
