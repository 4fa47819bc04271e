import { assert, type Bytes } from '../../../foundation/base/index.ts';
import { type Change, overlaps, partOf, type Range, rangeOf, unitsOf } from '../geometry.ts';
import { copiedAheadExtents, copiedExtentsMax, freedSlotsMax } from '../limits.ts';
import type { Device } from '../primary.ts';
import type { PointArea, StoredPoint } from './pointArea.ts';
import { forAll, PointStore, type SparseDevice } from './pointStore.ts';

type Call =
  | { readonly kind: 'write'; readonly change: Change; readonly done: () => void }
  | { readonly kind: 'pass'; readonly run: () => void }
  /** No later call begins before it has ended. */
  | { readonly kind: 'exclusive'; readonly run: (ended: () => void) => void };

/**
 * A device with restore points. It copies an extent to the point area before its first change after a point. That area
 * is on the same device, so the points reach each copy with the writes, and survive what the volume survives.
 */
export class PointLayer implements Device {
  readonly #device: SparseDevice;
  readonly #area: PointArea;
  readonly #store: PointStore;
  readonly #calls: Call[] = [];
  #isBusy = false;
  #isAdvancing = false;
  /** The removals that have not freed all their slots yet. */
  #openRemovals = 0;

  private constructor(device: SparseDevice, area: PointArea) {
    this.#device = device;
    this.#area = area;
    this.#store = new PointStore(device, area);
  }

  /** It writes nothing, so it may precede the trial (VOL-13). */
  static open(device: SparseDevice, area: PointArea, done: (layer: PointLayer) => void): void {
    const layer = new PointLayer(device, area);

    layer.#store.load(() => done(layer));
  }

  /** The ids of its points, the oldest first. */
  get points(): readonly string[] {
    return this.#store.header.points.map(({ id }) => id);
  }

  /** The point whose `revertTo` was interrupted. That must be repeated before any other use. */
  get reverting(): string | undefined {
    return this.#store.header.reverting;
  }

  get isRemoving(): boolean {
    return this.#openRemovals > 0;
  }

  /** By id: the bytes that were overwritten between a point and the next one. */
  get bytes(): Readonly<Record<string, number>> {
    const { header, table } = this.#store;
    const bytesOf = ({ number }: StoredPoint, i: number): number =>
      table.dataCountIn(number, header.points[i + 1]?.number ?? header.next) * this.#area.extentBytes;

    return Object.fromEntries(header.points.map((point, i) => [point.id, bytesOf(point, i)]));
  }

  read(range: Range, done: (bytes: Bytes) => void): void {
    const run = (): void => this.#device.read(range, done);

    if (this.#calls.some((call) => call.kind === 'write' && overlaps(call.change, range)))
      this.#add({ kind: 'pass', run });
    else run();
  }

  /** A long discard goes region by region, so that other calls get their turns. A flush covers it after its end. */
  write(change: Change, done: () => void): void {
    const { regionBytes } = this.#area;
    if (change.bytes !== undefined || change.length <= regionBytes || this.#newest === undefined)
      return this.#add({ kind: 'write', change, done });

    const discard = (regions: readonly number[]): void => {
      if (regions.length === 0) return done();

      const part = partOf(change, rangeOf(regions[0]!, regionBytes));
      this.#add({ kind: 'write', change: part, done: () => discard(regions.slice(1)) });
    };

    // An earlier write may still fill a blank region.
    const run = (): void => discard(unitsOf(change, regionBytes).filter((region) => !this.#device.isBlank(region)));
    this.#add({ kind: 'pass', run });
  }

  flush(done: () => void): void {
    this.#add({ kind: 'pass', run: () => this.#device.flush(done) });
  }

  /** Adds a point with all earlier writes. Later writes and flushes wait until `release` is called (POINT-1). */
  take(id: string, done: (release: () => void) => void): void {
    const run = (ended: () => void): void => {
      const { next, points } = this.#store.header;
      const header = { next: next + 1, points: [...points, { id, number: next }] };

      // A power loss must not keep the point without an earlier write.
      this.#device.flush(() => this.#store.setHeader(header, () => done(ended)));
    };

    this.#add({ kind: 'exclusive', run });
  }

  /** Removes points, and frees the slots that no other one needs. That includes those of an interrupted removal. */
  remove(ids: readonly string[]): void {
    this.#openRemovals++;

    const run = (ended: () => void): void =>
      this.#forget(ids, () => {
        this.#freeInTurns(this.#unneededSlots);
        ended();
      });
    this.#add({ kind: 'exclusive', run });
  }

  /** Returns the volume as it was at a point. Its reads are wrong once that point is removed. */
  viewOf(id: string): Pick<Device, 'read'> {
    const number = this.#numberOf(id);

    return { read: (range, done) => this.#store.readAt(number, range, done) };
  }

  /** VOL-22: gives the volume the content of a point. All points stay. Nothing else may write meanwhile. */
  revertTo(id: string, done: () => void): void {
    const number = this.#numberOf(id);
    const note = (reverting: string | undefined, noted: () => void): void => {
      const run = (ended: () => void): void =>
        this.#store.setHeader({ ...this.#store.header, reverting }, () => {
          ended();
          noted();
        });
      this.#add({ kind: 'exclusive', run });
    };

    const end = (): void => this.flush(() => note(undefined, done));
    note(id, () => this.#copyBack(number, this.#store.table.changedSince(number), end));
  }

  get #newest(): number | undefined {
    return this.#store.header.points.at(-1)?.number;
  }

  get #unneededSlots(): Uint32Array {
    return this.#store.table.unneededBy(this.#numbers);
  }

  get #numbers(): readonly number[] {
    return this.#store.header.points.map(({ number }) => number);
  }

  #numberOf(id: string): number {
    const point = this.#store.header.points.find((one) => one.id === id);
    assert(point !== undefined, 'VOL-22: the volume has the point');

    return point.number;
  }

  #copyBack(number: number, extents: Uint32Array, done: () => void): void {
    if (extents.length === 0) return done();

    const changes: Change[] = [];
    const read = (extent: number, wasRead: () => void): void =>
      this.#store.readSlot(extent, this.#store.table.slotOf(extent, number)!, (change) => {
        changes.push(change);
        wasRead();
      });

    // All are queued before the first begins, so that they share their flushes.
    const write = (change: Change, written: () => void): void =>
      void this.#calls.push({ kind: 'write', change, done: written });

    forAll([...extents.subarray(0, copiedExtentsMax)], read, () => {
      forAll(changes, write, () => this.#copyBack(number, extents.subarray(copiedExtentsMax), done));
      this.#advance();
    });
  }

  #forget(ids: readonly string[], done: () => void): void {
    const { header } = this.#store;
    const points = header.points.filter(({ id }) => id === header.reverting || !ids.includes(id));

    if (points.length === header.points.length) done();
    else this.#store.setHeader({ ...header, points }, done);
  }

  /** Each turn checks its slots again, because another one may have freed them, and a write may have taken them. */
  #freeInTurns(slots: Uint32Array): void {
    const run = (ended: () => void): void => {
      if (slots.length === 0) {
        this.#openRemovals--;
        return ended();
      }

      const unneeded = slots
        .subarray(0, freedSlotsMax)
        .filter((slot) => this.#store.table.isUnneeded(slot, this.#numbers));
      this.#store.free([...unneeded], () => {
        this.#freeInTurns(slots.subarray(freedSlotsMax));
        ended();
      });
    };

    this.#add({ kind: 'exclusive', run });
  }

  #add(call: Call): void {
    this.#calls.push(call);
    this.#advance();
  }

  #advance(): void {
    if (this.#isAdvancing) return;

    this.#isAdvancing = true;
    while (!this.#isBusy && this.#calls.length > 0) this.#beginNext();
    this.#isAdvancing = false;
  }

  #beginNext(): void {
    const call = this.#calls[0]!;
    if (call.kind === 'write' && this.#unsavedIn(call.change).length > 0)
      return this.#alone((ended) => this.#preserveWaiting(ended));

    this.#calls.shift();
    if (call.kind === 'write') this.#device.write(call.change, call.done);
    else if (call.kind === 'pass') call.run();
    else this.#alone(call.run);
  }

  #alone(run: (ended: () => void) => void): void {
    this.#isBusy = true;

    run(() => {
      this.#isBusy = false;
      this.#advance();
    });
  }

  /** Copies the extents of the waiting writes. Without free slots, the oldest point goes instead. */
  #preserveWaiting(done: () => void): void {
    const extents = new Set<number>();
    for (const call of this.#calls) {
      if (call.kind === 'exclusive' || extents.size >= copiedExtentsMax) break;
      if (call.kind === 'write') for (const extent of this.#toCopyFor(call.change)) extents.add(extent);
    }

    const { table, header } = this.#store;
    if (table.usedCount + extents.size <= this.#area.slotsMax)
      return this.#store.preserve([...extents], this.#newest!, done);

    const oldest = header.points.find(({ id }) => id !== header.reverting)!;
    const forgotten = this.#unneededSlots.length > 0 ? [] : [oldest.id];
    this.#forget(forgotten, () => this.#store.free([...this.#unneededSlots], done));
  }

  /** Each copy costs two flushes. So a run of writes also gets the extents ahead of it, and a blank region gets all. */
  #toCopyFor(change: Change): readonly number[] {
    const { extentBytes, regionBytes } = this.#area;
    const unsaved = this.#unsavedIn(change);
    if (unsaved.length === 0 || change.bytes === undefined) return unsaved;

    const last = unsaved.at(-1)!;
    const region = this.#regionOf(last);
    const inRegion = unitsOf(rangeOf(region, regionBytes), extentBytes).filter((one) => this.#isUnsaved(one));
    if (this.#device.isBlank(region)) return [...unsaved, ...inRegion];

    const isRun = unsaved[0]! > 0 && !this.#isUnsaved(unsaved[0]! - 1);
    return isRun ? [...unsaved, ...inRegion.filter((one) => one > last && one <= last + copiedAheadExtents)] : unsaved;
  }

  /** A discard changes nothing in a blank region. */
  #unsavedIn(change: Change): readonly number[] {
    if (this.#newest === undefined) return [];

    const hasEffect = (extent: number): boolean =>
      change.bytes !== undefined || !this.#device.isBlank(this.#regionOf(extent));
    return unitsOf(change, this.#area.extentBytes).filter((extent) => this.#isUnsaved(extent) && hasEffect(extent));
  }

  #isUnsaved(extent: number): boolean {
    return this.#store.table.slotOf(extent, this.#newest!) === undefined;
  }

  #regionOf(extent: number): number {
    return Math.floor((extent * this.#area.extentBytes) / this.#area.regionBytes);
  }
}
