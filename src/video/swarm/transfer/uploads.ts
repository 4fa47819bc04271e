import type { Timeout } from '../../../foundation/world/index.ts';
import { pieceBytes, stripeCount, stripeOf, stripes, TokenBucket } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import {
  copiesMax,
  localCopiesMax,
  probedMax,
  pullBurstShare,
  pullRetryMs,
  queuedBytesMax,
  slotRetryMs,
  unconfirmedUploadMsMax,
  uplinkQueueMs,
  uploadBurstSeconds,
  uploadWaitMsMax,
} from '../limits.ts';
import type { Link, Links } from '../links.ts';
import type { LinkMessage, Piece } from '../messages.ts';
import type { Segment, Segments } from './segments.ts';
import { Uplink } from './uplink.ts';
import { type Burst, UploadQueue } from './uploadQueue.ts';

type Message<Kind> = Extract<LinkMessage, { kind: Kind }>;

/** Why a piece is sent: it has just arrived, a child or a viewer of a file lacks it, or a live neighbour asks for it. */
type Reason = 'push' | 'backlog' | 'pull';

export interface UploadsHost {
  readonly isLive: boolean;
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
  #askedMs = 0;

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
    this.#ping(link);
    for (const segment of this.#segments.from(rendition, from)) {
      this.#links.send(link, { kind: 'announce', announcement: segment.announcement.signed });
      for (let index = 0; index < segment.pieces.length; index++)
        if (segment.stripeOf(index) === stripe) this.#enqueue([link], segment.pieceAt(index), 'backlog');
    }
  }

  unsubscribe(link: Link, stripe: number): void {
    this.#children[stripe]?.delete(link);
    this.#queue.remove((other, piece) => other === link && stripeOf(piece.sequence, piece.index) === stripe);
  }

  onClose(id: string): void {
    for (const children of this.#children)
      for (const link of children.keys()) if (link.id === id) children.delete(link);
    this.#queue.remove((link) => link.id === id);
  }

  onPong(link: Link, { number, arrivedMs }: Message<'pong'>): void {
    this.#uplink.onPong(link, number, arrivedMs);
    if (!this.#queue.isEmpty) this.#drain();
  }

  onWant(link: Link, { rendition, sequence, pieces }: Message<'want'>): void {
    const segment = this.#segments.get(rendition, sequence);
    for (const index of new Set(pieces))
      this.#enqueue([link], segment?.pieceAt(index), this.#host.isLive ? 'pull' : 'backlog');
  }

  onAnnouncement({ announcement }: Segment): void {
    const links = new Set<Link>();
    for (const children of this.#children)
      for (const [link, { rendition }] of children) if (rendition === announcement.rendition) links.add(link);
    for (const link of links) this.#links.send(link, { kind: 'announce', announcement: announcement.signed });
  }

  onPiece(piece: Piece): void {
    const links: Link[] = [];
    for (const [link, { rendition, from }] of this.#children[stripeOf(piece.sequence, piece.index)]!)
      if (rendition === piece.rendition && from <= piece.sequence) links.push(link);
    this.#enqueue(links, piece, 'push');
  }

  tick(): void {
    const nowMs = this.#world.nowMs();
    if (this.slots > 0) this.#hadSlotsMs = nowMs;
    else if (nowMs - this.#hadSlotsMs > slotRetryMs) this.#uplink.reset();
  }

  #sendBurst({ links, piece, burstShare }: Burst): void {
    const allowed = links.filter((link) => this.#maySend(link, piece, burstShare));
    const bytes = allowed.length * piece.bytes.length;
    if (bytes === 0) return;

    const probed = this.#toProbe(allowed, piece);
    for (const link of probed) this.#ping(link);
    for (const link of allowed) this.#links.send(link, piece);
    this.#host.onUploaded(bytes);

    const isRemote = allowed.some(({ isLocal }) => !isLocal);
    if (isRemote) this.#uplink.onSent(bytes, this.#world.nowMs(), this.#host.streamRate());
    for (const link of probed) this.#ping(link, bytes);
    if (isRemote && probed.length === 0) this.#ping(allowed[Math.floor(this.#world.fraction() * allowed.length)]!);
  }

  #ping(link: Link, burstBytes?: number): void {
    this.#links.send(link, { kind: 'ping', number: this.#uplink.probe(link, this.#world.nowMs(), burstBytes) });
  }

  /** The child that was asked may be slow or gone. Links that have been quiet for long answer soonest. */
  #askOthers(nowMs: number): void {
    if (nowMs - this.#askedMs < unconfirmedUploadMsMax) return;

    this.#askedMs = nowMs;
    const remote = this.#links.open.filter(({ isLocal }) => !isLocal);
    for (const link of remote.sort((a, b) => a.sentMs - b.sentMs).slice(0, probedMax)) this.#ping(link);
  }

  /** The first piece of the stripe with the most children measures the uplink, at some of them in turn. */
  #toProbe(links: readonly Link[], { index, sequence, bytes }: Piece): readonly Link[] {
    const isLargest = this.#children.every(({ size }) => size <= 1.25 * links.length);
    if (index >= stripeCount || bytes.length < pieceBytes || !isLargest) return [];

    return links.filter((_, i) => (i + sequence * probedMax) % links.length < probedMax);
  }

  /** Takes the piece from the upload limit (TV-7). */
  #maySend(link: Link, piece: Piece, burstShare: number): boolean {
    if (!this.#host.mayUpload || link.connection.queuedBytes > queuedBytesMax) return false;
    const rate = (link.isLocal ? localCopiesMax : copiesMax) * this.#host.streamRate();
    const limit = link.isLocal ? link.uploadLimit : this.#remoteLimit;
    return limit.take(this.#world.nowMs(), piece.bytes.length, rate, rate * uploadBurstSeconds * burstShare);
  }

  /** Links within the site are fast. Pieces for other sites wait in a queue. */
  #enqueue(links: readonly Link[], piece: Piece | undefined, reason: Reason): void {
    if (piece === undefined || links.length === 0) return;

    const remote = links.filter(({ isLocal }) => !isLocal);
    const untilMs = this.#world.nowMs() + (reason === 'pull' ? pullRetryMs : uploadWaitMsMax);
    if (remote.length < links.length)
      this.#sendBurst({ links: links.filter(({ isLocal }) => isLocal), piece, burstShare: 1, untilMs });
    if (remote.length === 0) return;

    this.#queue.add(
      { links: remote, piece, burstShare: reason === 'pull' ? pullBurstShare : 1, untilMs },
      reason === 'push',
    );
    // Not only by the timer, which a hidden tab delays.
    this.#drain();
  }

  /** Sends at the rate of the uplink. A queue in the router would also delay this viewer's own requests. */
  #drain(): void {
    const nowMs = this.#world.nowMs();
    while (this.#uplink.busyMs(nowMs) < uplinkQueueMs && !this.#uplink.isBlocked(nowMs)) {
      const burst = this.#queue.take(nowMs);
      if (burst === undefined) break;
      this.#sendBurst(burst);
    }

    if (this.#uplink.isBlocked(nowMs)) this.#askOthers(nowMs);
    this.#queue.dropExpired(nowMs);

    this.#timeout?.cancel();
    const waitMs = Math.max(uplinkQueueMs, this.#uplink.busyMs(nowMs)) - uplinkQueueMs / 2;
    this.#timeout = this.#queue.isEmpty ? undefined : this.#world.after(waitMs, () => this.#drain());
  }
}
