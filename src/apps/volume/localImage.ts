import { assert } from '../../foundation/base/index.ts';
import { blankStamp, type Disk, dirtyStamp, type Header, noLineage, type Stamp } from './disk.ts';
import { type Change, type Geometry, type Range, rangeOf, unitsOf } from './geometry.ts';

/** The image on this machine. It orders its operations so that a power loss at any point keeps VOL-3 and VOL-4. */
export class LocalImage {
  readonly #disk: Disk;
  readonly #geometry: Geometry;
  readonly #stamps: Map<number, Stamp>;
  readonly #saved: Set<number>;
  #header: Header;
  #durableLineage = noLineage;
  #isRejected: boolean;
  #unverifiedRegions: readonly number[];
  #isVerified = false;
  /** In a copy that was never whole: the regions that earlier repairs have filled. */
  #filledRegions: ReadonlySet<number> = new Set();

  constructor(disk: Disk, geometry: Geometry) {
    const { stamps, saved, header } = disk.stored;
    this.#disk = disk;
    this.#geometry = geometry;
    this.#stamps = new Map(stamps);
    this.#saved = new Set(saved);
    this.#header = header;
    this.#isRejected = header.isRejected === true;
    this.#unverifiedRegions = [...stamps.keys()].filter((region) => stamps.get(region) === dirtyStamp);

    // A killed process leaves writes that look stored, and are only in the cache.
    this.#store(this.#header);
    if (this.#header.phase === 'replaced') this.#setSavedAside();
  }

  /** The lineage after all operations so far. */
  get lineage(): string {
    return this.#header.lineage;
  }

  /** The lineage that outlasts a power loss. Only this one may be reported. */
  get durableLineage(): string {
    return this.#durableLineage;
  }

  get stamps(): ReadonlyMap<number, Stamp> {
    return this.#stamps;
  }

  get isRejected(): boolean {
    return this.#isRejected;
  }

  /** The regions that lost their checksums at the start of this process, until they are compared with another copy. */
  get unverifiedRegions(): readonly number[] {
    return this.#unverifiedRegions;
  }

  /** Whether its dirty regions have checksums that stem from a mounted primary. */
  get isVerified(): boolean {
    return this.#isVerified;
  }

  noteVerified(): void {
    this.#unverifiedRegions = [];
    this.#isVerified = true;
  }

  noteRestartCheck(): void {
    this.#unverifiedRegions = [];
  }

  setRejected(isRejected: boolean): void {
    if (isRejected === this.#isRejected) return;

    this.#isRejected = isRejected;
    this.#store(this.#header);
  }

  /** Makes the next repair compare these regions. */
  removeStamps(regions: readonly number[]): void {
    this.#markDirty(regions.map((region) => rangeOf(region, this.#geometry.regionBytes)));
  }

  stampOf(region: number): Stamp {
    return this.#stamps.get(region) ?? blankStamp;
  }

  write(changes: readonly Change[]): void {
    if (this.#header.phase === 'repairing') this.#save(changes.filter((change) => this.#mustSave(change)));

    this.#markDirty(changes);
    for (const change of changes) this.#disk.apply({ kind: 'write', change });
  }

  sync(): void {
    this.#disk.apply({ kind: 'sync' });
  }

  /** VOL-3: the content is durable before its stamp. */
  stamp(regions: readonly number[], stamp: Stamp): void {
    this.sync();
    for (const region of regions) this.#setStamp(region, stamp);
  }

  /** A repair that was interrupted continues, and keeps what it has saved. */
  beginRepair(): void {
    this.#filledRegions = new Set(this.lineage === noLineage ? this.#stamps.keys() : []);
    if (this.#header.phase === 'repairing') return;

    if (this.#isRejected) this.removeStamps([...this.#stamps.keys()]);

    this.beginSaving();
  }

  /** VOL-15: the following writes save what they overwrite. */
  beginSaving(): void {
    this.#retireSaved();
    this.#store({ lineage: this.lineage, phase: 'repairing' });
  }

  endSaving(lineage: string = this.lineage): void {
    this.#store({ lineage, phase: 'whole' });
    this.#retireSaved();
  }

  endRepair(lineage: string): void {
    const isReplaced = this.lineage !== lineage && this.lineage !== noLineage && this.#saved.size > 0;
    this.#isRejected = false;
    this.#store({ lineage, phase: isReplaced ? 'replaced' : 'whole' });

    if (isReplaced) this.#setSavedAside();
    else this.#retireSaved();
  }

  /** VOL-4: returns to the last whole state, and continues it as `lineage`. */
  promote(lineage: string): void {
    assert(lineage !== noLineage, 'VOL-4: a primary has a lineage');
    if (this.#header.phase === 'repairing') this.#undoRepair();

    this.endSaving(lineage);
  }

  /** A new copy has no state to return to. But the primary may have been damaged since an earlier repair (VOL-15). */
  #mustSave(range: Range): boolean {
    const regions = unitsOf(range, this.#geometry.regionBytes);

    return this.lineage !== noLineage || regions.some((region) => this.#filledRegions.has(region));
  }

  #undoRepair(): void {
    // Saved extents have no checksums.
    this.#isVerified = false;

    this.#markDirty([...this.#saved].map((extent) => rangeOf(extent, this.#geometry.extentBytes)));
    for (const extent of this.#saved) this.#disk.apply({ kind: 'restore', extent });
  }

  /** VOL-4: an extent is durable before its mark, and the mark before the extent is overwritten. */
  #save(ranges: readonly Range[]): void {
    const extents = touchedBy(ranges, this.#geometry.extentBytes).filter((extent) => !this.#saved.has(extent));
    if (extents.length === 0) return;

    for (const extent of extents) this.#disk.apply({ kind: 'save', extent });
    this.sync();

    for (const extent of extents) {
      this.#saved.add(extent);
      this.#disk.apply({ kind: 'markSaved', extent });
    }
    this.sync();
  }

  /** VOL-3: a region loses its stamp for good before its content changes. */
  #markDirty(ranges: readonly Range[]): void {
    const regions = touchedBy(ranges, this.#geometry.regionBytes);
    const stamped = regions.filter((region) => this.stampOf(region) !== dirtyStamp);

    for (const region of stamped) this.#setStamp(region, dirtyStamp);
    if (stamped.length > 0) this.sync();
  }

  #setStamp(region: number, stamp: Stamp): void {
    if (stamp === blankStamp) this.#stamps.delete(region);
    else this.#stamps.set(region, stamp);

    this.#disk.apply({ kind: 'stamp', region, stamp });
  }

  /** VOL-15: the primary may have had damage that nothing could detect. */
  #retireSaved(): void {
    this.#disk.apply({ kind: this.#saved.size > 0 ? 'retireSaved' : 'dropSaved' });
    this.#saved.clear();
  }

  /** VOL-6: after a forced takeover the saved extents may hold the only copy of flushed writes. */
  #setSavedAside(): void {
    this.#saved.clear();
    this.#disk.apply({ kind: 'setSavedAside' });
    this.#store({ lineage: this.lineage, phase: 'whole' });
  }

  /** A header describes all that came before it, and all that follows relies on it. */
  #store({ lineage, phase }: Header): void {
    const header: Header = { lineage, phase, ...(this.#isRejected && { isRejected: true }) };
    this.#header = header;

    this.sync();
    this.#disk.apply({ kind: 'header', header });
    this.sync();

    this.#disk.afterAll(() => {
      this.#durableLineage = header.lineage;
    });
  }
}

function touchedBy(ranges: readonly Range[], unitBytes: number): readonly number[] {
  return [...new Set(ranges.flatMap((range) => unitsOf(range, unitBytes)))];
}
