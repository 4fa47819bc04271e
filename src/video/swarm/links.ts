import type { Bytes } from '../../foundation/base/index.ts';
import { TokenBucket } from '../stream/index.ts';
import type { Connection, ViewerHost } from './host.ts';
import {
  connectionsBurst,
  connectionsPerSecond,
  connectMs,
  evictableMs,
  idleMs,
  keepAliveMs,
  linkMessagesPerSecond,
  linksMax,
  pendingMessagesMax,
  redialMs,
  redialMsMax,
  rememberedMax,
  signalsPerSecond,
  silentMs,
} from './limits.ts';
import type { LinkMessage, Run } from './messages.ts';
import { type Grant, openSignal, type Signal, signalFormat, type Ticket } from './ticket.ts';

/** The connection to another viewer. */
export interface Link {
  readonly id: string;
  readonly connection: Connection;
  readonly nonce: number;
  readonly isCaller: boolean;
  /** Whether it was opened to a parent or a remote source, and not for the exchange within a site. */
  readonly isBetweenSites: boolean;
  readonly createdMs: number;
  /** The messages that wait for it to open. */
  readonly pending: LinkMessage[];
  readonly messageLimit: TokenBucket;
  readonly uploadLimit: TokenBucket;
  /** Whether the other viewer's ticket names the same site; undefined until its offer or answer has arrived. */
  isLocal: boolean | undefined;
  /** From the other viewer's ticket for a private stream. */
  grant: Grant | undefined;
  isOpen: boolean;
  heardMs: number;
  sentMs: number;
  usedMs: number;
  /** Its complete segments. The rendition is -1 until it has sent them. */
  has: { readonly rendition: number; readonly runs: readonly Run[] };
  /** It is not asked for pieces until then. */
  slowUntilMs: number;
}

/** The keys and the ticket of this viewer. */
export interface Credentials {
  readonly streamKey: Bytes;
  readonly secretKey: Bytes;
  readonly ticket: Ticket;
  readonly signedTicket: Bytes;
}

export interface LinksHost {
  /** Whether viewers of other sites may connect. */
  readonly allowsRemote: boolean;
  admits(grant: Grant | undefined): boolean;
  sendSignal(to: string, signal: Bytes, isLocal: boolean): void;
  /** Whether a link stays open although it is idle. */
  isNeeded(id: string): boolean;
  onOpen(link: Link): void;
  onMessage(link: Link, message: LinkMessage): void;
  /** The link has closed, or could not be opened. */
  onClose(id: string, wasOpen: boolean): void;
}

/** Opens links to other viewers on demand. The sender of a message is the owner of the link's ticket (TV-3). */
export class Links {
  readonly #world: ViewerHost;
  readonly #host: LinksHost;
  readonly #credentials: Credentials;
  readonly #links = new Map<string, Link>();
  /** Viewers that are not called until some time. A banned one is not answered either. */
  readonly #pauses = new Map<string, { readonly untilMs: number; readonly pauseMs: number }>();
  readonly #connectionLimit = new TokenBucket();
  readonly #signalLimit = new TokenBucket();

  constructor(world: ViewerHost, host: LinksHost, credentials: Credentials) {
    this.#world = world;
    this.#host = host;
    this.#credentials = credentials;
  }

  get open(): Link[] {
    return [...this.#links.values()].filter(({ isOpen }) => isOpen);
  }

  get(id: string): Link | undefined {
    return this.#links.get(id);
  }

  /** Returns the link to a viewer, which may still be opening; undefined if that viewer cannot be called now. */
  connect(id: string, isBetweenSites: boolean): Link | undefined {
    const known = this.#links.get(id);
    if (known !== undefined || id === this.#credentials.ticket.id) return known;
    if ((this.#pauses.get(id)?.untilMs ?? 0) > this.#world.nowMs()) return undefined;
    const link = this.#create(id, { nonce: Math.floor(this.#world.fraction() * 2 ** 32), isBetweenSites }, true);
    link?.connection.offer((sdp) => this.#signal(link, sdp));
    return link;
  }

  send(link: Link, message: LinkMessage): void {
    if (!link.isOpen) {
      if (link.pending.length < pendingMessagesMax) link.pending.push(message);
      return;
    }
    if (!this.#host.admits(link.grant)) return;

    link.sentMs = this.#world.nowMs();
    if (isUse(message)) link.usedMs = link.sentMs;
    link.connection.send(message);
  }

  onSignal(signed: Bytes): void {
    const { streamKey, ticket } = this.#credentials;
    if (!this.#signalLimit.take(this.#world.nowMs(), 1, signalsPerSecond, 2 * signalsPerSecond)) return;

    const [signal, sender] = openSignal(this.#world.cryptography, streamKey, signed) ?? [];
    if (signal?.to !== ticket.id || sender === undefined || sender.id === ticket.id) return;

    const isLocal = sender.site === ticket.site;
    if (this.#pauses.get(sender.id)?.untilMs === Number.POSITIVE_INFINITY) return;
    if (!isLocal && !this.#host.allowsRemote) return;
    if (!this.#host.admits(sender.grant)) return;
    if (signal.isOffer) return this.#answer(sender, signal, isLocal);

    const link = this.#links.get(sender.id);
    if (!link?.isCaller || link.nonce !== signal.nonce) return;
    if (link.isLocal !== undefined) return link.connection.addCandidates?.(signal.sdp);

    link.isLocal = isLocal;
    link.grant = sender.grant;
    link.connection.accept(signal.sdp);
  }

  /** The viewer has sent forged data. */
  ban(link: Link): void {
    this.#world.onDebug?.(`banned viewer ${link.id}, which sent forged data`);
    this.#pause(link.id, Number.POSITIVE_INFINITY);
    this.#drop(link);
  }

  tick(): void {
    const nowMs = this.#world.nowMs();
    for (const link of this.#links.values()) {
      if (!link.isOpen) {
        if (nowMs - link.createdMs > connectMs) this.#drop(link);
      } else if (nowMs - link.heardMs > silentMs || !this.#host.admits(link.grant)) this.#drop(link);
      else if (link.isCaller && nowMs - link.usedMs > idleMs && !this.#host.isNeeded(link.id)) this.#drop(link);
      else if (nowMs - link.sentMs >= keepAliveMs) this.send(link, { kind: 'keepAlive' });
    }
  }

  close(): void {
    for (const link of this.#links.values()) this.#drop(link);
  }

  #answer({ id, grant }: Ticket, offer: Signal, isLocal: boolean): void {
    const known = this.#links.get(id);
    if (known?.nonce === offer.nonce) return known.connection.addCandidates?.(offer.sdp);

    // If both call at once, the offer of the lower id wins.
    if (known?.isCaller && known.isLocal === undefined && this.#credentials.ticket.id < id) return;

    if (known?.isOpen) this.#drop(known);
    else known?.connection.close();
    this.#links.delete(id);

    const link = this.#create(id, offer, false);
    if (link === undefined) return known?.isOpen === false ? this.#host.onClose(id, false) : undefined;

    link.isLocal = isLocal;
    link.grant = grant;
    link.pending.push(...(known?.pending ?? []));
    link.connection.answer(offer.sdp, (sdp) => this.#signal(link, sdp));
  }

  #create(
    id: string,
    { nonce, isBetweenSites }: Pick<Signal, 'nonce' | 'isBetweenSites'>,
    isCaller: boolean,
  ): Link | undefined {
    const nowMs = this.#world.nowMs();
    if (!this.#makeRoom(nowMs) || !this.#connectionLimit.take(nowMs, 1, connectionsPerSecond, connectionsBurst))
      return undefined;

    const connection = this.#world.createConnection(isBetweenSites, {
      onOpen: () => this.#onOpen(link),
      onMessage: (message) => this.#onMessage(link, message),
      onClose: () => this.#drop(link),
    });
    const link: Link = {
      id,
      connection,
      nonce,
      isCaller,
      isBetweenSites,
      createdMs: nowMs,
      pending: [],
      messageLimit: new TokenBucket(),
      uploadLimit: new TokenBucket(),
      isLocal: undefined,
      grant: undefined,
      isOpen: false,
      heardMs: nowMs,
      sentMs: nowMs,
      usedMs: nowMs,
      has: { rendition: -1, runs: [] },
      slowUntilMs: 0,
    };
    this.#links.set(id, link);
    return link;
  }

  /** Closes the least recently used link if all are taken. */
  #makeRoom(nowMs: number): boolean {
    if (this.#links.size < linksMax) return true;
    const idle = this.open.filter(({ id, usedMs }) => nowMs - usedMs > evictableMs && !this.#host.isNeeded(id));
    const [oldest] = idle.sort((a, b) => a.usedMs - b.usedMs);
    if (oldest !== undefined) this.#drop(oldest);
    return this.#links.size < linksMax;
  }

  #signal({ id, nonce, isCaller, isBetweenSites }: Link, sdp: string): void {
    const { secretKey, signedTicket } = this.#credentials;
    const signal = { ticket: signedTicket, to: id, nonce, isOffer: isCaller, isBetweenSites, sdp };
    this.#host.sendSignal(id, signalFormat.sign(this.#world.cryptography, secretKey, signal), !isBetweenSites);
  }

  #onOpen(link: Link): void {
    if (link.isOpen) return;
    link.isOpen = true;
    link.heardMs = link.usedMs = this.#world.nowMs();
    this.#pauses.delete(link.id);
    for (const message of link.pending.splice(0)) this.send(link, message);
    this.#host.onOpen(link);
  }

  #onMessage(link: Link, message: LinkMessage): void {
    // The first message may overtake the event that the channel is open.
    this.#onOpen(link);
    link.heardMs = this.#world.nowMs();
    if (isUse(message)) link.usedMs = link.heardMs;
    const isMedia = message.kind === 'piece' || message.kind === 'group';
    if (isMedia || link.messageLimit.take(link.heardMs, 1, linkMessagesPerSecond, linkMessagesPerSecond))
      this.#host.onMessage(link, message);
  }

  #drop(link: Link): void {
    if (this.#links.get(link.id) !== link) return;
    this.#links.delete(link.id);
    link.connection.close();
    const before = this.#pauses.get(link.id)?.pauseMs ?? redialMs / 2;
    if (!link.isOpen && Number.isFinite(before)) this.#pause(link.id, Math.min(2 * before, redialMsMax));
    this.#host.onClose(link.id, link.isOpen);
  }

  #pause(id: string, pauseMs: number): void {
    this.#pauses.set(id, { untilMs: this.#world.nowMs() + pauseMs, pauseMs });
    if (this.#pauses.size > rememberedMax) this.#pauses.delete(this.#pauses.keys().next().value!);
  }
}

function isUse({ kind }: LinkMessage): boolean {
  return kind !== 'keepAlive' && kind !== 'have';
}
