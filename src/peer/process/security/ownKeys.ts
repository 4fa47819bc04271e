import { failure, isLoopback, type Result, success } from '../../../foundation/base/index.ts';
import {
  type Authorities,
  authoritiesIn,
  createAuthority,
  keyFileName,
  newKey,
  type PeerKeys,
  publicKeyHashOf,
  readKeys,
  repairedAuthority,
  writeKeys,
} from '../../../foundation/security/index.ts';
import { readNote } from '../../folder/index.ts';
import type { CheckedOptions } from '../core/options.ts';

/**
 * The keys of a peer; undefined for a system without TLS. The first peer of a system that others can reach makes them,
 * each other one got them with its invitation.
 */
export function ownKeys(options: CheckedOptions): Result<PeerKeys | undefined, string> {
  const { data, insecure, join } = options;
  const known = readKeys(data);
  if (!known.ok) return known;
  if (known.value !== undefined) return checkedKeys(known.value, options);

  const note = readNote(data);
  if (note?.isSecured && note.systemId !== '' && options.authority === undefined) return failure(lostKeys(data));
  if (insecure || !(options.secure || options.authority !== undefined || isOpen(options))) return success(undefined);
  if (join.length > 0 && options.authority === undefined) return failure(withoutInvitation(options));

  const authorities = firstAuthorities(options);
  if (!authorities.ok) return authorities;

  const keys = { ...authorities.value, key: newKey() };
  writeKeys(data, keys);
  return success(keys);
}

function checkedKeys(keys: PeerKeys, { data, insecure }: CheckedOptions): Result<PeerKeys, string> {
  if (keys.peers?.expelled.includes(publicKeyHashOf(keys.key))) return failure(expelledText(data));
  if (insecure) return failure(`${data} belongs to a system with TLS. Leave out the option \`insecure\`.`);
  const authority = repairedAuthority(keys.authority, Date.now());
  if (authority === undefined) return success(keys);
  writeKeys(data, { ...keys, authority });
  return success({ ...keys, authority });
}

function firstAuthorities({ authority }: CheckedOptions): Result<Authorities, string> {
  if (authority === undefined) {
    const made = createAuthority(Date.now());
    return made.ok ? success({ authority: made.value }) : made;
  }
  const given = authoritiesIn(authority);
  if (given !== undefined) return success(given);
  return failure(
    'The option `authority` has no key and certificate of a system. Use the file that selfman ca --new printed.',
  );
}

/** Returns the message of an expelled peer before it exits. */
export function expelledText(data: string): string {
  return (
    'This peer was removed from its system with selfman expel, and cannot start or recover a cell any more. ' +
    `To use this machine again, delete ${data} and join with a new line of selfman invite.`
  );
}

/** Returns advice for a folder of a system with TLS whose keys are missing. */
export function lostKeys(data: string): string {
  return (
    `${data}/${keyFileName} is missing. Put it back. Or run selfman invite on another peer, and here the line that it prints, ` +
    `with --data ${data}: the data stays. Without another peer, add --ca with the file that selfman ca --with-key printed.`
  );
}

function withoutInvitation({ beginWith }: CheckedOptions): string {
  return beginWith === undefined
    ? 'A system with TLS is joined with an invitation. Run selfman invite on a machine of the system, and the line that it prints here.'
    : 'Peers that create a system with TLS together need the same key. Run selfman ca --new > ca.pem, copy the file to each machine, and add --ca ca.pem.';
}

/** Host names and IP addresses at which others reach the peer. */
export function certificateNames({ listen, advertise, redis, http, host }: CheckedOptions): readonly string[] {
  const names = [listen.host, advertise?.host, redis?.host, http?.host, host, 'localhost', '127.0.0.1', '::1'];
  return [...new Set(names.filter((name) => name !== undefined))];
}

/** Whether other machines can reach one of its addresses. */
export function isOpen({ listen, advertise, redis, http }: CheckedOptions): boolean {
  return [listen, advertise, redis, http].some((at) => at !== undefined && !isLoopback(at.host));
}
