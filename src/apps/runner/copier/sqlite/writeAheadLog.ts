import { bytesAt } from '../fileTree.ts';

type Checksum = readonly [number, number];

/** The header of SQLite's write-ahead log (https://sqlite.org/fileformat2.html#walformat). */
interface LogHeader {
  /** All of it. It changes whenever the log starts again. */
  readonly bytes: Buffer;
  /** The byte order of the words in checksums. All fields are big-endian. */
  readonly isLittleEndian: boolean;
  readonly pageBytes: number;
  /** Repeated in each frame that was written since the log started. */
  readonly salt: Buffer;
}

/** The end of a committed prefix of the log. */
export interface LogEnd {
  readonly header: LogHeader;
  readonly offset: number;
  /** The checksum of everything up to the offset. */
  readonly checksum: Checksum;
}

/** The offsets of the fields in the header, and in a frame. `pagesAfterCommit` is zero except in a commit's last frame. */
const headerAt = { magic: 0, pageBytes: 8, salt: 16, checksum: 24, end: 32 } as const;
const frameAt = { pageNumber: 0, pagesAfterCommit: 4, salt: 8, checksum: 16, page: 24 } as const;
const littleEndianMagic = 0x377f_0682;
const bigEndianMagic = 0x377f_0683;
const pageSizes = [512, 1_024, 2_048, 4_096, 8_192, 16_384, 32_768, 65_536];

/** Returns the start of a log; undefined if it has no valid header. */
export function logStartOf(descriptor: number): LogEnd | undefined {
  const header = headerOf(bytesAt(descriptor, 0, headerAt.end));
  if (header === undefined) return undefined;

  const checksum = extend([0, 0], header.bytes.subarray(0, headerAt.checksum), header);
  return hasChecksum(header.bytes, headerAt.checksum, checksum)
    ? { header, offset: headerAt.end, checksum }
    : undefined;
}

function headerOf(bytes: Buffer): LogHeader | undefined {
  if (bytes.length < headerAt.end) return undefined;

  const magic = bytes.readUInt32BE(headerAt.magic);
  const pageBytes = bytes.readUInt32BE(headerAt.pageBytes);
  if (magic !== littleEndianMagic && magic !== bigEndianMagic) return undefined;
  if (!pageSizes.includes(pageBytes)) return undefined;

  const salt = bytes.subarray(headerAt.salt, headerAt.checksum);
  return { bytes, isLittleEndian: magic === littleEndianMagic, pageBytes, salt };
}

export interface Commit {
  readonly end: LogEnd;
  /** The numbers of the pages that it writes, from 1. */
  readonly pages: readonly number[];
  /** The size of the database after it. */
  readonly databaseBytes: number;
}

/**
 * Yields the commits after a prefix. SQLite starts the log again without cutting the file, so its size says nothing:
 * frames count only with the salt of the header and a valid checksum.
 */
export function* commitsAfter(descriptor: number, from: LogEnd): Generator<Commit> {
  const { header } = from;
  const frameBytes = frameBytesOf(from);
  let { offset, checksum } = from;
  let pages: number[] = [];

  for (const lastOffset = claimedEndOf(descriptor, from); offset < lastOffset;) {
    const frame = bytesAt(descriptor, offset, frameBytes);
    if (frame.length < frameBytes || !hasSalt(frame, header)) return;

    checksum = extend(checksum, frame.subarray(0, frameAt.salt), header);
    checksum = extend(checksum, frame.subarray(frameAt.page), header);
    const page = frame.readUInt32BE(frameAt.pageNumber);
    if (page === 0 || !hasChecksum(frame, frameAt.checksum, checksum)) return;

    offset += frameBytes;
    pages.push(page);

    const databaseBytes = frame.readUInt32BE(frameAt.pagesAfterCommit) * header.pageBytes;
    if (databaseBytes === 0) continue;

    yield { end: { header, offset, checksum }, pages, databaseBytes };
    pages = [];
  }
}

/** Returns the end of the last frame that claims to commit, so that an open transaction costs no checksums. */
function claimedEndOf(descriptor: number, from: LogEnd): number {
  let end = from.offset;

  for (let offset = end; ; offset += frameBytesOf(from)) {
    const frame = bytesAt(descriptor, offset, frameAt.page);
    if (!hasSalt(frame, from.header)) return end;
    if (frame.readUInt32BE(frameAt.pagesAfterCommit) !== 0) end = offset + frameBytesOf(from);
  }
}

/** Whether the log still begins with the prefix. The checksum of its last frame covers all earlier ones. */
export function hasPrefix(descriptor: number, end: LogEnd): boolean {
  if (end.offset > headerAt.end && !hasLastFrame(descriptor, end)) return false;

  // SQLite replaces the header before it overwrites any frame, so the header is read last.
  return bytesAt(descriptor, 0, headerAt.end).equals(end.header.bytes);
}

/** Whether the last frame of a prefix has not been overwritten. False for a prefix without frames. */
export function hasLastFrame(descriptor: number, end: LogEnd): boolean {
  if (end.offset === headerAt.end) return false;

  const frame = bytesAt(descriptor, end.offset - frameBytesOf(end), frameAt.page);
  return hasSalt(frame, end.header) && hasChecksum(frame, frameAt.checksum, end.checksum);
}

/** Whether a frame of another generation follows a prefix. */
export function hasForeignFrameAfter(descriptor: number, { offset, header }: LogEnd): boolean {
  const frame = bytesAt(descriptor, offset, frameAt.page);
  return frame.length === frameAt.page && !hasSalt(frame, header);
}

/** Whether the log has started again exactly once. SQLite then adds one to the first half of the salt. */
export function isNextGeneration(before: LogEnd, after: LogEnd): boolean {
  return (before.header.salt.readUInt32BE() + 1) >>> 0 === after.header.salt.readUInt32BE();
}

function frameBytesOf({ header }: LogEnd): number {
  return frameAt.page + header.pageBytes;
}

function hasSalt(frame: Buffer, { salt }: LogHeader): boolean {
  return frame.subarray(frameAt.salt, frameAt.checksum).equals(salt);
}

function hasChecksum(bytes: Buffer, at: number, [a, b]: Checksum): boolean {
  return bytes.length >= at + 8 && bytes.readUInt32BE(at) === a && bytes.readUInt32BE(at + 4) === b;
}

/** Continues a checksum over further bytes. */
function extend([a, b]: Checksum, bytes: Buffer, { isLittleEndian }: LogHeader): Checksum {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  for (let at = 0; at + 8 <= bytes.length; at += 8) {
    a = (a + view.getUint32(at, isLittleEndian) + b) >>> 0;
    b = (b + view.getUint32(at + 4, isLittleEndian) + a) >>> 0;
  }
  return [a, b];
}
