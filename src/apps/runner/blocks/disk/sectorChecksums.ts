import { randomUUID } from 'node:crypto';
import { crc32 } from 'node:zlib';
import type { Bytes } from '../../../../foundation/base/index.ts';
import {
  blankStamp,
  type Change,
  type DamagedSector,
  dirtyStamp,
  partOf,
  type Range,
  rangeOf,
  type Stamp,
  unitsOf,
} from '../../../volume/index.ts';
import { cachedRegionsMax, geometry, sectorBytes, storedRegionsMax } from '../limits.ts';
import type { DirectFile } from './directFile.ts';
import { isZero } from './zeros.ts';

const { regionBytes } = geometry;
const checksumBytes = 4;
const tableBytes = (regionBytes / sectorBytes) * checksumBytes;
/** A table, and a sector that begins with its seal. */
const entryBytes = tableBytes + sectorBytes;
const noChecksum = 0;
const checksumOfZeros = checksumOf(Buffer.alloc(sectorBytes));

export function checksumOf(sector: Bytes): number {
  return crc32(sector) || noChecksum + 1;
}

/**
 * The checksums of the sectors of an image, in one table for each region. A stored table counts only with the stamp for
 * which it was sealed, and that of a dirty region only in this process. So a write needs no further sync, and neither a
 * power loss nor a program without checksums makes good data look damaged. Calls must not overlap.
 */
export class SectorChecksums {
  readonly #file: DirectFile;
  readonly #stampOf: (region: number) => Stamp;
  readonly #processId = randomUUID();
  /** By region, the last used one last. */
  readonly #tables = new Map<number, Buffer>();
  /** The regions whose tables differ from the file, and those of them that have a stamp. */
  readonly #changed = new Set<number>();
  readonly #due = new Set<number>();

  constructor(file: DirectFile, stampOf: (region: number) => Stamp) {
    this.#file = file;
    this.#stampOf = stampOf;
  }

  async noteWrite(change: Change): Promise<void> {
    for (const region of unitsOf(change, regionBytes)) {
      const table = await this.#tableOf(region);
      const { offset, length, bytes } = partOf(change, rangeOf(region, regionBytes));

      for (let at = 0; at < length; at += sectorBytes) {
        const checksum = bytes === undefined ? checksumOfZeros : checksumOf(bytes.subarray(at, at + sectorBytes));
        table.writeUInt32LE(checksum, placeOf(offset + at));
      }

      this.#noteChange(region);
    }
  }

  /** Called before a region gets a stamp. */
  async noteStamp(region: number, stamp: Stamp): Promise<void> {
    await this.#tableOf(region);
    this.#noteChange(region, stamp);
  }

  /** Only a comparison with other copies reads a whole region. Its sectors then get any missing checksums. */
  async verify(range: Range, bytes: Bytes): Promise<readonly DamagedSector[]> {
    const damaged: DamagedSector[] = [];

    for (const region of unitsOf(range, regionBytes)) {
      const table = await this.#tableOf(region);
      const part = partOf(range, rangeOf(region, regionBytes));

      for (let offset = part.offset; offset < part.offset + part.length; offset += sectorBytes) {
        const checksum = table.readUInt32LE(placeOf(offset));
        const found = checksumOf(bytes.subarray(offset - range.offset, offset - range.offset + sectorBytes));
        if (found === checksum) continue;

        if (checksum !== noChecksum) damaged.push({ offset, length: sectorBytes, checksum });
        else if (part.length === regionBytes) this.#set(table, offset, found);
      }
    }

    return damaged;
  }

  /** Changes nothing, so it may overlap other calls. `range` lies within one region, and is not written meanwhile. */
  async findDamage(range: Range, bytes: Bytes): Promise<readonly DamagedSector[]> {
    const region = regionAt(range.offset);
    const table = this.#tables.get(region) ?? (await this.#readTable(region));
    const damaged: DamagedSector[] = [];

    for (let at = 0; at < range.length; at += sectorBytes) {
      const offset = range.offset + at;
      const checksum = table.readUInt32LE(placeOf(offset));
      const isIntact = checksum === noChecksum || checksum === checksumOf(bytes.subarray(at, at + sectorBytes));

      if (!isIntact) damaged.push({ offset, length: sectorBytes, checksum });
    }

    return damaged;
  }

  /** Whether each sector of a region has a checksum, or the region is blank. */
  async isComplete(region: number): Promise<boolean> {
    if (this.#stampOf(region) === blankStamp) return true;

    const table = await this.#tableOf(region);
    for (let at = 0; at < tableBytes; at += checksumBytes) if (table.readUInt32LE(at) === noChecksum) return false;

    return true;
  }

  /** Whether a sector has not been written since its damage was found. */
  async isCurrent({ offset, checksum }: DamagedSector): Promise<boolean> {
    const table = await this.#tableOf(regionAt(offset));

    return table.readUInt32LE(placeOf(offset)) === checksum;
  }

  /** `range` lies within one region. */
  async remove({ offset, length }: Range): Promise<void> {
    const table = await this.#tableOf(regionAt(offset));

    for (let at = 0; at < length; at += sectorBytes) this.#set(table, offset + at, noChecksum);
  }

  /** Stores tables of regions that have stamps. */
  async sync(): Promise<void> {
    if (this.#due.size === 0) return;

    for (const region of [...this.#due].slice(0, storedRegionsMax)) await this.#store(region);
    await this.#file.sync();
  }

  close(): void {
    this.#file.close();
  }

  #set(table: Buffer, offset: number, checksum: number): void {
    table.writeUInt32LE(checksum, placeOf(offset));
    this.#noteChange(regionAt(offset));
  }

  #noteChange(region: number, stamp = this.#stampOf(region)): void {
    this.#changed.add(region);

    if (stamp === dirtyStamp) this.#due.delete(region);
    else this.#due.add(region);
  }

  async #tableOf(region: number): Promise<Buffer> {
    const table = this.#tables.get(region) ?? (await this.#load(region));
    this.#tables.delete(region);
    this.#tables.set(region, table);

    return table;
  }

  async #load(region: number): Promise<Buffer> {
    if (this.#tables.size >= cachedRegionsMax) await this.#evictOldest();

    return this.#readTable(region);
  }

  async #readTable(region: number): Promise<Buffer> {
    const entry = await this.#file.read(rangeOf(region, entryBytes));
    const table = Buffer.from(entry.subarray(0, tableBytes));
    if (entry.readUInt32LE(tableBytes) === this.#sealOf(region, table)) return table;

    const wasNeverWritten = this.#stampOf(region) === blankStamp && isZero(entry);
    for (let at = 0; at < tableBytes; at += checksumBytes)
      table.writeUInt32LE(wasNeverWritten ? checksumOfZeros : noChecksum, at);

    return table;
  }

  async #evictOldest(): Promise<void> {
    const [oldest] = this.#tables.keys();
    if (this.#changed.has(oldest!)) await this.#store(oldest!);

    this.#tables.delete(oldest!);
  }

  async #store(region: number): Promise<void> {
    const table = this.#tables.get(region)!;
    const seal = Buffer.alloc(sectorBytes);
    seal.writeUInt32LE(this.#sealOf(region, table));

    await this.#file.write(region * entryBytes, [table, seal]);
    this.#changed.delete(region);
    this.#due.delete(region);
  }

  #sealOf(region: number, table: Buffer): number {
    const stamp = this.#stampOf(region);

    return crc32(table, crc32(`${region} ${stamp === dirtyStamp ? this.#processId : stamp}`));
  }
}

function regionAt(offset: number): number {
  return Math.floor(offset / regionBytes);
}

/** Returns the offset of a sector's checksum in its table. */
function placeOf(offset: number): number {
  return ((offset % regionBytes) / sectorBytes) * checksumBytes;
}
