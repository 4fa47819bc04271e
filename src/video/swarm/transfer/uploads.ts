import { stripeCount, stripeOf, stripes, TokenBucket } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import { copiesMax, localCopiesMax, queuedBytesMax, uploadBurstSeconds } from '../limits.ts';
import type { Link, Links } from '../links.ts';
import type { LinkMessage, Piece } from '../messages.ts';
import type { Segment, Segments } from './segments.ts';
import { Uplink } from './uplink.ts';

type Message<Kind> = Extract<LinkMessage, { kind: Kind }>;

export interface UploadsHost {
  /** The rate of the current rendition, in bytes per second. */
  streamRate(): number;
  /** False on mobile data, for example. */
  readonly mayUpload: boolean;
  onUploaded(bytes: number): void;
}

/** Sends pieces to the children of a viewer as they arrive, and to neighbours on request, within its upload limits. */
export class Uploads {
  readonly #world: ViewerHost;
  readonly #host: UploadsHost;
  readonly #links: Links;
  readonly #segments: Segments;
  /** For each stripe the subscriptions by child. */
  readonly #children = stripes.map(() => new Map<Link, Message<'subscribe'>>());
  readonly #remoteLimit = new TokenBucket();
  readonly #uplink = new Uplink();

  constructor(world: ViewerHost, host: UploadsHost, links: Links, segments: Segments) {
    this.#world = world;
    this.#host = host;
    this.#links = links;
    this.#segments = segments;
  }

  get slots(): number {
    return this.#host.mayUpload ? this.#uplink.slots(this.#host.streamRate()) : 0;
  }

  get hopMs(): number {
    return this.#uplink.hopMs;
  }

  feeds(stripe: number): boolean {
    return this.#children[stripe]!.size > 0;
  }

  subscribe(link: Link, subscription: Message<'subscribe'>): void {
    const { rendition, stripe, from } = subscription;
    const children = this.#children[stripe];
    if (children === undefined) return;
    // A displaced child stays until its new parent is connected, so the slots may be exceeded for a moment.
    const used = this.#children.reduce((sum, { size }) => sum + size, 0);
    if (!children.has(link) && used >= 2 * this.slots) return this.#links.send(link, { kind: 'refuse', stripe });
    children.set(link, subscription);
    this.#ping(link);
    for (const segment of this.#segments.from(rendition, from)) {
      this.#links.send(link, { kind: 'announce', announcement: segment.announcement.signed });
      for (let index = stripe; index < segment.pieces.length; index += stripeCount)
        this.#send(link, segment.pieceAt(index));
    }
  }

  unsubscribe(link: Link, stripe: number): void {
    this.#children[stripe]?.delete(link);
    if (!this.#children.some((children) => children.has(link))) this.#uplink.remove(link.id);
  }

  onClose(id: string): void {
    for (const children of this.#children)
      for (const link of children.keys()) if (link.id === id) children.delete(link);
    this.#uplink.remove(id);
  }

  onPong(link: Link, number: number): void {
    this.#uplink.onPong(link.id, number, this.#world.nowMs());
  }

  onWant(link: Link, { rendition, sequence, pieces }: Message<'want'>): void {
    const segment = this.#segments.get(rendition, sequence);
    for (const index of new Set(pieces)) this.#send(link, segment?.pieceAt(index));
  }

  onAnnouncement({ announcement }: Segment): void {
    const links = new Set<Link>();
    for (const children of this.#children)
      for (const [link, { rendition }] of children) if (rendition === announcement.rendition) links.add(link);
    for (const link of links) this.#links.send(link, { kind: 'announce', announcement: announcement.signed });
  }

  onPiece(segment: Segment, piece: Piece): void {
    const stripe = stripeOf(piece.index);
    const children = this.#children[stripe]!;
    if (children.size === 0) return;
    const isLast = !segment.lacks(stripe);
    for (const [link, { rendition, from }] of children) {
      if (rendition !== piece.rendition || from > piece.sequence) continue;
      this.#send(link, piece);
      if (isLast) this.#ping(link);
    }
  }

  tick(): void {
    this.#uplink.tick(this.#world.nowMs());
  }

  #ping(link: Link): void {
    this.#links.send(link, { kind: 'ping', number: this.#uplink.probe(link.id, this.#world.nowMs()) });
  }

  #send(link: Link, piece: Piece | undefined): void {
    if (piece === undefined || !this.#host.mayUpload || link.connection.queuedBytes > queuedBytesMax) return;
    const [nowMs, { length }] = [this.#world.nowMs(), piece.bytes];
    const copies = link.isLocal ? localCopiesMax : Math.min(copiesMax, (this.slots + 1) / stripeCount);
    const rate = copies * this.#host.streamRate();
    const limit = link.isLocal ? link.uploadLimit : this.#remoteLimit;
    if (!limit.take(nowMs, length, rate, rate * uploadBurstSeconds)) return;
    this.#links.send(link, piece);
    this.#uplink.onSent(length, nowMs);
    this.#host.onUploaded(length);
  }
}
