import type { Socket } from 'node:net';
import type { TLSSocket } from 'node:tls';
import { isLoopback } from '../base/index.ts';
import { handshakeMsMax, localSilenceMsMax } from './limits.ts';
import type { PeerCredential } from './peerCredential.ts';
import { SecureAcceptor, SortedConnections } from './secureSocket.ts';

interface ClientPortHost {
  /** The connection is encrypted, or comes from this machine. */
  accepted(socket: Socket): void;
  /** The connection is plain and comes from another machine. Replies with advice, and closes it. */
  refusePlain(socket: Socket): void;
  failed(reason: string): void;
}

/** One port for clients with TLS from anywhere, and for plain ones on the same machine. */
export class ClientPort {
  readonly #acceptor: SecureAcceptor;
  readonly #host: ClientPortHost;
  readonly #connections = new SortedConnections();

  constructor(credential: PeerCredential, host: ClientPortHost) {
    this.#host = host;
    const accept = (socket: TLSSocket): void => host.accepted(socket);
    this.#acceptor = new SecureAcceptor(credential, false, accept, (reason) => host.failed(reason));
  }

  accept(tcp: Socket): void {
    const isLocal = isOfThisMachine(tcp);
    const fail = (): void => undefined;
    tcp.on('error', fail);

    const sorted = (isTls: boolean): void => {
      tcp.off('error', fail);
      if (isTls) this.#acceptor.accept(tcp);
      else if (isLocal) this.#host.accepted(tcp);
      else this.#host.refusePlain(tcp);
    };

    this.#connections.sort(tcp, sorted, isLocal ? localSilenceMsMax : handshakeMsMax);
  }

  close(): void {
    this.#connections.close();
  }
}

/** A local connection has the same address at both ends, or comes from loopback. */
function isOfThisMachine({ remoteAddress = '', localAddress }: Socket): boolean {
  return remoteAddress !== '' && (remoteAddress === localAddress || isLoopback(remoteAddress));
}
