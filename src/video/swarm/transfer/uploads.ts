import type { Timeout } from '../../../world/index.ts';
import { pieceBytes, stripeCount, stripeOf, stripes, TokenBucket } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import {
  copiesMax,
  localCopiesMax,
  queuedBytesMax,
  slotRetryMs,
  uplinkQueueMs,
  uploadBurstSeconds,
  uploadWaitMsMax,
} from '../limits.ts';
import type { Link, Links } from '../links.ts';
import type { LinkMessage, Piece } from '../messages.ts';
import type { Segment, Segments } from './segments.ts';
import { Uplink } from './uplink.ts';
import { UploadQueue } from './uploadQueue.ts';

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
  readonly #queue = new UploadQueue();
  #timeout: Timeout | undefined;
  #hadSlotsMs = 0;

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
    return this.#uplink.hopMs(this.slots);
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
    for (const segment of this.#segments.from(rendition, from)) {
      this.#links.send(link, { kind: 'announce', announcement: segment.announcement.signed });
      for (let index = stripe; index < segment.pieces.length; index += stripeCount)
        this.#enqueue([link], segment.pieceAt(index), false);
    }
  }

  unsubscribe(link: Link, stripe: number): void {
    this.#children[stripe]?.delete(link);
    this.#queue.remove((other, piece) => other === link && stripeOf(piece.index) === stripe);
  }

  onClose(id: string): void {
    for (const children of this.#children)
      for (const link of children.keys()) if (link.id === id) children.delete(link);
    this.#queue.remove((link) => link.id === id);
  }

  onPong(link: Link, { number, arrivedMs }: Message<'pong'>): void {
    this.#uplink.onPong(link.id, number, arrivedMs);
  }

  onWant(link: Link, { rendition, sequence, pieces }: Message<'want'>): void {
    const segment = this.#segments.get(rendition, sequence);
    for (const index of new Set(pieces)) this.#enqueue([link], segment?.pieceAt(index), false);
  }

  onAnnouncement({ announcement }: Segment): void {
    const links = new Set<Link>();
    for (const children of this.#children)
      for (const [link, { rendition }] of children) if (rendition === announcement.rendition) links.add(link);
    for (const link of links) this.#links.send(link, { kind: 'announce', announcement: announcement.signed });
  }

  onPiece(piece: Piece): void {
    const links: Link[] = [];
    for (const [link, { rendition, from }] of this.#children[stripeOf(piece.index)]!)
      if (rendition === piece.rendition && from <= piece.sequence) links.push(link);
    const newest = this.#segments.timelines[piece.rendition]!.newest!;
    this.#enqueue(links, piece, piece.sequence >= newest.sequence - 1);
  }

  tick(): void {
    const nowMs = this.#world.nowMs();
    if (this.slots > 0) this.#hadSlotsMs = nowMs;
    else if (nowMs - this.#hadSlotsMs > slotRetryMs) this.#uplink.reset();
  }

  #sendBurst(links: readonly Link[], piece: Piece): void {
    const allowed = links.filter((link) => this.#maySend(link, piece));
    const bytes = allowed.length * piece.bytes.length;
    if (bytes === 0) return;
    // The first piece of each stripe measures the uplink.
    const probed =
      piece.index < stripeCount && bytes >= pieceBytes ? allowed[piece.sequence % allowed.length] : undefined;
    if (probed) this.#links.send(probed, { kind: 'ping', number: this.#uplink.probe(probed.id, 0) });
    for (const link of allowed) this.#links.send(link, piece);
    if (probed) this.#links.send(probed, { kind: 'ping', number: this.#uplink.probe(probed.id, bytes) });
    if (allowed.some(({ isLocal }) => !isLocal))
      this.#uplink.onSent(bytes, this.#world.nowMs(), this.#host.streamRate());
    this.#host.onUploaded(bytes);
  }

  /** Takes the piece from the upload limit (TV-7). */
  #maySend(link: Link, piece: Piece): boolean {
    if (!this.#host.mayUpload || link.connection.queuedBytes > queuedBytesMax) return false;
    const rate = (link.isLocal ? localCopiesMax : copiesMax) * this.#host.streamRate();
    const limit = link.isLocal ? link.uploadLimit : this.#remoteLimit;
    return limit.take(this.#world.nowMs(), piece.bytes.length, rate, rate * uploadBurstSeconds);
  }

  /** Links within the site are fast. Pieces for other sites wait in a queue. */
  #enqueue(links: readonly Link[], piece: Piece | undefined, isUrgent: boolean): void {
    if (piece === undefined || links.length === 0) return;
    const remote = links.filter(({ isLocal }) => !isLocal);
    if (remote.length < links.length)
      this.#sendBurst(
        links.filter(({ isLocal }) => isLocal),
        piece,
      );
    if (remote.length === 0) return;
    this.#queue.add({ links: remote, piece, untilMs: this.#world.nowMs() + uploadWaitMsMax }, isUrgent);
    // Not only by the timer, which a hidden tab delays.
    this.#drain();
  }

  /** Sends at the rate of the uplink. A queue in the router would also delay this viewer's own requests. */
  #drain(): void {
    const nowMs = this.#world.nowMs();
    while (this.#uplink.busyMs(nowMs) < uplinkQueueMs) {
      const burst = this.#queue.take(nowMs);
      if (burst === undefined) break;
      this.#sendBurst(burst.links, burst.piece);
    }
    this.#timeout?.cancel();
    const waitMs = this.#uplink.busyMs(nowMs) - uplinkQueueMs / 2;
    this.#timeout = this.#queue.isEmpty ? undefined : this.#world.after(waitMs, () => this.#drain());
  }
}
