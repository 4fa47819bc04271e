import { type Bytes, encode, parse } from '../../../foundation/base/index.ts';
import { isWithin, type Phase, type Place, type RingMessage } from '../../../foundation/overlay/ring/index.ts';
import type { ViewerHost } from '../host.ts';
import { connectMs, countMs, firstContactMs, joinMsMax, linkMessagesPerSecond } from '../limits.ts';
import type { Link, Links } from '../links.ts';
import { type Audience, type MediaMessage, mediaMessage } from '../messages.ts';
import { isId, keyOfStripe } from '../positions.ts';
import { DialPolicy } from './dialPolicy.ts';
import { type GroupMessage, RingNode, type RingNodeHost, topics } from './ringNode.ts';

export interface SiteRingHost {
  /** Checks and stores a message from the ring. Returns whether it may be passed on (TV-1). */
  onMedia(link: Link, message: MediaMessage): boolean;
  onOwnership(isOwned: (stripe: number) => boolean): void;
  onUploaded(bytes: number): void;
  count(): Audience;
}

/**
 * A viewer's place among the viewers of its site that watch the same live rendition. The owner of a stripe's key fetches
 * the stripe and broadcasts it. A viewer that is alone owns all stripes, and runs no components.
 */
export class SiteRing {
  readonly #world: ViewerHost;
  readonly #host: SiteRingHost;
  readonly #links: Links;
  readonly #id: string;
  readonly #rendition: number;
  readonly #policy = new DialPolicy((id) => this.#isConnected(id));
  #node: RingNode | undefined;
  #state: 'new' | 'joining' | 'placed' = 'new';
  #joinedMs = 0;
  #hasHeard = false;
  /** The contacts of a newcomer, until it has reached one. */
  #contacts: readonly string[] = [];
  #place: Place | undefined;
  #phase: Phase = 'gas';
  #counts: readonly Audience[] = [];
  #nextCountMs = 0;

  constructor(world: ViewerHost, host: SiteRingHost, parts: { links: Links; id: string; rendition: number }) {
    this.#world = world;
    this.#host = host;
    this.#links = parts.links;
    this.#id = parts.id;
    this.#rendition = parts.rendition;
  }

  get isPlaced(): boolean {
    return this.#state === 'placed';
  }

  get successor(): string | undefined {
    const id = this.#place?.successor?.id;
    return this.isPlaced && id !== this.#id ? id : undefined;
  }

  get hasOthers(): boolean {
    return this.isPlaced && (this.successor !== undefined || this.#phase !== 'gas');
  }

  /** Whether a broadcast may miss this viewer. */
  get isUnstable(): boolean {
    return this.#phase !== 'solid' && (this.hasOthers || this.#state === 'joining');
  }

  /** The sum over the ring. It is up to date only at the owner of stripe 0. */
  get audience(): Audience {
    const own = this.#host.count();
    const counts = this.hasOthers && this.#counts.length > 0 ? this.#counts : [own];
    // Other viewers may claim any number, and the sum must still fit into a report.
    const sum = (read: (one: Audience) => number | undefined): number =>
      Math.min(
        Number.MAX_SAFE_INTEGER,
        counts.reduce((total, one) => total + (read(one) ?? 0), 0),
      );

    return {
      viewers: counts.length,
      pieces: sum((one) => one.pieces),
      latePieces: sum((one) => one.latePieces),
      usage: own.usage && {
        milliCopies: sum((one) => one.usage?.milliCopies),
        stalledMs: sum((one) => one.usage?.stalledMs),
      },
    };
  }

  isNeighbour(id: string): boolean {
    return id === this.#place?.predecessor?.id || id === this.#place?.successor?.id;
  }

  /** A newcomer joins through the contacts. Later ones may be in other rings, which are merged. */
  onContacts(contacts: readonly string[]): void {
    if (this.#state === 'joining') return;
    if (this.isPlaced) {
      for (const id of contacts) this.#started().call((inlet) => inlet.meet({ id, address: id }));
      return;
    }

    if (contacts.length === 0) return this.#beAlone();

    this.#contacts = contacts;
    this.#state = 'joining';
    this.#joinedMs = this.#world.nowMs();
    this.#started(contacts).call(() => undefined);
  }

  onRing({ id }: Link, message: RingMessage): void {
    if ('self' in message && (message.self.id !== id || message.self.address !== id)) return;
    if (this.#state === 'new') return;
    this.#hasHeard = true;
    this.#started().call((inlet) => inlet.ring(id, this.#policy.filter(message, this.#world.nowMs())));
  }

  onGroup(link: Link, message: GroupMessage): void {
    if (message.kind === 'spread' && message.topic === topics.media) {
      const media = parse(mediaMessage, message.payload);
      if (!media.ok || !this.#host.onMedia(link, media.value) || message.timeoutMs > 0) return;
    } else {
      const isCount = message.kind !== 'spread' || (message.topic === topics.count && message.payload.length === 0);
      const rate = linkMessagesPerSecond;
      if (!isCount || !link.messageLimit.take(this.#world.nowMs(), 1, rate, rate)) return;
    }
    this.#node?.call((inlet) => inlet.group(link.id, message));
  }

  onClose(id: string, wasOpen: boolean): void {
    // Other links are also closed because they are idle. The next message opens them again, or fails.
    if (!wasOpen || this.isNeighbour(id)) this.#node?.call((inlet) => inlet.down(id));
  }

  broadcast(message: MediaMessage): void {
    if (!this.hasOthers) return;
    const payload: Bytes = encode(mediaMessage, message);
    this.#node?.call((inlet) => inlet.tell(payload));
  }

  tick(isCounting: boolean): void {
    const nowMs = this.#world.nowMs();
    if (this.#state === 'joining' && !this.#hasHeard && nowMs - this.#joinedMs > firstContactMs) this.#callContacts();

    const waitedMs = nowMs - this.#joinedMs;
    if (this.#state === 'joining' && waitedMs > (this.#hasHeard ? joinMsMax : connectMs)) this.#beAlone();
    if (!isCounting || !this.hasOthers || nowMs < this.#nextCountMs) return;

    this.#nextCountMs = nowMs + countMs;
    this.#node?.call((inlet) =>
      inlet.count((counts) => {
        this.#counts = counts;
      }),
    );
  }

  stop(): void {
    this.#node?.stop();
    this.#node = undefined;
  }

  /** A site may have a ring in each subnet. The newcomer joins the one that it can reach. */
  #callContacts(): void {
    const [first] = this.#contacts;
    const reached = this.#contacts.find((id) => this.#linkTo(id)?.isOpen);
    if (reached === undefined) return;

    this.#contacts = [];
    if (reached === first) return;

    this.stop();
    this.#joinedMs = this.#world.nowMs();
    this.#started([reached]).call(() => undefined);
  }

  #beAlone(): void {
    this.stop();
    this.#state = 'placed';
    this.#place = undefined;
    this.#phase = 'gas';
    this.#host.onOwnership(() => true);
  }

  #started(contacts: readonly string[] = []): RingNode {
    this.#node ??= new RingNode(this.#world, this.#nodeHost(), this.#id, contacts);
    return this.#node;
  }

  #nodeHost(): RingNodeHost {
    const rendition = this.#rendition;
    return {
      sendRing: (to, message) => {
        if (to === this.#id) return this.#node?.call((inlet) => inlet.ring(to, message));
        const link = this.#policy.maySend(to, message) ? this.#linkTo(to) : undefined;
        if (link !== undefined) this.#links.send(link, { kind: 'ring', rendition, message });
      },
      sendGroup: (to, message) => {
        const link = this.#linkTo(to);
        if (link === undefined) return;
        this.#links.send(link, { kind: 'group', rendition, message });
        if (message.kind === 'spread') this.#host.onUploaded(message.payload.length);
      },
      isConnected: (id) => this.#isConnected(id),
      count: () => this.#host.count(),
      onMoved: (place) => this.#onMoved(place),
      onPhase: (phase) => {
        this.#phase = phase;
      },
      onHalt: () => this.#beAlone(),
    };
  }

  #isConnected(id: string): boolean {
    return this.#links.get(id)?.isOpen === true;
  }

  /** Other viewers name the addresses, and may name one outside the site. */
  #linkTo(id: string): Link | undefined {
    const link = isId(id) ? this.#links.connect(id, false) : undefined;
    return link?.isLocal === true || link?.isBetweenSites === false ? link : undefined;
  }

  #onMoved(place: Place): void {
    this.#place = place;
    const { predecessor } = place;
    if (predecessor === undefined) return;
    this.#state = 'placed';
    this.#host.onOwnership((stripe) => isWithin(predecessor.id, keyOfStripe(stripe), this.#id));
  }
}
