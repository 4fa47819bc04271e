import type { LinkFailure } from './clientHost.ts';

export const foreignServer: LinkFailure = {
  kind: 'incompatible',
  reason: 'it does not speak the Redis protocol. Use the Redis address of a peer, which selfman status shows',
};

/** Peers before this one do not know the subcommand, and no user but an admin may run what they do not know. */
const olderPeer = /^ERR unknown subcommand|^NOPERM .*'selfman(\|call)?'/;

/** Explains an error reply that has no tag. Only a connection as a whole can fail in that way. */
export function failureOfError(text: string): LinkFailure {
  if (olderPeer.test(text)) {
    const reason = 'the peer is too old for connect(). Upgrade it to Selfman 0.4.0 or later, or use a Redis client';
    return { kind: 'incompatible', reason };
  }

  if (text.startsWith('ERR unknown command'))
    return { kind: 'incompatible', reason: 'the server is not a Selfman peer. Use a Redis client for it' };
  if (text.startsWith('NOAUTH')) {
    const reason = 'the system needs a login. Use the address that selfman user add prints';
    return { kind: 'denied', reason };
  }

  if (text.startsWith('WRONGPASS')) return { kind: 'denied', reason: 'wrong user or password' };
  if (text.startsWith('ERR AUTH'))
    return { kind: 'denied', reason: 'the system has no passwords. Remove the password from the address' };
  return { kind: text.includes('needs TLS') ? 'incompatible' : 'unreachable', reason: text.replace(/^ERR /, '') };
}
