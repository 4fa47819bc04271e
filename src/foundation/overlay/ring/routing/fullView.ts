import type { Key } from '../../../base/index.ts';
import type { Address } from '../../../world/index.ts';
import { type Contact, isBetween } from '../contact.ts';
import { compareEveryMs, newsEveryMs, newsMax, pageMax, viewRetryMs } from '../limits.ts';
import type { RingMessage, RingMessageOf } from '../messages.ts';
import type { Place } from '../ringView.ts';
import { bucketOf, FullViewTable } from './fullViewTable.ts';
import { MembershipEvents, ttlFor } from './membershipEvents.ts';

/** The interface of a full view to its peer. */
export interface ViewEffects {
  readonly send: (to: Address, message: RingMessage) => void;
  readonly after: (delayMs: number, run: () => void) => unknown;
  /** In [0, 1). */
  readonly fraction: () => number;
  readonly nowMs: () => number;
}

/**
 * A view of all peers, so that every key is one hop away. A peer first asks others for the peers after them, part by
 * part, until it has gone round the ring. Then messages about joined and left peers keep the view up to date, and
 * comparisons with other views find what was missed.
 */
export class FullView {
  readonly fullViewTable: FullViewTable;
  readonly #self: Contact;
  readonly #effects: ViewEffects;
  readonly #membershipEvents = new MembershipEvents();
  /** All peers up to here are known. If this is the peer itself again, the view is complete. */
  #frontier: Key;
  #isOn = false;
  #place: Place | undefined;
  /** The number of the current run. Timers of earlier runs are ignored. */
  #run = 0;

  constructor(self: Contact, effects: ViewEffects) {
    this.#self = self;
    this.#effects = effects;
    this.fullViewTable = new FullViewTable(self, effects.nowMs);
    this.#frontier = self.id;
  }

  get isOn(): boolean {
    return this.#isOn;
  }

  /** Whether all peers are known, so that the view is used for lookups. */
  isReady = false;

  switchOn(): void {
    if (this.#isOn) return;
    this.#isOn = true;
    const run = ++this.#run;
    this.#fetch(run);
    this.#every(run, newsEveryMs, () => this.#tell());
    this.#every(run, compareEveryMs, () => this.#compare());
  }

  switchOff(): void {
    this.#run++;
    this.#isOn = false;
    this.isReady = false;
    this.#frontier = this.#self.id;
    this.fullViewTable.clear();
  }

  /** A peer tells others when its predecessor has joined or left, because it is the first to know (RING-23). */
  moved(place: Place): void {
    const former = this.#place?.predecessor;
    this.#place = place;

    const { predecessor } = place;
    if (!this.#isOn || former === undefined || predecessor === undefined || former.id === predecessor.id) return;

    const ttl = ttlFor(this.fullViewTable.size);
    if (isBetween(former.id, predecessor.id, this.#self.id) || former.id === this.#self.id) {
      this.fullViewTable.add(predecessor);
      this.#membershipEvents.joined(predecessor, ttl);
    } else {
      this.fullViewTable.bury(former.id);
      this.#membershipEvents.left(former.id, ttl);
    }
  }

  /** This peer was found as the holder of a key. If it is missing in the view, it is added. */
  heard(one: Contact): void {
    if (this.#isOn) this.fullViewTable.add(one);
  }

  /** This peer does not answer, so it is no longer used. If it has left, its successor tells the others. */
  forget({ id }: Contact): void {
    this.fullViewTable.remove(id);
  }

  receive(message: RingMessage, from: Address): boolean {
    switch (message.kind) {
      case 'news':
        this.#hear(message);
        return true;
      case 'askView':
        this.#effects.send(from, { kind: 'viewPage', contacts: this.fullViewTable.stretch(this.#frontier, pageMax) });
        return true;
      case 'viewPage':
        this.#append(message.contacts);
        return true;
      case 'viewDigest':
        this.#answerDigest(message.digests, from);
        return true;
      case 'viewPart':
        this.#merge(message, from);
        return true;
      default:
        return false;
    }
  }

  #hear({ ttl, joined, left }: RingMessageOf<'news'>): void {
    if (!this.#isOn) return;
    for (const one of joined) if (this.fullViewTable.add(one)) this.#membershipEvents.joined(one, ttl);
    for (const id of left) if (this.fullViewTable.bury(id)) this.#membershipEvents.left(id, ttl);
    if (this.#membershipEvents.size >= newsMax) this.#tell();
  }

  #tell(): void {
    if (!this.isReady) return;
    for (const { places, message } of this.#membershipEvents.take(this.#self, this.fullViewTable)) {
      // The successor may be newer than the view.
      const receiver = (places === 1 ? this.#place?.successor : undefined) ?? this.fullViewTable.behind(places);
      this.#effects.send(receiver.address, message);
    }
  }

  /** Asks the last known peer for those after it. */
  #fetch(run: number): void {
    if (run !== this.#run || this.isReady) return;
    // The last known peer may be gone by now. Then the one before it is asked.
    const known = this.fullViewTable.stretch(this.#frontier, this.fullViewTable.size);
    const next = this.#frontier === this.#self.id ? this.#place?.successor : (known.at(-1) ?? this.#place?.successor);
    if (next?.id === this.#self.id) this.isReady = true;
    else {
      if (next !== undefined) this.#askBehind(next);
      this.#effects.after(viewRetryMs * (1 + this.#effects.fraction()), () => this.#fetch(run));
    }
  }

  #askBehind(whom: Contact): void {
    this.fullViewTable.add(whom);
    this.#frontier = whom.id;
    this.#effects.send(whom.address, { kind: 'askView' });
  }

  #append(contacts: readonly Contact[]): void {
    if (!this.#isOn || this.isReady) return;
    for (const one of contacts) {
      if (!isBetween(this.#frontier, one.id, this.#self.id)) {
        // The view has gone round the ring if this peer is the next one, or before the next one.
        if (one.id === this.#self.id || isBetween(this.#frontier, this.#self.id, one.id)) this.isReady = true;
        if (this.isReady) return;
        continue;
      }
      this.fullViewTable.add(one);
      this.#frontier = one.id;
    }
    const last = contacts.at(-1);
    if (last !== undefined && last.id === this.#frontier) this.#askBehind(last);
  }

  /** Compares the view with that of a random peer. */
  #compare(): void {
    if (!this.isReady || this.fullViewTable.size < 2) return;
    const other = this.fullViewTable.behind(1 + Math.floor(this.#effects.fraction() * (this.fullViewTable.size - 1)));
    this.#effects.send(other.address, { kind: 'viewDigest', digests: this.fullViewTable.digests() });
  }

  #answerDigest(digests: readonly number[], from: Address): void {
    if (!this.isReady) return;
    const own = this.fullViewTable.digests();
    const buckets = own.flatMap((digest, i) => (digest === 0 || digests[i] === 0 || digest === digests[i] ? [] : [i]));
    if (buckets.length > 0) this.#sendPart(from, buckets, true);
  }

  #sendPart(to: Address, buckets: readonly number[], isAsking: boolean): void {
    const wanted = new Set(buckets);
    const left = [...this.fullViewTable.left].filter((id) => wanted.has(bucketOf(id)));
    this.#effects.send(to, {
      kind: 'viewPart',
      buckets,
      contacts: this.fullViewTable.inBuckets(wanted),
      left,
      isAsking,
    });
  }

  #merge({ buckets, contacts, left, isAsking }: RingMessageOf<'viewPart'>, from: Address): void {
    if (!this.#isOn) return;
    for (const id of left) this.fullViewTable.bury(id);
    for (const one of contacts) if (!this.fullViewTable.hasLeft(one.id)) this.fullViewTable.add(one);
    if (isAsking) this.#sendPart(from, buckets, false);
  }

  #every(run: number, periodMs: number, act: () => void): void {
    this.#effects.after(periodMs * (0.5 + this.#effects.fraction()), () => {
      if (run !== this.#run) return;
      act();
      this.#every(run, periodMs, act);
    });
  }
}
