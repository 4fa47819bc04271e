import { assert, type Bytes } from '../../foundation/base/index.ts';
import { namesOf, type VolumeOrder } from '../hosting/index.ts';
import { CopyVote } from './copyVote.ts';
import { blankStamp, dirtyStamp, type Stamp } from './disk.ts';
import { type Change, partOf, type Range, rangeOf, unitsOf } from './geometry.ts';
import type { VolumeHost } from './host.ts';
import { idleRegionTicks, idleSyncTicks, lagBytesMax, syncTicks } from './limits.ts';
import type { LocalImage } from './localImage.ts';
import { noFlush, RemoteCopy } from './remoteCopy.ts';
import type { RepairSource } from './repair.ts';
import { RequestQueue } from './requestQueue.ts';
import { RestartCheck } from './restartCheck.ts';
import { Scrub } from './scrub.ts';
import { SectorRecovery } from './sectorRecovery.ts';

/**
 * A volume, as a file system uses it. A call may wait, and never fails: a lost sector reads as its mark (VOL-23). After
 * its term has ended, none calls back. The caller limits its open calls, and does not change the bytes of a write
 * afterwards.
 */
export interface Device {
  read(range: Range, done: (bytes: Bytes) => void): void;
  write(change: Change, done: () => void): void;
  /** VOL-1: calls back when all earlier writes are durable on the primary and on the named standby. */
  flush(done: () => void): void;
}

/** Orders the writes of one term, and sends them to all other copies. */
export class Primary implements Device {
  readonly scrub: Scrub;
  readonly recovery: SectorRecovery;
  readonly restartCheck: RestartCheck;
  readonly #host: VolumeHost;
  readonly #image: LocalImage;
  readonly #copies = new Map<string, RemoteCopy>();
  /** The last write to each dirty region. `isBlank`: it has discarded the whole region. */
  readonly #lastWrites = new Map<number, { readonly tick: number; readonly isBlank: boolean }>();
  readonly #heldWrites: (() => void)[] = [];
  readonly #openFlushes: { readonly number: number; readonly done: () => void }[] = [];
  /** The copies that have lost their links with a backlog, until they are whole again. */
  readonly #slowPeers = new Set<string>();
  /** After a forced takeover: the copies that have not been whole since. */
  readonly #givenUpPeers: Set<string>;
  #order: VolumeOrder;
  #vote: CopyVote | undefined;
  #isChecked = false;
  #isClosed = false;
  #ticks = 0;
  #lastFlush = noFlush;
  #lastFlushTick = 0;
  /** There was a write after the last flush began. */
  #hasNewWrites = false;
  #ownFlushed = noFlush;
  /** The first flush under the present version of the record. */
  #firstOfVersion: number;

  constructor(host: VolumeHost, image: LocalImage, order: VolumeOrder) {
    this.#host = host;
    this.#image = image;
    this.#order = order;

    const { origin, copies } = order.record;
    const isForced = origin !== '' && origin !== 'new';
    this.#givenUpPeers = new Set(isForced ? copies : []);
    this.recovery = new SectorRecovery(host, this.#copies, {
      isGivenUp: (peer) => this.#givenUpPeers.has(peer),
      onDamage: () => this.scrub.onDamage(),
      write: (change) => this.write(change, () => undefined),
    });
    this.scrub = new Scrub(this.#source, this.#copies, (change) => this.write(change, () => undefined));

    for (const [region, stamp] of image.stamps)
      if (stamp === dirtyStamp) this.#lastWrites.set(region, { tick: this.#ticks, isBlank: false });

    this.#firstOfVersion = this.#beginFlush();
    this.#connect();
    this.restartCheck = new RestartCheck(host, image, this.#copies, order.record);
  }

  /** The copies that are whole and reply. */
  get standbys(): readonly string[] {
    return [...this.#copies].flatMap(([peer, { phase, flushed }]) =>
      phase !== 'closed' && flushed > noFlush ? peer : [],
    );
  }

  /** PG-3: whether the standby that is to be named has all flushes that did not wait for it. */
  get isConfirmed(): boolean {
    return this.#flushedOn(this.#order.record.next) >= this.#firstOfVersion;
  }

  get slowPeers(): readonly string[] {
    return [...this.#slowPeers];
  }

  /** VOL-13: whether its file system has passed a check. Until then it changes no other copy. */
  get isChecked(): boolean {
    return this.#isChecked;
  }

  setChecked(isChecked: boolean): void {
    this.#isChecked = isChecked;
    if (isChecked) return this.#advance();

    for (const { phase, requests } of this.#copies.values()) if (phase === 'repairing') requests.close();
  }

  /** VOL-14: finds out whether most copies have the same bytes in these extents. A later call replaces this one. */
  compare(extents: ReadonlySet<number>, done: (hasMajority: boolean) => void): void {
    const voters = [...this.#copies].flatMap(([peer, copy]) => (this.#givenUpPeers.has(peer) ? [] : copy));

    this.#vote = new CopyVote(this.#host, voters, extents, ({ hasMajority, agreeing, regions }) => {
      const others = [...this.#copies.values()].filter((copy) => !agreeing.includes(copy));
      if (hasMajority && others.length > 0) this.#repairAgain(others, regions);

      done(hasMajority);
    });
  }

  follow(order: VolumeOrder): void {
    assert(order.record.term === this.#order.record.term, 'VOL-2: a primary ends with its term');
    const isNewVersion = order.version !== this.#order.version;

    this.#order = order;
    if (isNewVersion) this.#firstOfVersion = this.#beginFlush();
  }

  read(range: Range, done: (bytes: Bytes) => void): void {
    this.recovery.read(range, done);
  }

  isBlank(region: number): boolean {
    return this.#image.stampOf(region) === blankStamp;
  }

  hasLostSector(bytes: Bytes): boolean {
    return this.#host.hasLostSector(bytes);
  }

  write(change: Change, done: () => void): void {
    if (this.#isClosed) return;

    this.#hasNewWrites = true;

    const parts = this.#partsOf(change);
    this.#image.write([...parts.values()]);
    this.recovery.noteWrite(change);
    for (const [peer, copy] of this.#copies) copy.write(parts, this.#mayFallBehind(peer));

    for (const [region, part] of parts) {
      const isBlank = part.bytes === undefined && part.length === this.#host.geometry.regionBytes;
      this.#lastWrites.set(region, { tick: this.#ticks, isBlank });
      this.scrub.noteWrite(region, part);
    }

    this.#host.disk.afterAll(() => {
      this.#heldWrites.push(done);
      this.#advance();
    });
  }

  /** A file system also flushes when it has written nothing. The last flush stands for such a one. */
  flush(done: () => void): void {
    this.#openFlushes.push({ number: this.#hasNewWrites ? this.#beginFlush() : this.#lastFlush, done });
    this.#host.disk.afterAll(() => this.#advance());
  }

  tick(): void {
    this.#ticks++;
    for (const { requests } of this.#copies.values()) requests.tick();
    this.#connect();
    this.recovery.tick();
    this.restartCheck.tick();

    // A stalled disk gets no growing queue of syncs.
    const isDue =
      this.#ticks % syncTicks === 0 && (this.#hasNewWrites || this.#ticks - this.#lastFlushTick >= idleSyncTicks);
    if (isDue && this.#ownFlushed === this.#lastFlush) this.#beginFlush();
    if (this.#ticks % idleRegionTicks === 0) this.#stampIdleRegions();
    if (this.#isChecked) this.scrub.tick(this.#order.scrubEveryMs);

    this.#advance();
  }

  close(): void {
    this.#isClosed = true;
    this.recovery.close();
    this.restartCheck.close();
    for (const { requests } of this.#copies.values()) requests.close();
  }

  get #source(): RepairSource {
    return { host: this.#host, image: this.#image, recovery: this.recovery };
  }

  /** Without a named standby that follows, writes wait for each copy, so that one can catch up under any load. */
  #mayFallBehind(peer: string): boolean {
    const { sync, next, preferred } = this.#order.record;

    return peer !== sync && peer !== next && peer !== preferred && this.#copies.get(sync)?.phase === 'whole';
  }

  /** VOL-15: a copy that was outvoted or has not voted keeps its version, because a repair saves what it overwrites. */
  #repairAgain(copies: readonly RemoteCopy[], regions: readonly number[]): void {
    this.#image.removeStamps(regions);
    for (const region of regions) this.#lastWrites.set(region, { tick: this.#ticks, isBlank: false });

    for (const { requests } of copies) requests.close();
  }

  /** Keeps one link to each other copy of the record. */
  #connect(): void {
    const { copies, primary, term } = this.#order.record;

    for (const [peer, { requests }] of this.#copies) {
      if (requests.isClosed && requests.openBytes > lagBytesMax) this.#slowPeers.add(peer);
      if (!copies.includes(peer)) requests.close();
      if (requests.isClosed) this.#copies.delete(peer);
    }

    for (const peer of this.standbys) {
      this.#slowPeers.delete(peer);
      this.#givenUpPeers.delete(peer);
    }

    for (const peer of copies.filter((one) => one !== primary && !this.#copies.has(one))) {
      const requests = new RequestQueue(this.#host.dial(peer, term), () => this.#advance());
      this.#copies.set(peer, new RemoteCopy(requests));
    }
  }

  /** Returns the number of the flush. Each copy needs it, because it orders the writes across a power loss (VOL-4). */
  #beginFlush(): number {
    const number = ++this.#lastFlush;
    this.#lastFlushTick = this.#ticks;
    this.#hasNewWrites = false;

    for (const [peer, copy] of this.#copies) copy.flush(number, this.#mayFallBehind(peer));

    this.#image.sync();
    this.#host.disk.afterAll(() => {
      this.#ownFlushed = number;
      this.#advance();
    });

    return number;
  }

  /** A file system discards its free space again after each mount. Blank regions ignore that. */
  #partsOf(change: Change): ReadonlyMap<number, Change> {
    const { regionBytes } = this.#host.geometry;
    const hasEffect = (region: number): boolean => change.bytes !== undefined || !this.isBlank(region);

    const regions = unitsOf(change, regionBytes).filter(hasEffect);
    return new Map(regions.map((region) => [region, partOf(change, rangeOf(region, regionBytes))]));
  }

  #stampIdleRegions(): void {
    // A stamp would hide a region from the check after the next restart.
    if (this.restartCheck.isRunning) return;

    const idle = [...this.#lastWrites].filter(([, { tick }]) => this.#ticks - tick >= idleRegionTicks);

    for (const isBlank of [true, false]) {
      const regions = idle.flatMap(([region, last]) => (last.isBlank === isBlank ? region : []));
      if (regions.length > 0) this.#stamp(regions, isBlank ? blankStamp : this.#host.newId());
    }
  }

  #stamp(regions: readonly number[], stamp: Stamp): void {
    this.#image.stamp(regions, stamp);
    for (const copy of this.#copies.values()) copy.stamp(regions, stamp);
    for (const region of regions) this.#lastWrites.delete(region);
  }

  /** Does all that no longer has to wait. */
  #advance(): void {
    if (this.#isClosed) return;

    this.#vote?.advance();

    const required = namesOf(this.#order.record);
    if (this.#isChecked) this.#repairNext(required);

    const isHeld = [...this.#copies].some(([peer, { isLagging }]) => isLagging && !this.#mayFallBehind(peer));
    if (!isHeld) for (const done of this.#heldWrites.splice(0)) done();

    const durable = Math.min(this.#ownFlushed, ...required.map((peer) => this.#flushedOn(peer)));
    while (this.#openFlushes.length > 0 && this.#openFlushes[0]!.number <= durable) this.#openFlushes.shift()!.done();
  }

  /** One copy is repaired at a time. One for which flushes wait interrupts the repair of any other. */
  #repairNext(required: readonly string[]): void {
    const find = (peers: readonly string[], phase: RemoteCopy['phase']): RemoteCopy | undefined =>
      peers.map((peer) => this.#copies.get(peer)).find((copy) => copy?.phase === phase);
    if (find(required, 'repairing') !== undefined) return;

    const all = [...this.#copies.keys()];
    const urgent = find(required, 'waiting');
    const running = find(all, 'repairing');
    if (running !== undefined && urgent === undefined) return;

    running?.requests.close();

    const next = urgent ?? find(all, 'waiting');
    next?.beginRepair(this.#source, () => this.#beginFlush());
  }

  #flushedOn(peer: string): number {
    return this.#copies.get(peer)?.flushed ?? noFlush;
  }
}
