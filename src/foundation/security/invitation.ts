import { randomBytes } from 'node:crypto';
import { failure, type Result, success } from '../base/index.ts';
import { checked, checkedText } from './lineText.ts';

/** The data that a machine needs to join a secured system. It can authenticate the system before it sends a secret. */
export interface Invitation {
  /** The first 160 bits of the SHA-256 of the authority's public key. */
  readonly authorityHash: Uint8Array;
  /** Identifies the invitation in the records of the system. */
  readonly id: string;
  /** 128 bits, known to the invited machine alone. */
  readonly secret: string;
  /** Addresses of peers, `host:port`. */
  readonly contacts: readonly string[];
}

const prefix = 'sm1-';
export const authorityHashBytes = 20;
const idBytes = 5;
const secretBytes = 16;

const incomplete = 'The line is incomplete or has a typing error. Copy all of it';

export function newInvitation(authorityHash: Uint8Array, contacts: readonly string[]): Invitation {
  const id = randomBytes(idBytes).toString('hex');
  const secret = randomBytes(secretBytes).toString('hex');
  return { authorityHash: authorityHash.subarray(0, authorityHashBytes), id, secret, contacts };
}

/** Formats an invitation as one word to copy: `sm1-…@host:port,host:port`. */
export function textOfInvitation({ authorityHash, id, secret, contacts }: Invitation): string {
  const bytes = Buffer.concat([authorityHash, Buffer.from(id + secret, 'hex')]);
  const addresses = contacts.join(',').toLowerCase();
  return `${prefix}${checkedText(bytes, addresses)}@${addresses}`;
}

/** Accepts upper case, and ignores surrounding white space. */
export function parseInvitation(text: string): Result<Invitation, string> {
  const match = /^sm(\d+)-([0-9a-z]+)@(\S+)$/.exec(text.trim().toLowerCase());
  if (match === null) return failure(incomplete);

  const [, version = '', word = '', contacts = ''] = match;
  if (version !== '1') return failure('The line was made by a newer version of Selfman. Install that version here');

  const bytes = checked(word, authorityHashBytes + idBytes + secretBytes, contacts);
  if (bytes === undefined) return failure(incomplete);

  const hex = Buffer.from(bytes).toString('hex');
  const idAt = 2 * authorityHashBytes;
  const secretAt = 2 * (authorityHashBytes + idBytes);
  return success({
    authorityHash: bytes.subarray(0, authorityHashBytes),
    id: hex.slice(idAt, secretAt),
    secret: hex.slice(secretAt),
    contacts: contacts.split(','),
  });
}
