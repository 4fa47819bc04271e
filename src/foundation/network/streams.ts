import type { Socket } from 'node:net';
import type { PeerCredential } from '../security/index.ts';
import { authenticate, authenticator } from './authentication.ts';
import { acceptPreamble, introduce } from './connection.ts';
import { streamsMax } from './limits.ts';
import type { Paths, Service } from './protocol/index.ts';

/** A connection to the port of a peer, and the channel that monitors its path. */
export interface PortConnection {
  readonly tcp: Socket;
  readonly channel: string;
}

export interface StreamOptions {
  /** Its owner reconnects without loss, so it is closed when a third peer is no longer needed. */
  readonly isResumable?: boolean;
}

/** The streams that end in one process. It closes those whose path is broken, which TCP would notice after minutes. */
export class Streams {
  readonly #credential: PeerCredential | undefined;
  /** The streams of each channel that is not broken. */
  readonly #byChannel = new Map<string, Map<Socket, StreamOptions>>();
  #count = 0;

  constructor(credential: PeerCredential | undefined) {
    this.#credential = credential;
  }

  follow({ channels, superseded }: Paths): void {
    for (const channel of channels) if (!this.#byChannel.has(channel)) this.#byChannel.set(channel, new Map());

    const intact = new Set(channels);
    for (const [channel, streams] of this.#byChannel) {
      if (intact.has(channel)) continue;
      this.#byChannel.delete(channel);
      for (const tcp of streams.keys()) tcp.destroy();
    }

    for (const channel of superseded)
      for (const [tcp, { isResumable }] of this.#byChannel.get(channel) ?? []) if (isResumable) tcp.destroy();
  }

  isUsing(channel: string): boolean {
    return (this.#byChannel.get(channel)?.size ?? 0) > 0;
  }

  get usedChannels(): readonly string[] {
    return [...this.#byChannel.keys()].filter((channel) => this.isUsing(channel));
  }

  /** Returns a paused stream to a service of the other peer. TLS ends there, not at a third peer. */
  async open(connection: PortConnection, service: Service, options: StreamOptions = {}): Promise<Socket> {
    const { tcp, channel } = connection;
    if (!this.#admit(connection, options)) throw new Error('the path is broken, or has too many streams');

    await introduce(tcp, { kind: 'stream', service, channel });
    const stream = await authenticate(tcp, this.#credential);
    return stream.pause();
  }

  /** Returns the function that takes the connections for one service, after their preambles. */
  acceptor(serve: (stream: Socket) => void): (connection: PortConnection) => void {
    const authenticateAndServe = authenticator(this.#credential, serve);
    return (connection) => {
      if (!this.#admit(connection, {})) return;
      acceptPreamble(connection.tcp);
      authenticateAndServe(connection.tcp);
    };
  }

  /** Closes the connection if it is not admitted. */
  #admit({ tcp, channel }: PortConnection, options: StreamOptions): boolean {
    const streams = this.#byChannel.get(channel);
    if (streams === undefined || tcp.destroyed || this.#count >= streamsMax) {
      tcp.destroy();
      return false;
    }

    streams.set(tcp, options);
    this.#count++;
    tcp.once('close', () => {
      streams.delete(tcp);
      this.#count--;
    });
    return true;
  }
}
