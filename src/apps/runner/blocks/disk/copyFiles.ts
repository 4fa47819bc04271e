import { existsSync, readFileSync, statSync } from 'node:fs';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { attempt, type Bytes } from '../../../../foundation/base/index.ts';
import { syncPath } from '../../../../foundation/disk/index.ts';
import {
  blankStamp,
  type DamagedSector,
  type DiskOperation,
  dirtyStamp,
  type Header,
  newHeader,
  noLineage,
  rangeOf,
  type Stamp,
  type StoredCopy,
  unitsOf,
} from '../../../volume/index.ts';
import { makePassage, privateDirectoryMode, spaceOf } from '../../machine/index.ts';
import { geometry, sectorBytes, surveyedRegionsMax } from '../limits.ts';
import { allocatedRegionsOf } from './allocatedRegions.ts';
import { DirectFile } from './directFile.ts';
import { ReplacedBlocks } from './replacedBlocks.ts';
import { SavedExtents } from './savedExtents.ts';
import { SectorChecksums } from './sectorChecksums.ts';
import { TableFile } from './tableFile.ts';
import { isZero } from './zeros.ts';

/** The folder of a copy, in the `base` of its `StoreFolder`. docs/internals/volumes.md has the format. */
export const blocksName = 'blocks';

const format = 1;
const headerBytes = 512;
const stampBytes = 8;
const storedStamps: Readonly<Record<Stamp, string>> = {
  [blankStamp]: '00'.repeat(stampBytes),
  [dirtyStamp]: 'ff'.repeat(stampBytes),
};

/** A program that does not know these two fields removes them at its start. */
interface StoredHeader extends Header {
  /** The image is at least this long. */
  readonly imageBytes?: number;
  readonly hasChecksums?: boolean;
}

/** The files of one copy. Each operation rejects if the disk fails, and can be repeated. */
export class CopyFiles {
  readonly folder: string;
  readonly image: DirectFile;
  readonly checksums: SectorChecksums;
  /** The regions that a program without checksums may have written. */
  readonly #unsurveyed: number[];
  readonly #stamps: TableFile;
  readonly #replaced: ReplacedBlocks;
  #header: Header;
  #imageBytes: number;
  #saved: SavedExtents | undefined;
  /** Gets the folder in which overwritten extents stay. */
  onSetAside: ((place: string) => void) | undefined;
  /** Gets such a folder that was removed before its time. */
  onDropped: ((place: string) => void) | undefined;
  /** The term that the copy follows. */
  term = 0;

  private constructor(folder: string, image: DirectFile, stamps: TableFile, checksums: DirectFile) {
    this.folder = folder;
    this.image = image;
    this.#stamps = stamps;
    this.#replaced = new ReplacedBlocks(dirname(folder));
    this.checksums = new SectorChecksums(checksums, (region) => stampIn(stamps.get(offsetOfStamp(region), stampBytes)));

    const found: StoredHeader = headerIn(stamps.get(0, headerBytes)) ?? newHeader;
    this.#header = { lineage: found.lineage, phase: found.phase, ...(found.isRejected && { isRejected: true }) };
    this.#imageBytes = Math.max(image.length, found.imageBytes ?? 0);

    const hasChecksums = found.hasChecksums === true && checksums.length > 0;
    this.#unsurveyed = hasChecksums ? [] : [...this.stored.stamps.keys()];
  }

  /** Creates an empty copy if there is none. */
  static async open(base: string): Promise<CopyFiles> {
    const folder = join(base, blocksName);
    const image = join(folder, 'image');
    const stamps = join(folder, 'stamps');
    const checksums = join(folder, 'checksums');

    // Stamps without their image would pass for a whole copy.
    if (!existsSync(image)) await rm(folder, { recursive: true, force: true });

    makePassage(dirname(base));
    await mkdir(folder, { recursive: true, mode: privateDirectoryMode });
    for (const path of [stamps, checksums, image]) (await DirectFile.open(path)).close();
    for (const path of [folder, base, dirname(base), dirname(dirname(base))]) await syncPath(path);

    const allocated = statSync(image).size === 0 ? [] : await allocatedRegionsOf(image);
    const table = await TableFile.open(stamps);
    const files = new CopyFiles(folder, await DirectFile.open(image), table, await DirectFile.open(checksums));
    if (existsSync(files.#savedFolder)) await files.#openSaved();
    await files.#replaceLostStamps(allocated);

    return files;
  }

  get stored(): StoredCopy {
    const stamps = new Map<number, Stamp>();
    for (const [offset, entry] of this.#stamps.entries(stampBytes))
      if (offset >= headerBytes) stamps.set((offset - headerBytes) / stampBytes, stampIn(entry));

    return { header: this.#header, stamps, saved: new Set(this.#saved?.marked) };
  }

  /** Whether all regions have got checksums, from their writes or from a comparison. */
  get hasChecksums(): boolean {
    return this.#unsurveyed.length === 0;
  }

  /** VOL-17: the image ends after the last region that may be written, so no write hides that it has shrunk. */
  get hasShrunk(): boolean {
    return this.image.length < this.#imageBytes;
  }

  /** Whether the next start would not find the open files. */
  get isDeleted(): boolean {
    return !this.image.isAt(join(this.folder, 'image')) || !this.#stamps.isIntactAt(join(this.folder, 'stamps'));
  }

  /** Throws if the image has shrunk. */
  checkLength(): void {
    if (this.hasShrunk) throw new Error('its image has shrunk');
  }

  async execute(operation: Exclude<DiskOperation, { readonly kind: 'write' }>): Promise<void> {
    switch (operation.kind) {
      case 'stamp':
        return this.#setStamp(operation.region, operation.stamp);
      case 'header':
        this.#header = operation.header;
        return this.#writeHeader();
      case 'recover':
        return this.#recover(operation.sector, operation.bytes);
      case 'save':
        return (await this.#openSaved()).save(operation.extent, this.image);
      case 'markSaved':
        return (await this.#openSaved()).mark(operation.extent);
      case 'restore':
        await this.checksums.remove(rangeOf(operation.extent, geometry.extentBytes));
        return (await this.#openSaved()).restore(operation.extent, this.image);
      case 'dropSaved':
        return this.#removeSaved((folder) => rm(folder, { recursive: true }));
      case 'setSavedAside':
        return this.#removeSaved((folder) => this.#setAside(folder));
      case 'retireSaved':
        return this.#removeSaved((folder) => this.#retire(folder));
      case 'sync':
        await this.image.sync();
        await this.checksums.sync();
        await this.#surveyChecksums();
        await this.#stamps.sync();
        return this.#saved?.sync();
    }
  }

  close(): void {
    for (const file of [this.image, this.checksums, this.#stamps, this.#saved]) file?.close();
  }

  /** VOL-3: a lost stamp reads as `blank`, and repairs and comparisons would skip the data of its region. */
  async #replaceLostStamps(regions: readonly number[]): Promise<void> {
    for (const region of regions) {
      const offset = offsetOfStamp(region);
      const isLost = isZero(this.#stamps.get(offset, stampBytes)) && (await this.#hasDataIn(region));

      if (isLost) this.#stamps.set(offset, entryOf(dirtyStamp));
    }
  }

  /** An unreadable extent counts as data. The next comparison reports its error. */
  async #hasDataIn(region: number): Promise<boolean> {
    for (const extent of unitsOf(rangeOf(region, geometry.regionBytes), geometry.extentBytes)) {
      const isEmpty = await this.image.read(rangeOf(extent, geometry.extentBytes)).then(isZero, () => false);
      if (!isEmpty) return true;
    }

    return false;
  }

  async #setStamp(region: number, stamp: Stamp): Promise<void> {
    this.checkLength();

    const neededBytes = (region + 1) * geometry.regionBytes + sectorBytes;

    if (neededBytes > this.#imageBytes) {
      this.image.extendTo(neededBytes);
      this.#imageBytes = neededBytes;
      this.#writeHeader();
    }

    await this.checksums.noteStamp(region, stamp);
    this.#stamps.set(offsetOfStamp(region), entryOf(stamp));
  }

  /** Stops at a region that lacks checksums, until a comparison has added them. */
  async #surveyChecksums(): Promise<void> {
    for (const region of this.#unsurveyed.slice(-surveyedRegionsMax).reverse()) {
      if (!(await this.checksums.isComplete(region))) return;

      this.#unsurveyed.pop();
      if (this.hasChecksums) this.#writeHeader();
    }
  }

  #writeHeader(): void {
    const header: StoredHeader = { ...this.#header, imageBytes: this.#imageBytes, hasChecksums: this.hasChecksums };

    this.#stamps.set(0, Buffer.from(JSON.stringify({ format, ...header }).padEnd(headerBytes)));
  }

  async #recover(sector: DamagedSector, bytes: Bytes): Promise<void> {
    if (await this.checksums.isCurrent(sector)) await this.image.write(sector.offset, [bytes]);
  }

  get #savedFolder(): string {
    return join(this.folder, 'saved');
  }

  async #openSaved(): Promise<SavedExtents> {
    this.#saved ??= await SavedExtents.open(this.#savedFolder);
    return this.#saved;
  }

  async #setAside(folder: string): Promise<void> {
    const place = this.#replaced.setAside(folder);

    await syncPath(dirname(place));
    this.onSetAside?.(place);
  }

  async #retire(folder: string): Promise<void> {
    const dropped = await this.#replaced.retire(folder, this.term, spaceOf(this.folder).free);

    for (const place of dropped) this.onDropped?.(place);
  }

  async #removeSaved(remove: (folder: string) => Promise<void>): Promise<void> {
    this.#saved?.close();
    this.#saved = undefined;

    if (existsSync(this.#savedFolder)) await remove(this.#savedFolder);
    if (existsSync(this.folder)) await syncPath(this.folder);
  }
}

/** Called before a copy is removed or formatted. VOL-6: one of another lineage may have the only copy of flushed writes. */
export function preserveOtherLineage(base: string, lineage: string): void {
  const folder = join(base, blocksName);
  const own = attempt(() => readHeader(folder))?.lineage ?? noLineage;

  if (own !== noLineage && own !== lineage) attempt(() => new ReplacedBlocks(base).setAside(folder));
}

/** Returns undefined for a missing or damaged header. */
function headerIn(stamps: Buffer | undefined): StoredHeader | undefined {
  const found = stamps && attempt(() => JSON.parse(stamps.toString('utf8', 0, headerBytes)));

  return found?.format === format ? found : undefined;
}

function readHeader(folder: string): StoredHeader | undefined {
  const path = join(folder, 'stamps');

  return existsSync(path) ? headerIn(readFileSync(path)) : undefined;
}

/** VOL-17: an image that has shrunk or has lost its stamps is no copy. Returns the place to which it was moved. */
export function setAsideIfIncomplete(base: string): string | undefined {
  const folder = join(base, blocksName);
  const length = statSync(join(folder, 'image'), { throwIfNoEntry: false })?.size;
  if (length === undefined) return undefined;

  const header = readHeader(folder);
  const isComplete = header === undefined ? length === 0 : length >= (header.imageBytes ?? 0);

  return isComplete ? undefined : new ReplacedBlocks(base).setAside(folder);
}

function entryOf(stamp: Stamp): Buffer {
  return Buffer.from(storedStamps[stamp] ?? stamp, 'hex');
}

function stampIn(entry: Buffer): Stamp {
  const digits = entry.toString('hex');

  return [blankStamp, dirtyStamp].find((stamp) => storedStamps[stamp] === digits) ?? digits;
}

function offsetOfStamp(region: number): number {
  return headerBytes + region * stampBytes;
}
