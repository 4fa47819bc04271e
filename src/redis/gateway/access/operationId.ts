import { bytesOfKey } from '../../../foundation/base/index.ts';
import { type OperationId, parseInteger } from '../../../store/command/index.ts';
import { textBytesMax } from '../limits.ts';

/**
 * Binds the ids of operations to their users. All clients of a peer share its sessions, so without a signature one user
 * could ask for the replies to the commands of another.
 */
export interface IdSigner {
  /**
   * Returns the signatures of a text that peers accept, the current one first. Empty while older peers run, which do
   * not support signatures.
   */
  signatures(text: string): readonly string[];
}

/** Systems without users need no signatures. */
export const unsigned: IdSigner = { signatures: () => [] };

/** The id that a user is given: `SESSION-SEQUENCE`, followed by `.SIGNATURE` if there is one. */
export function textOfOperation({ session, sequence }: OperationId, user: string, signer: IdSigner): string {
  const id = `${session}-${sequence}`;
  const [signature] = signer.signatures(`${user} ${id}`);
  return signature === undefined ? id : `${id}.${signature}`;
}

/** Parses an id; undefined if it is invalid or was given to another user. */
export function operationIn(text: string, user: string, signer: IdSigner): OperationId | undefined {
  if (text.length > textBytesMax) return undefined;
  const [, session = '', digits = '', signature = ''] = /^(.+)-(\d+)(?:\.([0-9a-f]+))?$/s.exec(text) ?? [];
  const sequence = parseInteger(bytesOfKey(digits));
  if (typeof sequence !== 'number') return undefined;
  const valid = signer.signatures(`${user} ${session}-${digits}`);
  return valid.length === 0 || valid.includes(signature) ? { session, sequence } : undefined;
}

/** The id that the client library is given. Its session ends in `~SIGNATURE` if there is one. */
export function signedOperation({ session, sequence }: OperationId, user: string, signer: IdSigner): OperationId {
  const [signature] = signer.signatures(`${user} ${session}-${sequence}`);
  return { session: signature === undefined ? session : `${session}~${signature}`, sequence };
}

/** The reverse of `signedOperation`; undefined if the id is invalid or was given to another user. */
export function verifiedOperation(signed: OperationId, user: string, signer: IdSigner): OperationId | undefined {
  const [session, signature] = signed.session.split('~', 2);
  return operationIn(`${session}-${signed.sequence}${signature === undefined ? '' : `.${signature}`}`, user, signer);
}
