import { failure, type Result, success } from '../base/index.ts';
import { authorityHashBytes } from './invitation.ts';
import { checked, checkedText } from './lineText.ts';

/** The data that a remote machine needs to use a system: a login, and the means to find and authenticate the peers. */
interface LoginLine {
  readonly authorityHash: Uint8Array;
  readonly user: string;
  readonly password: string;
  /** `user` is the name of a token. */
  readonly isToken?: true;
  /** HTTP addresses of peers: `host:port`. */
  readonly contacts: readonly string[];
}

/** Formats a login as one word to copy: `sl1-…:user:password@host:port,host:port`. A token begins with `st1`. */
export function textOfLogin({ authorityHash, user, password, isToken, contacts }: LoginLine): string {
  const rest = `:${user}:${password}@${contacts.join(',')}`;
  return `${isToken ? 'st1' : 'sl1'}-${checkedText(authorityHash.subarray(0, authorityHashBytes), rest)}${rest}`;
}

export function parseLogin(text: string): Result<LoginLine, string> {
  const [, prefix, word = '', rest = '', user = '', password = '', contacts = ''] =
    /^(s[lt]1)-([0-9a-z]+)(:([^:@\s]+):([^:@\s]+)@(\S+))$/.exec(text.trim()) ?? [];
  const authorityHash = checked(word, authorityHashBytes, rest);
  if (authorityHash === undefined) return failure('The line is incomplete or has a typing error. Copy all of it');

  return success({
    authorityHash,
    user,
    password,
    ...(prefix === 'st1' && { isToken: true }),
    contacts: contacts.split(','),
  });
}
