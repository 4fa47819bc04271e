/** The part of a device, above its file system, in which restore points keep what was overwritten. */
import { attempt, type Bytes, bytesOfText, textOfBytes } from '../../../foundation/base/index.ts';
import type { Geometry, Range } from '../geometry.ts';

export interface PointArea extends Geometry {
  /** Its start, which is that of a region. The header has that region to itself. The table and the slots follow. */
  readonly offset: number;
  /** The number of extents that it can keep. */
  readonly slotsMax: number;
}

/** The numbers rise, and none is used twice. */
export interface StoredPoint {
  readonly id: string;
  readonly number: number;
}

export interface PointHeader {
  readonly next: number;
  /** The oldest first. */
  readonly points: readonly StoredPoint[];
  /** The id of the point to which the volume is returning. Until it has, the file system is a mix of two states. */
  readonly reverting?: string | undefined;
}

export const noPoints: PointHeader = { next: 1, points: [] };
export const entryBytes = 8;

const format = 1;

export function headerRangeOf({ offset, sectorBytes }: PointArea): Range {
  return { offset, length: sectorBytes };
}

export function tableRangeOf({ offset, regionBytes, slotsMax }: PointArea): Range {
  return { offset: offset + regionBytes, length: Math.ceil((slotsMax * entryBytes) / regionBytes) * regionBytes };
}

/** Returns the place of `count` slots that follow each other. */
export function slotRangeOf(area: PointArea, slot: number, count = 1): Range {
  const table = tableRangeOf(area);

  return { offset: table.offset + table.length + slot * area.extentBytes, length: count * area.extentBytes };
}

export function wholeRangeOf(area: PointArea): Range {
  return { offset: area.offset, length: slotRangeOf(area, area.slotsMax).offset - area.offset };
}

export function encodeHeader(header: PointHeader, { sectorBytes }: PointArea): Bytes {
  return bytesOfText(JSON.stringify({ format, ...header }).padEnd(sectorBytes));
}

/** Returns undefined if the sector is neither a header nor unused. */
export function decodeHeader(sector: Bytes): PointHeader | undefined {
  if (isZeros(sector)) return noPoints;

  const found = attempt(() => JSON.parse(textOfBytes(sector)));
  return found?.format === format ? { next: found.next, points: found.points, reverting: found.reverting } : undefined;
}

export function isZeros(bytes: Bytes): boolean {
  for (let at = 0; at < bytes.length; at++) if (bytes[at] !== 0) return false;

  return true;
}
