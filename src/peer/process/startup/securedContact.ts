import { formatAddress, type HostAndPort } from '../../../foundation/base/index.ts';
import { findAuthority } from '../../../foundation/security/index.ts';

/** Advice for a peer without TLS that cannot join because a contact has it; undefined if none has. */
export async function securedPeerAmong(contacts: readonly HostAndPort[]): Promise<string | undefined> {
  const addresses = contacts.map(formatAddress);
  const answers = await Promise.all(addresses.map((address) => findAuthority(address, new Uint8Array())));
  const found = addresses.find((_, i) => typeof answers[i] === 'string');
  if (found === undefined) return undefined;
  return `${found} belongs to a system with TLS. Run selfman invite on that machine, and the line that it prints here`;
}
