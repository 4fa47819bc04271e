import { type Geometry, type Header, newHeader, type Stamp, type StoredCopy } from '../../apps/volume/index.ts';

/** The sectors of a volume. Each has the number of its last write, or zero. */
export type Image = Uint32Array;

/** The volume is tiny, so that writes, repairs and faults meet. */
export const sectorBytes: number = Uint32Array.BYTES_PER_ELEMENT;
export const sectorCount = 64;
export const geometry: Geometry = { sectorBytes, extentBytes: 2 * sectorBytes, regionBytes: 8 * sectorBytes };

/** One state of the files of a copy. */
export class Medium implements StoredCopy {
  header: Header = newHeader;
  image: Image = new Uint32Array(sectorCount);
  stamps: Map<number, Stamp> = new Map();
  saved: Set<number> = new Set();
  /** The content of the saved extents, at their places. */
  savedImage: Image = new Uint32Array(sectorCount);
  /** The saved sectors that were last set aside. */
  aside: ReadonlyMap<number, number> = new Map();
  /** All saved sectors that went to the replaced data. */
  retired: readonly ReadonlyMap<number, number>[] = [];

  get savedSectors(): ReadonlyMap<number, number> {
    const sectors = [...this.saved].flatMap((extent) => sectorsOf(extent, geometry.extentBytes));

    return new Map(sectors.map((sector) => [sector, this.savedImage[sector]!]));
  }

  /** The image with which the copy would take over. */
  get wholeImage(): Image {
    if (this.header.phase !== 'repairing') return this.image;

    const { savedSectors } = this;
    return this.image.map((value, sector) => savedSectors.get(sector) ?? value);
  }

  /** Whether any of its files has this version of a sector. */
  has(sector: number, value: number): boolean {
    return (
      this.image[sector] === value || [this.savedSectors, ...this.retired].some((one) => one.get(sector) === value)
    );
  }

  clone(): Medium {
    const copy = new Medium();
    copy.header = this.header;
    copy.image = this.image.slice();
    copy.stamps = new Map(this.stamps);
    copy.saved = new Set(this.saved);
    copy.savedImage = this.savedImage.slice();
    copy.aside = this.aside;
    copy.retired = this.retired;

    return copy;
  }
}

/** Returns the sectors of an extent or a region. */
export function sectorsOf(unit: number, unitBytes: number): readonly number[] {
  const count = unitBytes / sectorBytes;

  return Array.from({ length: count }, (_, i) => unit * count + i);
}
