import { type Bytes, bytesEqual } from '../../foundation/base/index.ts';
import {
  type Announcement,
  bytesOfHex,
  type Cryptography,
  hexOf,
  keyBytes,
  piecesOf,
  type StreamInfo,
  stripeCount,
  stripeOf,
  TokenBucket,
} from '../stream/index.ts';
import {
  type Channel,
  type Grant,
  type HubMessage,
  idDigits,
  queuedBytesMax,
  type Report,
  resumptionFormat,
  type Subscription,
  type Ticket,
  ticketFormat,
  type ViewerMessage,
} from '../swarm/index.ts';
import {
  backlogSegments,
  pushBurstSeconds,
  pushCopiesMax,
  viewerMessagesBurst,
  viewerMessagesPerSecond,
} from './limits.ts';
import type { HubEvent, HubOrder } from './messages.ts';

export interface HubHost {
  readonly cryptography: Cryptography;
  /** The secret key of the stream. */
  readonly secretKey: Bytes;
  info(): StreamInfo;
  nowMs(): number;
  wallMs(): number;
  /** Returns this number of random hexadecimal digits. Viewers must not be able to predict them. */
  randomHex(digits: number): string;
  /** The event may be dropped while there is no coordinator. */
  toCoordinator(event: HubEvent): void;
}

/** The events of a viewer's WebSocket. */
export interface SocketListener {
  onMessage(message: ViewerMessage): void;
  onClose(): void;
}

interface Socket {
  readonly channel: Channel<HubMessage>;
  readonly site: string;
  readonly grant: Grant | undefined;
  readonly messageLimit: TokenBucket;
  readonly pushLimit: TokenBucket;
  /** By stripe. */
  readonly subscriptions: Map<number, Extract<Subscription, { kind: 'subscribe' }>>;
  ticket: Ticket | undefined;
  report: Report | undefined;
  isClosed: boolean;
}

interface PublishedSegment {
  readonly announcement: Announcement;
  readonly pieces: readonly Bytes[];
}

/**
 * Serves the WebSockets of one stream on one peer. It signs tickets, pushes stripes to the first viewers, and passes
 * messages to and from the coordinator. Pushing goes on without a coordinator.
 */
export class Hub {
  readonly #host: HubHost;
  /** By the id of the viewer. */
  readonly #sockets = new Map<string, Socket>();
  readonly #subscribers = new Set<Socket>();
  /** By rendition, the oldest first. */
  readonly #backlog = new Map<number, readonly PublishedSegment[]>();

  constructor(host: HubHost) {
    this.#host = host;
  }

  /** `network` is the name of a site, a public IPv4 address, or the /64 prefix of an IPv6 address. */
  siteOf(network: string): string {
    const { cryptography, secretKey } = this.#host;
    const keyed = Uint8Array.from([...secretKey, ...Array.from(network, (letter) => letter.charCodeAt(0))]);
    return hexOf(cryptography.hash(keyed).subarray(0, 8));
  }

  /** A private stream needs `grant`. The caller closes the socket when that ends. */
  accept(network: string, channel: Channel<HubMessage>, grant?: Grant): SocketListener {
    const socket: Socket = {
      channel,
      site: this.siteOf(network),
      grant,
      messageLimit: new TokenBucket(),
      pushLimit: new TokenBucket(),
      subscriptions: new Map(),
      ticket: undefined,
      report: undefined,
      isClosed: false,
    };
    return { onMessage: (message) => this.#receive(socket, message), onClose: () => this.#close(socket) };
  }

  /** A new live segment is on this peer. */
  publish(announcement: Announcement, bytes: Bytes): void {
    const segment = { announcement, pieces: piecesOf(bytes) };
    const { rendition, sequence } = announcement;
    const others = (this.#backlog.get(rendition) ?? []).filter((one) => one.announcement.sequence !== sequence);
    this.#backlog.set(rendition, [...others, segment].slice(-backlogSegments));
    for (const socket of this.#subscribers) this.#push(socket, segment, (stripe) => socket.subscriptions.get(stripe));
  }

  /** A new connection to the coordinator is open. It gets the last report of each viewer. */
  onCoordinator(): void {
    for (const [viewer, { ticket, report }] of this.#sockets)
      if (report !== undefined)
        this.#host.toCoordinator({ kind: 'request', viewer, site: ticket!.site, request: report });
  }

  onOrder({ viewer, order }: HubOrder): void {
    const socket = this.#sockets.get(viewer);
    if (socket === undefined) return;

    const { report } = socket;
    if (order.kind === 'assign' && report?.rendition === order.rendition && report.parents[order.stripe] !== undefined)
      socket.report = { ...report, parents: report.parents.with(order.stripe, order.parent) };
    if (socket.channel.queuedBytes > 2 * queuedBytesMax) this.#close(socket);
    else socket.channel.send(order);
  }

  #receive(socket: Socket, message: ViewerMessage): void {
    if (socket.isClosed) return;

    const { ticket, messageLimit } = socket;
    const isAllowed = messageLimit.take(this.#host.nowMs(), 1, viewerMessagesPerSecond, viewerMessagesBurst);
    if (!isAllowed || (ticket === undefined) !== (message.kind === 'hello')) return this.#close(socket);
    if (message.kind === 'hello') return this.#welcome(socket, message);
    if (message.kind === 'subscribe' || message.kind === 'unsubscribe') return this.#subscribe(socket, message);

    if (message.kind === 'report') {
      if (message.parents.length > stripeCount) return this.#close(socket);
      socket.report = message;
    }

    this.#host.toCoordinator({ kind: 'request', viewer: ticket!.id, site: ticket!.site, request: message });
  }

  #welcome(socket: Socket, { publicKey, resumption }: Extract<ViewerMessage, { kind: 'hello' }>): void {
    const { cryptography, secretKey, randomHex } = this.#host;
    const { site, grant } = socket;
    const ticket = resumption ? this.#resumed(resumption) : { id: randomHex(idDigits), site, publicKey, grant };
    if (ticket === undefined || publicKey.length !== keyBytes || !bytesEqual(ticket.publicKey, publicKey))
      return this.#close(socket);

    // A ticket is bound to the link with which it was issued.
    if (ticket.grant?.series !== grant?.series || ticket.grant?.expiresAtMs !== grant?.expiresAtMs)
      return this.#close(socket);

    const earlier = this.#sockets.get(ticket.id);
    if (earlier !== undefined) this.#close(earlier);
    socket.ticket = ticket;
    this.#sockets.set(ticket.id, socket);
    socket.channel.send({
      kind: 'welcome',
      wallMs: grant && this.#host.wallMs(),
      ticket: ticketFormat.sign(cryptography, secretKey, ticket),
      resumption: resumption ?? resumptionFormat.sign(cryptography, secretKey, ticket),
    });
  }

  #resumed(resumption: Bytes): Ticket | undefined {
    const { cryptography, info } = this.#host;
    const ticket = resumptionFormat.read(resumption);
    return ticket && resumptionFormat.isSignedBy(cryptography, bytesOfHex(info().publicKey), resumption)
      ? ticket
      : undefined;
  }

  #subscribe(socket: Socket, message: Subscription): void {
    if (message.kind === 'unsubscribe') socket.subscriptions.delete(message.stripe);
    else if (message.stripe < stripeCount) {
      socket.subscriptions.set(message.stripe, message);
      for (const segment of this.#backlog.get(message.rendition) ?? [])
        this.#push(socket, segment, (stripe) => (stripe === message.stripe ? message : undefined));
    }
    if (socket.subscriptions.size > 0) this.#subscribers.add(socket);
    else this.#subscribers.delete(socket);
  }

  #push(socket: Socket, segment: PublishedSegment, subscriptionOf: Socket['subscriptions']['get']): void {
    const { rendition, epoch, sequence, signed } = segment.announcement;
    const isWanted = (stripe: number): boolean => {
      const subscription = subscriptionOf(stripe);
      return subscription?.rendition === rendition && subscription.from <= sequence;
    };

    const { channel, pushLimit } = socket;
    if (![...socket.subscriptions.keys()].some(isWanted) || channel.queuedBytes > queuedBytesMax) return;

    const rate = (pushCopiesMax * Math.max(...this.#host.info().renditions.map(({ bandwidth }) => bandwidth))) / 8;
    const nowMs = this.#host.nowMs();
    channel.send({ kind: 'announce', announcement: signed });
    for (const [index, bytes] of segment.pieces.entries())
      if (isWanted(stripeOf(sequence, index)) && pushLimit.take(nowMs, bytes.length, rate, rate * pushBurstSeconds))
        channel.send({ kind: 'piece', rendition, epoch, sequence, index, bytes });
  }

  #close(socket: Socket): void {
    if (socket.isClosed) return;

    socket.isClosed = true;
    socket.channel.close();
    this.#subscribers.delete(socket);
    if (socket.ticket === undefined) return;

    this.#sockets.delete(socket.ticket.id);
    this.#host.toCoordinator({ kind: 'left', viewer: socket.ticket.id });
  }
}
