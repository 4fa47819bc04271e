import type { Socket } from 'node:net';
import { setTimeout as pause } from 'node:timers/promises';
import type { PeerCredential, PeerKey } from '../security/index.ts';
import { BusyReceiver } from './busy/busyReceiver.ts';
import type { SignalPlan } from './busy/busySender.ts';
import type { Secrets } from './busy/busySignal.ts';
import { SignalKeys } from './busy/signalKeys.ts';
import { refused } from './channel.ts';
import { Channels, type ChannelsHost } from './channels.ts';
import { ignoreErrors, readPreamble } from './connection.ts';
import { Connector } from './connector.ts';
import {
  busyRelaysMax,
  busyTargetsMax,
  demandMs,
  neighboursMax,
  offeredLinkMs,
  pathPollMs,
  stepMsMax,
  undialledMs,
} from './limits.ts';
import type { Member, Members } from './members.ts';
import { isOwnAddress } from './ownAddress.ts';
import { PathFinder } from './pathFinder.ts';
import {
  channelTickMs,
  type LinkState,
  noPaths,
  type Path,
  type PathKind,
  type Paths,
  PathTable,
  type Preamble,
  type Query,
  type Reply,
  type Service,
} from './protocol/index.ts';
import { type PortConnection, type StreamOptions, Streams } from './streams.ts';

export type KeyPreamble = Extract<Preamble, { readonly kind: 'proof' | 'key' }>;

export interface PeerNetworkHost extends Pick<ChannelsHost, 'onLinkBroken'> {
  /** Takes a connection that proves the peer key, or asks for it. */
  onKeyPreamble(preamble: KeyPreamble, tcp: Socket): void;
  /** Takes a connection whose preamble asks for a stream. */
  onStream(service: Service, connection: PortConnection): void;
  /** Called after a channel was opened or closed, and at each tick. */
  onPaths(paths: Paths): void;
  /** The peer at this address is in a long turn. */
  onBusy(address: string, turn: number): void;
  /** Whether another process of this peer has streams on a channel. */
  isUsedElsewhere(channel: string): boolean;
}

/** Keeps paths to the other peers, and opens and accepts streams over them. All of them use the peer port. */
export class PeerNetwork {
  /** The streams that end in this process. */
  readonly streams: Streams;
  readonly #host: PeerNetworkHost;
  readonly #table = new PathTable();
  readonly #channels: Channels;
  readonly #connector: Connector;
  readonly #finder: PathFinder;
  readonly #credential: PeerCredential | undefined;
  readonly #signalKeys = new SignalKeys();
  readonly #busyReceiver = new BusyReceiver({
    secrets: () => this.#signalSecrets(),
    generationOf: (peer) => this.#members.others.get(peer)?.generation,
    onSignal: ({ peer, turn, mustRelay }) => {
      this.#onBusy(peer, turn);
      if (mustRelay) this.#relayBusy(peer, turn);
    },
  });
  readonly #timer = setInterval(() => this.#tick(), channelTickMs).unref();
  /** When a path to each peer was last needed. */
  readonly #demands = new Map<string, number>();
  #members: Members;
  /** The members that can be dialled, in the circular order of names after this peer. */
  #ring: readonly Member[] = [];
  #undialledMs = 0;
  #isClosed = false;

  /** `peerKey` takes the place of the credential in a system without TLS. */
  constructor(self: string, credential: PeerCredential | undefined, host: PeerNetworkHost, peerKey?: PeerKey) {
    this.#host = host;
    this.#credential = credential;
    this.#members = { systemId: undefined, self, others: new Map() };
    this.streams = new Streams(credential);
    this.#channels = new Channels(this.#table, credential, peerKey, {
      members: () => this.#members,
      isUsed: (channel, peer) => this.#isUsed(channel, peer),
      onDialBack: (peer, ticket) => void this.#dialBack(peer, ticket),
      onRelayedBusy: (peer, turn) => this.#onBusy(peer, turn),
      onQuery: (query, kind) => this.#answer(query, kind),
      onLinkBroken: (peer) => host.onLinkBroken(peer),
      onChange: () => this.#publish(),
    });
    this.#connector = new Connector(this.#table, this.#channels);
    this.#finder = new PathFinder(this.#table, this.#channels, this.#connector);
  }

  follow(systemId: string, others: readonly Member[]): void {
    const { self } = this.#members;
    this.#members = { systemId, self, others: new Map(others.map((member) => [member.name, member])) };

    const dialled = others.filter(({ isDialled }) => isDialled).sort((a, b) => (a.name < b.name ? -1 : 1));
    this.#ring = [...dialled.filter(({ name }) => name > self), ...dialled.filter(({ name }) => name < self)];
    this.#findPaths();
  }

  /** Keeps a path to a peer for a while, also if it is not a neighbour. */
  demand(peer: string): void {
    const member = this.#members.others.get(peer);
    if (!member?.isDialled) return;

    this.#demands.set(peer, performance.now());
    if (!this.#finder.isWanted(peer)) this.#finder.search(member);
  }

  /** Returns the path that a new stream would take; undefined if none works. */
  pathTo(peer: string): Path | undefined {
    return this.#table.usable(peer);
  }

  jitterMsTo(peer: string): number {
    return this.#table.jitterMs(peer);
  }

  /** Returns a connection to the port of a peer, for a stream of this process or another one. */
  async connect(peer: string): Promise<PortConnection> {
    const path = await this.#awaitPath(peer);
    if (path === undefined) throw new Error(`there is no path to ${peer}`);
    return { tcp: await this.#connector.connect(path), channel: path.channel };
  }

  /** Returns a paused stream to a service of a peer. */
  async open(peer: string, service: Service, options?: StreamOptions): Promise<Socket> {
    return this.streams.open(await this.connect(peer), service, options);
  }

  /** Serves a connection that begins with a preamble. */
  async accept(tcp: Socket): Promise<void> {
    const preamble = await readPreamble(ignoreErrors(tcp));

    if (preamble?.kind === 'channel') this.#channels.accept(tcp);
    else if (preamble?.kind === 'ticket') this.#connector.redeem(preamble.ticket, tcp);
    else if (preamble?.kind === 'busy') this.#busyReceiver.accept(tcp, preamble.signal);
    else if (preamble?.kind === 'proof' || preamble?.kind === 'key') this.#host.onKeyPreamble(preamble, tcp);
    else if (preamble && this.#table.has(preamble.channel))
      this.#host.onStream(preamble.service, { tcp, channel: preamble.channel });
    else tcp.destroy();
  }

  /** Chooses the receivers of this peer's busy signals. In a large system those that it talks to come first. */
  planSignals(generation: number, isInUse: (address: string) => boolean): SignalPlan {
    const isDirect = ({ name }: Member): boolean => (this.#table.usable(name)?.kind ?? 'direct') === 'direct';
    const direct = this.#ring.filter(isDirect);
    const relays = direct.length < this.#ring.length ? busyRelaysMax : 0;

    const targets = direct
      .sort((a, b) => Number(isInUse(b.address)) - Number(isInUse(a.address)))
      .slice(0, busyTargetsMax)
      .map(({ address }, place) => ({ address, mustRelay: place < relays }));
    return { peer: this.#members.self, generation, secrets: this.#signalSecrets(), targets };
  }

  /** The peers that answer late. Empty if there are several and all do, because the cause may be this peer. */
  get slowPeers(): readonly string[] {
    const monitored = this.#table.paths.best.map(({ peer }) => peer);
    const slow = monitored.filter((peer) => this.#table.isSlow(peer));
    return slow.length > 1 && slow.length === monitored.length ? [] : slow;
  }

  get clocks(): Channels['clocks'] {
    return this.#channels.clocks;
  }

  /** The state of the links that this peer monitors. */
  get links(): readonly LinkState[] {
    const { diallers } = this.#channels;
    return this.#ring
      .filter(({ name }) => this.#finder.isWanted(name))
      .map(({ name }) => ({
        to: name,
        path: this.#table.usable(name),
        dialError: this.#finder.dialErrorOf(name),
        seenAs: diallers.get(name),
      }));
  }

  /** Returns the links of another peer; undefined if it does not answer. */
  async linksOf(peer: string): Promise<readonly LinkState[] | undefined> {
    const reply = await this.#channels.query(await this.#awaitPath(peer), { kind: 'links' });
    return reply.kind === 'links' ? reply.links : undefined;
  }

  /** Asks a peer whether programs on its machine can connect from an IP address. */
  async hasAddress(peer: string, address: string): Promise<'yes' | 'no' | 'no answer' | 'no path'> {
    const path = await this.#awaitPath(peer);
    if (path === undefined) return 'no path';

    const reply = await this.#channels.query(path, { kind: 'hasAddress', address });
    if (reply.kind !== 'ownership') return 'no answer';
    return reply.isOwn ? 'yes' : 'no';
  }

  /** Closes all channels, and with them their streams. The next tick opens new ones. */
  disconnect(): void {
    this.#channels.closeAll();
  }

  /** Closes the connections that this peer has dialled. The owner of the port closes those that it has accepted. */
  close(): void {
    this.#isClosed = true;
    clearInterval(this.#timer);
    this.#finder.reconcile([]);
    this.#connector.close();
    this.streams.follow(noPaths);
  }

  #signalSecrets(): Secrets {
    const { systemId } = this.#members;
    const key = this.#credential?.keys.authority.key.trim() ?? 'without TLS';
    const [current, replaced] = this.#signalKeys.update(key, performance.now());

    return [`${systemId} ${current}`, `${systemId} ${replaced}`];
  }

  #onBusy(peer: string, turn: number): void {
    const member = this.#members.others.get(peer);
    if (member === undefined) return;

    this.#table.onBusy(peer);
    this.#host.onBusy(member.address, turn);
  }

  #relayBusy(peer: string, turn: number): void {
    for (const path of this.#table.paths.best)
      if (path.peer !== peer) this.#channels.send(path, { kind: 'busy', peer, turn });
  }

  #tick(): void {
    this.#channels.tick();
    this.#undialledMs = this.#channels.diallers.size === 0 ? this.#undialledMs + channelTickMs : 0;
    for (const [peer, atMs] of this.#demands) if (performance.now() - atMs > demandMs) this.#demands.delete(peer);

    this.#findPaths();
    this.#publish();
  }

  #findPaths(): void {
    // Others reach a peer that cannot be dialled only over the channels that it opens.
    const neighbours = this.#undialledMs >= undialledMs ? this.#ring.length : neighboursMax;
    const isWanted = ({ name }: Member, place: number): boolean =>
      place < neighbours || this.#demands.has(name) || this.#hasStreams(this.#table.usable(name)?.channel);
    this.#finder.reconcile(this.#ring.filter(isWanted));
  }

  #publish(): void {
    if (this.#isClosed) return;

    const { paths } = this.#table;
    this.streams.follow(paths);
    this.#host.onPaths(paths);
  }

  #hasStreams(channel: string | undefined): boolean {
    return channel !== undefined && (this.streams.isUsing(channel) || this.#host.isUsedElsewhere(channel));
  }

  #isUsed(channel: string, peer: string): boolean {
    const path = this.#table.usable(peer);
    const isBest = path?.channel === channel && this.#finder.isWanted(peer);
    // A forwarded path needs the link to its third peer for each new stream.
    if (isBest && path.via !== undefined) this.demand(path.via);
    return isBest || this.#hasStreams(channel);
  }

  /** Waits only for the first search. Afterwards a missing path is a known failure, and the caller may go elsewhere. */
  async #awaitPath(peer: string): Promise<Path | undefined> {
    this.demand(peer);

    const endMs = performance.now() + stepMsMax;
    while (this.#finder.isPending(peer) && performance.now() < endMs) await pause(pathPollMs);
    return this.#table.usable(peer);
  }

  /** If the dial fails, the ticket of the other peer expires. */
  async #dialBack(peer: string, ticket: string): Promise<void> {
    const member = this.#members.others.get(peer);
    const tcp = member && (await this.#connector.dialBack(member, ticket).catch(() => undefined));
    if (tcp !== undefined) await this.accept(tcp);
  }

  async #answer(query: Query, kind: PathKind): Promise<Reply> {
    if (query.kind === 'links') return { kind: 'links', links: this.links };
    if (query.kind === 'hasAddress') {
      const isOwn = await isOwnAddress(query.address);
      return isOwn === undefined ? refused : { kind: 'ownership', isOwn };
    }
    if (kind === 'forwarded') return refused;

    this.demand(query.peer);
    if (query.kind === 'forward') return this.#connector.forwardTo(query.peer);

    const link = this.#table.link(query.peer);
    const isOffered = link !== undefined && this.#table.hasLinkFor(query.peer, offeredLinkMs);
    return isOffered ? { kind: 'reachable', roundTripMs: link.roundTripMs } : refused;
  }
}
