import type { IncomingMessage } from 'node:http';
import type { Duplex } from 'node:stream';
import { type WebSocket, WebSocketServer } from 'ws';
import { encode } from '../../../foundation/base/index.ts';
import { viewerMessageBytesMax } from '../../coordinator/index.ts';
import { streamPaths } from '../../stream/index.ts';
import { type Channel, type Grant, type HubMessage, hubMessage, viewerMessage } from '../../swarm/index.ts';
import { helloMsMax, joinsPerSecond, socketsMax } from '../limits.ts';
import type { ServedStream } from '../servedStream.ts';
import { closeWhenDead, onMessages, refuseSocket } from '../sockets.ts';
import { NetworkLimit, networkOf } from './addresses.ts';
import { linkCheckMs } from './limits.ts';
import { targetOf, visitorOf } from './viewerRequests.ts';

/** Accepts the WebSockets of viewers, and connects each to the hub of its stream. */
export class ViewerSockets {
  readonly #find: (name: string) => ServedStream | undefined;
  readonly #joins = new NetworkLimit(joinsPerSecond);
  readonly #server = new WebSocketServer({
    noServer: true,
    maxPayload: viewerMessageBytesMax,
    perMessageDeflate: false,
  });

  constructor(find: (name: string) => ServedStream | undefined) {
    this.#find = find;
  }

  accept(request: IncomingMessage, tcp: Duplex, head: Buffer): void {
    const { name, resource } = targetOf(request);
    const stream = resource === streamPaths.socket ? this.#find(name) : undefined;
    if (stream === undefined) return refuseSocket(tcp, 404);

    const { address, token } = visitorOf(request);
    const grant = stream.grantOf(token);
    const site = stream.sites.find(address);
    if (!stream.admits(grant) || site === undefined) return refuseSocket(tcp, 403);

    const hasRoom = this.#server.clients.size < socketsMax && stream.media.renditions.length > 0;
    if (!hasRoom || !this.#joins.take(networkOf(address), performance.now())) return refuseSocket(tcp, 503);
    this.#server.handleUpgrade(request, tcp, head, (socket) => serve(stream, site, grant, socket));
  }
}

function serve(stream: ServedStream, site: string, grant: Grant | undefined, socket: WebSocket): void {
  const { coordination, egress, sockets } = stream;
  const channel: Channel<HubMessage> = {
    send(message) {
      if (socket.readyState !== socket.OPEN || !stream.admits(grant)) return;
      const bytes = encode(hubMessage, message);
      if (message.kind !== 'piece') egress.count(bytes.length);
      else if (!egress.take(bytes.length, 'push')) return;
      socket.send(bytes);
    },
    close: () => socket.terminate(),
    get queuedBytes() {
      return socket.bufferedAmount;
    },
  };

  const listener = coordination.hub.accept(site, channel, grant);
  const linkCheck = grant && setInterval(() => stream.admits(grant) || socket.terminate(), linkCheckMs);
  const hello = setTimeout(() => socket.terminate(), helloMsMax);
  sockets.add(socket);
  closeWhenDead(socket);

  // Viewers send no pings, and each would cost a pong outside all limits.
  socket.once('ping', () => socket.terminate()).once('message', () => clearTimeout(hello));
  onMessages(socket, viewerMessage, (message) => listener.onMessage(message));
  socket.once('close', () => {
    clearTimeout(hello);
    clearInterval(linkCheck);
    sockets.delete(socket);
    listener.onClose();
  });
}
