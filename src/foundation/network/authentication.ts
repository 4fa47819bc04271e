import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { dialSecured, type PeerCredential, SecureAcceptor, welcomePeer } from '../security/index.ts';
import { awaitStep, ignoreErrors } from './connection.ts';
import { stepMsMax } from './limits.ts';

/** Returns the encrypted side of a connection after both peers have authenticated. Without TLS it returns `tcp`. */
export async function authenticate(tcp: Socket, credential: PeerCredential | undefined): Promise<Socket> {
  if (credential === undefined) return tcp;
  return awaitStep<Socket>(tcp, stepMsMax, (done) => dialSecured(tcp, credential, done));
}

/** Returns the other end of `authenticate`. `serve` gets only the connections of peers that the system admits (NET-1). */
export function authenticator(
  credential: PeerCredential | undefined,
  serve: (socket: Socket) => void,
): (tcp: Socket) => void {
  if (credential === undefined) return serve;

  const onSecured = (socket: TLSSocket): void => {
    ignoreErrors(socket);
    if (credential.objection(socket) !== undefined) {
      socket.destroy();
      return;
    }
    welcomePeer(socket);
    serve(socket);
  };
  // The store's connections fail for the same reasons, and log them.
  const acceptor = new SecureAcceptor(credential, true, onSecured, () => undefined);
  return (tcp) => acceptor.accept(tcp);
}
