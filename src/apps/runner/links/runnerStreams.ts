import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import {
  authenticate,
  dial,
  type PortConnection,
  SocketReceiver,
  type StreamOptions,
  Streams,
} from '../../../foundation/network/index.ts';
import type { Path } from '../../../foundation/network/protocol/index.ts';
import type { PeerCredential } from '../../../foundation/security/index.ts';
import { peerConnectMsMax } from '../machine/index.ts';
import { ChildSockets } from './childSockets.ts';
import { HandshakeQueue } from './handshakeQueue.ts';
import { streamUseMs } from './limits.ts';
import type { ChildService, PathOrder, SocketNote, StreamRequest } from './messages.ts';
import type { PeerDialer, RemoteRunner } from './peerDialer.ts';

export interface RunnerStreamsHost {
  /** Sends a message to the parent of this process. */
  send(request: StreamRequest): void;
  /** Takes a stream that another runner has opened. */
  serve(stream: Socket): void;
}

/** The streams of a runner or its volume process. The peer finds the paths, and hands down the sockets of its port. */
export class RunnerStreams implements PeerDialer {
  readonly sockets = new SocketReceiver<SocketNote>(([tcp], note) => this.#onSocket(tcp, note));
  /** For the streams of the other service. */
  readonly childSockets = new ChildSockets();
  readonly #service: ChildService;
  readonly #credential: PeerCredential | undefined;
  readonly #host: RunnerStreamsHost;
  readonly #streams: Streams;
  readonly #accept: (connection: PortConnection) => void;
  /** The callbacks of the connections that the peer is making. */
  readonly #requests = new Map<number, (connection: PortConnection | undefined) => void>();
  readonly #handshakes = new Map<string, HandshakeQueue>();
  #paths = new Map<string, Path | 'older'>();
  #lastRequest = 0;
  #reportedUse: readonly string[] = [];

  constructor(service: ChildService, credential: PeerCredential | undefined, host: RunnerStreamsHost) {
    this.#service = service;
    this.childSockets.network = { connect: (peer) => this.#connectThroughParent(peer) };
    this.#credential = credential;
    this.#host = host;
    this.#streams = new Streams(credential);
    this.#accept = this.#streams.acceptor((stream) => host.serve(stream));
    setInterval(() => this.#reportUse(), streamUseMs).unref();
  }

  follow(order: PathOrder): void {
    const { paths, olderPeers } = order;
    this.#paths = new Map(paths.best.map((path) => [path.peer, path]));
    for (const peer of olderPeers) this.#paths.set(peer, 'older');

    this.#streams.follow(paths);
    this.childSockets.follow(order);
  }

  pathTo(peer: string): Path | 'older' | undefined {
    return this.#paths.get(peer);
  }

  connect(runner: RemoteRunner, options?: StreamOptions): Promise<Duplex> {
    const queue = this.#handshakes.get(runner.peer) ?? new HandshakeQueue();
    this.#handshakes.set(runner.peer, queue);

    return queue
      .run(() => this.#open(runner, options))
      .finally(() => {
        if (queue.isIdle) this.#handshakes.delete(runner.peer);
      });
  }

  async #open({ peer, relay }: RemoteRunner, options?: StreamOptions): Promise<Duplex> {
    const path = this.pathTo(peer);
    if (path === 'older') return authenticate(await dial(relay), this.#credential);

    // The usual case does not wait for the store's thread, and still works after the peer has exited.
    const isDirect = path?.kind === 'direct' && path.state === 'responsive';
    const tcp = isDirect ? await dial(path.address).catch(() => undefined) : undefined;
    if (isDirect && tcp !== undefined)
      return this.#streams.open({ tcp, channel: path.channel }, this.#service, options);

    // After a failed dial the peer tries too, and so learns that it needs another path.
    return this.#streams.open(await this.#connectThroughParent(peer), this.#service, options);
  }

  async #connectThroughParent(peer: string): Promise<PortConnection> {
    const connection = process.connected ? await this.#request(peer) : undefined;
    if (connection === undefined) throw new Error(`there is no path to ${peer}`);

    return connection;
  }

  #request(peer: string): Promise<PortConnection | undefined> {
    const request = ++this.#lastRequest;
    return new Promise((resolve) => {
      const done = (connection: PortConnection | undefined): void => {
        clearTimeout(timeout);
        this.#requests.delete(request);
        resolve(connection);
      };
      const timeout = setTimeout(() => done(undefined), peerConnectMsMax);
      this.#requests.set(request, done);
      this.#host.send({ kind: 'connect', request, peer });
    });
  }

  #onSocket(tcp: Socket | undefined, note: SocketNote): void {
    const connection = tcp && note.kind !== 'unreachable' ? { tcp, channel: note.channel } : undefined;
    if (note.kind === 'accepted') {
      if (connection === undefined) return;

      return note.service === this.#service
        ? this.#accept(connection)
        : this.childSockets.accept(note.service, connection);
    }

    const done = this.#requests.get(note.request);
    if (done === undefined) tcp?.destroy();
    else done(connection);
  }

  #reportUse(): void {
    const channels = [...new Set([...this.#streams.usedChannels, ...this.childSockets.usedChannels])];
    if (channels.join() !== this.#reportedUse.join()) this.#host.send({ kind: 'use', channels });
    this.#reportedUse = channels;
  }
}
