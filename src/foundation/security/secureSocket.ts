import type { Socket } from 'node:net';
import { connect, createServer, type Server, type TLSSocket } from 'node:tls';
import { handshakeMsMax } from './limits.ts';
import { type PeerCredential, peersName, type Refusal, refusals } from './peerCredential.ts';

/** The first byte of a connection that begins with a TLS handshake. */
const tlsBegin = 0x16;
/** Sent by the server once it has accepted the client. In TLS 1.3 the client cannot know that sooner. */
const welcome = Buffer.of(1);
/** Sent instead to a peer that is refused. */
const refusalBytes: Readonly<Record<Refusal, number>> = { expelled: 2, unknown: 3 };
const refusalNames = Object.keys(refusalBytes) as readonly Refusal[];
/** The ALPN protocol of peers that know those bytes. Older ones treat any byte as a welcome. */
const withRefusals = 'selfman/2';

/** The accepted connections of a port, classified as TLS or plain by their first byte. */
export class SortedConnections {
  readonly #open = new Set<Socket>();

  /**
   * Detects whether a connection begins with TLS. Its bytes stay unread. `done` is not called if it closes without
   * data, or sends none within `waitMsMax`.
   */
  sort(tcp: Socket, done: (isTls: boolean, start: Buffer) => void, waitMsMax = handshakeMsMax): void {
    this.#open.add(tcp);
    tcp.once('close', () => this.#open.delete(tcp));

    const end = (): void => void tcp.destroy();
    tcp.once('end', end).setTimeout(waitMsMax, end);
    tcp.once('data', (chunk: Buffer) => {
      tcp.off('end', end).off('timeout', end).setTimeout(0).pause();
      tcp.unshift(chunk);
      done(chunk[0] === tlsBegin, chunk);
    });
  }

  /** Closes all connections that are still open. */
  close(): void {
    for (const tcp of this.#open) tcp.destroy();
  }
}

/** Encrypts connections that a port has accepted. */
export class SecureAcceptor {
  readonly #server: Server;

  /**
   * `accepted` gets each connection after its handshake, and `authorized` says whether the other side is a peer of this
   * system. `failed` gets the reason of a failed handshake. With `asksForPeers` the other side may present a
   * certificate.
   */
  constructor(
    credential: PeerCredential,
    asksForPeers: boolean,
    accepted: (socket: TLSSocket) => void,
    failed: (reason: string) => void,
  ) {
    const options = { requestCert: asksForPeers, rejectUnauthorized: false, handshakeTimeout: handshakeMsMax };
    const protocols = asksForPeers && { ALPNProtocols: [withRefusals] };
    this.#server = createServer({ ...options, ...protocols, noDelay: true }, accepted);
    this.#server.on('tlsClientError', (error, socket) => {
      // Node does not close the socket after a handshake timeout.
      socket.destroy();
      failed(error.message);
    });

    credential.follow((renewed) => this.#server.setSecureContext(renewed));
  }

  accept(tcp: Socket): void {
    this.#server.emit('connection', tcp);
  }
}

/** Tells a peer that connected that it is accepted. */
export function welcomePeer(socket: TLSSocket): void {
  socket.write(welcome);
}

/** Closes the connection of a peer that is not admitted, and tells it why if it can act on that. */
export function refusePeer(socket: TLSSocket, objection: string): void {
  const refusal = refusalNames.find((name) => refusals[name] === objection);
  if (refusal === undefined || socket.alpnProtocol !== withRefusals) {
    socket.destroy();
    return;
  }
  socket.setTimeout(handshakeMsMax, () => socket.destroy());
  socket.end(Buffer.of(refusalBytes[refusal]), () => socket.destroy());
}

/**
 * Encrypts a connection to a peer. `done` is called once both sides have accepted each other. Otherwise `tcp` is closed,
 * with the reason as its error. `objected` gets the reason if the other side is no peer of this system.
 */
export function dialSecured(
  tcp: Socket,
  credential: PeerCredential,
  done: (socket: TLSSocket) => void,
  objected: (reason: string) => void = () => undefined,
): void {
  const names = { servername: peersName, ALPNProtocols: [withRefusals] };
  const socket = connect({ ...names, secureContext: credential.context, socket: tcp, rejectUnauthorized: false });
  // The underlying TCP socket reports the error.
  socket.on('error', () => undefined);

  socket.once('secureConnect', () => {
    const objection = credential.objection(socket, 'dialled');
    if (objection === undefined) return;
    objected(objection);
    tcp.destroy(new Error(objection));
  });

  socket.once('close', () => tcp.destroy());
  socket.once('data', (chunk: Buffer) => {
    const refusal = refusalNames.find((name) => refusalBytes[name] === chunk[0]);
    if (refusal !== undefined) {
      credential.onRefused(socket, refusal);
      tcp.destroy(new Error('it refuses this peer'));
      return;
    }

    socket.pause();
    if (chunk.length > 1) socket.unshift(chunk.subarray(1));
    done(socket);
  });
}
