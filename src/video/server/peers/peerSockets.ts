import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { WebSocket, WebSocketServer } from 'ws';
import { peerHeader, peerPathPrefix, relayHeader, tokenHeader } from '../../../apps/runner/index.ts';
import type { Bytes } from '../../../foundation/base/index.ts';
import { dialMsMax, peerMessageBytesMax, peerQueueBytesMax } from '../limits.ts';
import type { VideoOrder } from '../messages.ts';
import { closeWhenDead } from '../sockets.ts';

const options = { maxPayload: peerMessageBytesMax, perMessageDeflate: false } as const;

/** WebSockets between the video processes of peers. They pass the runners, which authenticate each other. */
export class PeerSockets {
  /** The name of this peer. */
  readonly self: string;
  readonly #token: string;
  readonly #server = new WebSocketServer({ ...options, noServer: true, clientTracking: false });
  #relays = new Map<string, string>();
  #tunnel = '';
  #own = '';

  constructor(self: string, token: string) {
    this.self = self;
    this.#token = token;
  }

  /** The names of the other peers that are alive. */
  get others(): readonly string[] {
    return [...this.#relays.keys()].filter((peer) => peer !== this.self);
  }

  /** `own`: the address of this process. */
  follow({ peers, tunnel }: Pick<VideoOrder, 'peers' | 'tunnel'>, own: string): void {
    this.#relays = new Map(peers.map(({ peer, relay }) => [peer, relay]));
    this.#tunnel = tunnel;
    this.#own = own;
  }

  /** `path`: the id of a stream, a service and its arguments. Undefined if no way to the peer is known. */
  dial(peer: string, path: string): WebSocket | undefined {
    const relay = this.#relays.get(peer) ?? '';
    const address = peer === this.self ? this.#own : relay && this.#tunnel;
    if (address === '') return undefined;

    const headers = { [tokenHeader]: this.#token, [peerHeader]: peer, [relayHeader]: relay };
    const url = `ws://${address}${peerPathPrefix}${path}`;
    const socket = new WebSocket(url, { ...options, headers, handshakeTimeout: dialMsMax });
    // `close` follows each error.
    return socket.on('error', () => undefined).once('open', () => closeWhenDead(socket));
  }

  accept(request: IncomingMessage, tcp: Duplex, head: Buffer, serve: (socket: WebSocket) => void): void {
    this.#server.handleUpgrade(request, tcp, head, (socket) => {
      closeWhenDead(socket);
      serve(socket);
    });
  }
}

/** Sends a message if the socket is open. A peer that does not keep up is disconnected, and catches up later. */
export function sendToPeer(socket: WebSocket | undefined, message: Bytes): void {
  if (socket?.readyState !== WebSocket.OPEN) return;
  if (socket.bufferedAmount > peerQueueBytesMax) socket.terminate();
  else socket.send(message);
}
