import type { Bytes } from '../../../foundation/base/index.ts';
import { applyTo, type Change, partOf, type Range, rangeOf, unitsOf } from '../geometry.ts';
import type { Device } from '../primary.ts';
import {
  decodeHeader,
  encodeHeader,
  entryBytes,
  headerRangeOf,
  isZeros,
  noPoints,
  type PointArea,
  type PointHeader,
  slotRangeOf,
  tableRangeOf,
  wholeRangeOf,
} from './pointArea.ts';
import { SlotTable } from './slotTable.ts';

export interface SparseDevice extends Device {
  /** True only if the region has nothing but zeros. */
  isBlank(region: number): boolean;
  hasLostSector(bytes: Bytes): boolean;
}

/**
 * The point area of a device, with its table in memory. Each change is durable when it calls back, and only one may be
 * in progress. Each flush is awaited, because a restart can mix the unflushed sectors of two copies (VOL-18).
 */
export class PointStore {
  table = new SlotTable();
  readonly #device: SparseDevice;
  readonly #area: PointArea;
  /** Its header or its table is unreadable, so the area is emptied before its next use. */
  #isDamaged = false;
  header = noPoints;

  constructor(device: SparseDevice, area: PointArea) {
    this.#device = device;
    this.#area = area;
  }

  /** It writes nothing. */
  load(done: () => void): void {
    if (this.#device.isBlank(this.#area.offset / this.#area.regionBytes)) return done();

    this.#device.read(headerRangeOf(this.#area), (sector) => {
      const header = decodeHeader(sector);
      this.#isDamaged = header === undefined;
      this.header = header ?? noPoints;

      if (this.#isDamaged) done();
      else this.#loadTable(0, done);
    });
  }

  setHeader(header: PointHeader, done: () => void): void {
    const change = { ...headerRangeOf(this.#area), bytes: encodeHeader(header, this.#area) };
    const emptied = this.#isDamaged ? [wholeRangeOf(this.#area)] : [];
    this.#isDamaged = false;

    this.#store(emptied, () =>
      this.#store([change], () => {
        this.header = header;
        done();
      }),
    );
  }

  /** VOL-21: a slot is durable before its entry, and the entry before the extent may change. */
  preserve(extents: readonly number[], number: number, done: () => void): void {
    const slots = this.table.freeSlots(extents.length);

    this.#readAll(extents, (contents) => {
      const copies = contents.flatMap((bytes, i) => (bytes ? { ...slotRangeOf(this.#area, slots[i]!), bytes } : []));

      this.#store(copies, () => {
        for (const [i, extent] of extents.entries())
          this.table.add(slots[i]!, { extent, number, isZeros: contents[i] === undefined });

        this.#storeEntries(slots, done);
      });
    });
  }

  /** The data goes before the entries, so that a power loss leaves none that no entry names. */
  free(slots: readonly number[], done: () => void): void {
    const runs: { readonly first: number; count: number }[] = [];
    for (const slot of slots.filter((one) => this.table.hasData(one))) {
      const last = runs.at(-1);
      if (last !== undefined && last.first + last.count === slot) last.count++;
      else runs.push({ first: slot, count: 1 });
    }

    const discards = runs.map(({ first, count }) => slotRangeOf(this.#area, first, count));
    this.#store(discards, () => {
      for (const slot of slots) this.table.remove(slot);
      this.#storeEntries(slots, done);
    });
  }

  /** Returns the write that gives an extent the content of a slot. */
  readSlot(extent: number, slot: number, done: (change: Change) => void): void {
    const range = rangeOf(extent, this.#area.extentBytes);
    if (!this.table.hasData(slot)) return done(range);

    this.#device.read(slotRangeOf(this.#area, slot), (bytes) => done({ ...range, bytes }));
  }

  /** Reads the volume as it was at a point. An extent that changes during the first read has its slot by then. */
  readAt(point: number, range: Range, done: (bytes: Bytes) => void): void {
    this.#device.read(range, (bytes) => {
      const replace = (extent: number, replaced: () => void): void => {
        const slot = this.table.slotOf(extent, point);
        if (slot === undefined) return replaced();

        this.readSlot(extent, slot, (change) => {
          applyTo(bytes, range.offset, partOf(change, range));
          replaced();
        });
      };

      forAll(unitsOf(range, this.#area.extentBytes), replace, () => done(bytes));
    });
  }

  /** Slots are used from the lowest on, so the table ends at its first blank region. */
  #loadTable(at: number, done: () => void): void {
    const { offset, length } = tableRangeOf(this.#area);
    const { regionBytes } = this.#area;
    if (at >= length || this.#device.isBlank((offset + at) / regionBytes)) return done();

    this.#device.read({ offset: offset + at, length: regionBytes }, (bytes) => {
      if (this.#device.hasLostSector(bytes)) return this.#giveUpPoints(done);

      this.table.load(at / entryBytes, bytes);
      this.#loadTable(at + regionBytes, done);
    });
  }

  /** VOL-23: without one of its entries, any point could show later content as its own. */
  #giveUpPoints(done: () => void): void {
    this.#isDamaged = true;
    this.header = noPoints;
    this.table = new SlotTable();
    done();
  }

  /** An extent with only zeros gives undefined. */
  #readAll(extents: readonly number[], done: (contents: readonly (Bytes | undefined)[]) => void): void {
    const { extentBytes, regionBytes } = this.#area;
    const contents = new Map<number, Bytes>();

    const read = (extent: number, wasRead: () => void): void => {
      if (this.#device.isBlank(Math.floor((extent * extentBytes) / regionBytes))) return wasRead();

      this.#device.read(rangeOf(extent, extentBytes), (bytes) => {
        if (!isZeros(bytes)) contents.set(extent, bytes);
        wasRead();
      });
    };

    forAll(extents, read, () => done(extents.map((extent) => contents.get(extent))));
  }

  #storeEntries(slots: readonly number[], done: () => void): void {
    const { sectorBytes } = this.#area;
    const perSector = sectorBytes / entryBytes;
    const sectors = new Set(slots.map((slot) => Math.floor(slot / perSector)));

    const changes = [...sectors].map((sector) => ({
      offset: tableRangeOf(this.#area).offset + sector * sectorBytes,
      length: sectorBytes,
      bytes: this.table.encode(sector * perSector, perSector),
    }));
    this.#store(changes, done);
  }

  #store(changes: readonly Change[], done: () => void): void {
    if (changes.length === 0) return done();

    for (const change of changes) this.#device.write(change, () => undefined);
    this.#device.flush(done);
  }
}

/** Begins a step for each item, and calls `done` after the last has ended. */
export function forAll<T>(items: readonly T[], step: (item: T, ended: () => void) => void, done: () => void): void {
  let open = items.length + 1;
  const end = (): void => {
    if (--open === 0) done();
  };

  for (const item of items) step(item, end);
  end();
}
