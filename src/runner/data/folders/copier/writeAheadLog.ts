import { bytesAt } from './fileTree.ts';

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
const frameAt = { pagesAfterCommit: 4, salt: 8, checksum: 16, page: 24 } as const;
const littleEndianMagic = 0x377f_0682;
const bigEndianMagic = 0x377f_0683;
const pageBytesMax = 65_536;

/** Returns the start of a log; undefined if it has no valid header. */
export function logStartOf(descriptor: number | undefined): LogEnd | undefined {
  const header = descriptor === undefined ? undefined : headerOf(bytesAt(descriptor, 0, headerAt.end));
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
  if ((magic !== littleEndianMagic && magic !== bigEndianMagic) || pageBytes > pageBytesMax) return undefined;

  const salt = bytes.subarray(headerAt.salt, headerAt.checksum);
  return { bytes, isLittleEndian: magic === littleEndianMagic, pageBytes, salt };
}

/**
 * Returns the end of the last commit. SQLite starts the log again without cutting the file, so its size says nothing:
 * frames count only with the salt of the header and a valid checksum.
 */
export function lastCommitOf(descriptor: number, from: LogEnd): LogEnd {
  const { header } = from;
  const frameBytes = frameAt.page + header.pageBytes;
  let { offset, checksum } = from;
  let committed = from;

  for (;;) {
    const frame = bytesAt(descriptor, offset, frameBytes);
    const salt = frame.subarray(frameAt.salt, frameAt.checksum);
    if (frame.length < frameBytes || !salt.equals(header.salt)) return committed;

    checksum = extend(checksum, frame.subarray(0, frameAt.salt), header);
    checksum = extend(checksum, frame.subarray(frameAt.page), header);
    if (!hasChecksum(frame, frameAt.checksum, checksum)) return committed;

    offset += frameBytes;
    const isCommit = frame.readUInt32BE(frameAt.pagesAfterCommit) !== 0;
    if (isCommit) committed = { header, offset, checksum };
  }
}

/** Whether the log still begins with the prefix. The checksum of its last frame covers all earlier ones. */
export function hasPrefix(descriptor: number, { header, offset, checksum }: LogEnd): boolean {
  if (offset > headerAt.end) {
    const lastFrame = bytesAt(descriptor, offset - frameAt.page - header.pageBytes, frameAt.page);
    if (!hasChecksum(lastFrame, frameAt.checksum, checksum)) return false;
  }

  // SQLite replaces the header before it overwrites any frame, so the header is read last.
  return bytesAt(descriptor, 0, headerAt.end).equals(header.bytes);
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
