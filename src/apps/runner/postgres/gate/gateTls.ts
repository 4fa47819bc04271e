import type { Socket } from 'node:net';
import { createSecureContext, type SecureContext, TLSSocket } from 'node:tls';
import { newAuthority } from '../../../../foundation/security/index.ts';

let secureContext: SecureContext | undefined;

/**
 * Continues a connection with TLS. The certificate is self-signed: the gate listens only on loopback, and offers TLS for
 * the programs that insist on it.
 */
export function secured(socket: Socket): Socket {
  if (secureContext === undefined) {
    const { key, certificate } = newAuthority(Date.now());
    secureContext = createSecureContext({ key, cert: certificate });
  }

  const client = new TLSSocket(socket, { isServer: true, secureContext });
  return client.on('error', () => client.destroy());
}
