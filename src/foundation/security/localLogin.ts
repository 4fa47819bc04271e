import { createHmac } from 'node:crypto';
import { listOf } from './authorities.ts';
import type { PeerKeys } from './keyFile.ts';

/** The user of commands on the machine of a peer. Read access to the peer's folder grants all permissions. */
export const localUser = 'selfman';

/** Its password on the machine of one peer. */
export function localPassword({ key }: PeerKeys): string {
  return createHmac('sha256', key).update('local commands').digest('hex');
}

/** The login of commands on the machine of a peer. They trust its earlier authorities too, which other peers may still use. */
export function localLogin(keys: PeerKeys): {
  readonly user: string;
  readonly password: string;
  readonly authority: string;
} {
  const authority = listOf(keys)
    .map(({ certificate }) => certificate)
    .join('');
  return { user: localUser, password: localPassword(keys), authority };
}
