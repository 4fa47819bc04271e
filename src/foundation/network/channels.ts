import type { Socket } from 'node:net';
import { emptyBytes } from '../base/index.ts';
import type { PeerCredential, PeerKey } from '../security/index.ts';
import { authenticate, authenticator } from './authentication.ts';
import { Channel, refused } from './channel.ts';
import { acceptPreamble, introduce, newToken } from './connection.ts';
import { channelsPerPeerMax, paddingBytes, pingsPerClock, pingsPerPadding, unusedMs } from './limits.ts';
import type { Member, Members } from './members.ts';
import {
  type ChannelMessage,
  channelTickMs,
  type Path,
  type PathKind,
  type PathTable,
  pingMs,
  type Query,
  type Reply,
} from './protocol/index.ts';

export interface ChannelsHost {
  members(): Members;
  /** Whether this peer needs a channel to stay open. */
  isUsed(channel: string, peer: string): boolean;
  onDialBack(peer: string, ticket: string): void;
  onRelayedBusy(peer: string, turn: number): void;
  /** `kind`: that of the channel on which the query came. */
  onQuery(query: Query, kind: PathKind): Promise<Reply>;
  /** A channel was opened or closed. */
  onChange(): void;
  /** A direct channel has broken in silence, so other connections to that port are probably dead too. */
  onLinkBroken(peer: string): void;
}

interface OpenChannel extends Pick<Path, 'peer' | 'kind'> {
  readonly id: string;
  readonly channel: Channel;
  /** Missing if the other peer opened the channel. */
  readonly heartbeat: Heartbeat | undefined;
  /** The last two measurements of how far the other peer's clock is ahead. */
  clockAheadMs?: readonly number[];
}

interface Heartbeat {
  /** When the unanswered ping was sent; undefined in the pause after a pong. */
  sentMs: number | undefined;
  pausedMs: number;
  pings: number;
  roundTripMs: number;
  /** How long neither side has needed the channel. */
  unusedMs: number;
}

const fullPadding = new Uint8Array(paddingBytes);

/** The open channels of a peer: their handshakes and their heartbeats, which it enters into the table of paths. */
export class Channels {
  readonly #table: PathTable;
  readonly #credential: PeerCredential | undefined;
  readonly #peerKey: PeerKey | undefined;
  readonly #host: ChannelsHost;
  readonly #authenticate: (tcp: Socket) => void;
  readonly #open = new Map<string, OpenChannel>();

  constructor(
    table: PathTable,
    credential: PeerCredential | undefined,
    peerKey: PeerKey | undefined,
    host: ChannelsHost,
  ) {
    this.#table = table;
    this.#credential = credential;
    this.#peerKey = peerKey;
    this.#host = host;
    this.#authenticate = authenticator(credential, (socket) => {
      const channel = new Channel(socket);
      channel.first((message) => this.#onHello(channel, message)).catch(() => channel.close());
    });
  }

  /** Opens a channel on a connection to the port of a peer. `via`: the peer that forwards that connection. */
  async open(tcp: Socket, { name: peer, address }: Member, via?: string): Promise<void> {
    if (this.#peerKey?.value !== undefined) await this.#peerKey.prove(tcp, [address]);
    await introduce(tcp, { kind: 'channel' });
    const channel = new Channel(await authenticate(tcp, this.#credential));

    const { systemId = '', self } = this.#host.members();
    const id = newToken();
    const kind = via === undefined ? 'direct' : 'forwarded';
    const heartbeat = { sentMs: performance.now(), pausedMs: 0, pings: 0, roundTripMs: 0, unusedMs: 0 };
    channel.send({ kind: 'hello', systemId, from: self, to: peer, channel: id, via, padding: fullPadding });

    await channel.first((pong) => {
      this.#table.add({ channel: id, peer, address, kind, via });
      this.#add({ id, peer, kind, channel, heartbeat });
      channel.onMessage(pong);
      // The other side learns the round trip from a ping.
      heartbeat.pausedMs = pingMs;
      this.#host.onChange();
    });
  }

  /** Serves a connection whose preamble asks for a channel. */
  accept(tcp: Socket): void {
    acceptPreamble(tcp);
    this.#authenticate(tcp);
  }

  closeAll(): void {
    for (const { channel } of this.#open.values()) channel.close();
  }

  send(path: Path, message: ChannelMessage): void {
    this.#open.get(path.channel)?.channel.send(message);
  }

  async query(path: Path | undefined, query: Query): Promise<Reply> {
    return (path && this.#open.get(path.channel)?.channel.query(query)) ?? refused;
  }

  /** The IP addresses from which other peers have dialled this one, by their names. */
  get diallers(): ReadonlyMap<string, string | undefined> {
    const accepted = [...this.#open.values()].filter(({ kind }) => kind === 'dial-back');
    return new Map(accepted.map(({ peer, channel }) => [peer, channel.socket.remoteAddress]));
  }

  /** How far the clock of each connected peer is ahead. A late message spoils one measurement, so the smaller one counts. */
  get clocks(): readonly { readonly peer: string; readonly aheadMs: number }[] {
    const byPeer = new Map<string, number[]>();
    for (const { peer, clockAheadMs = [] } of this.#open.values())
      if (clockAheadMs.length > 1) byPeer.set(peer, [...(byPeer.get(peer) ?? []), ...clockAheadMs]);

    return [...byPeer].map(([peer, all]) => ({ peer, aheadMs: all.sort((a, b) => Math.abs(a) - Math.abs(b))[0]! }));
  }

  tick(): void {
    for (const id of this.#table.tick()) {
      const broken = this.#open.get(id);
      broken?.channel.close();
      if (broken?.kind === 'direct') this.#host.onLinkBroken(broken.peer);
    }

    const { others } = this.#host.members();
    for (const { id, peer, channel, heartbeat } of this.#open.values()) {
      if (!others.has(peer)) channel.close();
      if (heartbeat === undefined || heartbeat.sentMs !== undefined) continue;

      heartbeat.unusedMs = this.#host.isUsed(id, peer) ? 0 : heartbeat.unusedMs + channelTickMs;
      heartbeat.pausedMs += channelTickMs;
      if (heartbeat.unusedMs >= unusedMs) channel.close();
      else if (heartbeat.pausedMs >= pingMs) {
        heartbeat.sentMs = performance.now();
        const padding = ++heartbeat.pings % pingsPerPadding === 0 ? fullPadding : emptyBytes;
        const isBlocked = this.#table.isBlockedHere(id);
        channel.send({ kind: 'ping', roundTripMs: heartbeat.roundTripMs, isBlocked, padding });
        if (heartbeat.pings % pingsPerClock === 1) channel.send({ kind: 'clock', wallMs: Date.now() });
      }
    }
  }

  #onHello(channel: Channel, hello: ChannelMessage): void {
    // The key is checked only now, because it may have been made since the preamble.
    if (hello.kind !== 'hello' || this.#peerKey?.admits(channel.socket) === false) return channel.close();

    const { channel: id, from: peer, via } = hello;
    const { systemId, self, others } = this.#host.members();
    const address = others.get(peer)?.address;
    // The private address of a peer behind NAT may belong to another machine in the network of the dialler.
    const isForThisPeer = hello.systemId === systemId && hello.to === self;
    const hasRoom = [...this.#open.values()].filter((one) => one.peer === peer).length < channelsPerPeerMax;
    if (address === undefined || !isForThisPeer || !hasRoom || this.#table.has(id)) return channel.close();

    const kind = via === undefined ? 'dial-back' : 'forwarded';
    channel.send({ kind: 'pong', isUsed: true, isBlocked: false, padding: hello.padding });
    this.#table.add({ channel: id, peer, address, kind, via });
    this.#add({ id, peer, kind, channel, heartbeat: undefined });
    this.#host.onChange();
  }

  #add(open: OpenChannel): void {
    const { id, channel } = open;
    this.#open.set(id, open);

    channel.onMessage = (message) => this.#onMessage(open, message);
    channel.socket.once('close', () => {
      this.#open.delete(id);
      this.#table.onClose(id);
      this.#host.onChange();
    });
  }

  #onMessage(open: OpenChannel, message: ChannelMessage): void {
    const { id, peer, kind, channel, heartbeat } = open;

    switch (message.kind) {
      case 'ping':
        this.#table.onHeartbeat(id, message.roundTripMs, message.isBlocked);
        return channel.send({
          kind: 'pong',
          isUsed: this.#host.isUsed(id, peer),
          isBlocked: this.#table.isBlockedHere(id),
          padding: message.padding,
        });
      case 'pong':
        if (heartbeat?.sentMs === undefined) return channel.close();
        heartbeat.roundTripMs = performance.now() - heartbeat.sentMs;
        heartbeat.sentMs = undefined;
        heartbeat.pausedMs = 0;
        if (message.isUsed) heartbeat.unusedMs = 0;
        return this.#table.onHeartbeat(id, heartbeat.roundTripMs, message.isBlocked);
      case 'clock':
        open.clockAheadMs = [message.wallMs - Date.now(), ...(open.clockAheadMs ?? []).slice(0, 1)];
        if (heartbeat === undefined) channel.send({ kind: 'clock', wallMs: Date.now() });
        return;
      case 'dialBack':
        return this.#host.onDialBack(peer, message.ticket);
      case 'busy':
        return this.#host.onRelayedBusy(message.peer, message.turn);
      case 'query':
        void this.#host
          .onQuery(message.query, kind)
          .then((reply) => channel.send({ kind: 'reply', id: message.id, reply }));
        return;
      default:
        return channel.close();
    }
  }
}
