import { bytesAt } from './fileTree.ts';

/** The end of a committed prefix of SQLite's write-ahead log (https://sqlite.org/fileformat2.html#walformat). */
export interface LogEnd {
  /** The header, which changes whenever the log starts again. */
  readonly header: Buffer;
  readonly offset: number;
  /** The checksum of everything up to the offset. */
  readonly sums: readonly [number, number];
}

const headerBytes = 32;
const frameHeaderBytes = 24;
const littleEndianMagic = 0x377f_0682;

/** Returns the start of a log; undefined if it has no valid header. */
export function logStartOf(descriptor: number | undefined): LogEnd | undefined {
  const header = descriptor === undefined ? Buffer.alloc(0) : bytesAt(descriptor, 0, headerBytes);
  if (header.length < headerBytes || (header.readUInt32BE() & ~1) !== littleEndianMagic) return undefined;
  const sums = sum(header, header.subarray(0, 24), [0, 0]);
  const isValid = hasSums(header, 24, sums) && header.readUInt32BE(8) <= 65_536;
  return isValid ? { header, offset: headerBytes, sums } : undefined;
}

/**
 * Returns the end of the last commit. SQLite starts the log again without cutting the file, so its size says nothing:
 * frames count only with the salt of the header and a valid checksum.
 */
export function lastCommitOf(descriptor: number, from: LogEnd): LogEnd {
  const { header } = from;
  const frameBytes = frameHeaderBytes + header.readUInt32BE(8);
  let committed = from;
  let { offset, sums } = from;

  for (;;) {
    const frame = bytesAt(descriptor, offset, frameBytes);
    if (frame.length < frameBytes || !frame.subarray(8, 16).equals(header.subarray(16, 24))) return committed;
    sums = sum(header, frame.subarray(frameHeaderBytes), sum(header, frame.subarray(0, 8), sums));
    if (!hasSums(frame, 16, sums)) return committed;
    offset += frameBytes;
    if (frame.readUInt32BE(4) !== 0) committed = { header, offset, sums };
  }
}

/** Whether the log still begins with the prefix. */
export function hasPrefix(descriptor: number, { header, offset, sums }: LogEnd): boolean {
  const lastFrame = offset - frameHeaderBytes - header.readUInt32BE(8);
  const isThere = offset === headerBytes || hasSums(bytesAt(descriptor, lastFrame, frameHeaderBytes), 16, sums);
  return isThere && bytesAt(descriptor, 0, headerBytes).equals(header);
}

function hasSums(bytes: Buffer, at: number, [a, b]: LogEnd['sums']): boolean {
  return bytes.length >= at + 8 && bytes.readUInt32BE(at) === a && bytes.readUInt32BE(at + 4) === b;
}

function sum(header: Buffer, bytes: Buffer, [a, b]: LogEnd['sums']): LogEnd['sums'] {
  const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  const isLittle = header.readUInt32BE() === littleEndianMagic;
  for (let at = 0; at + 8 <= bytes.length; at += 8) {
    a = (a + view.getUint32(at, isLittle) + b) >>> 0;
    b = (b + view.getUint32(at + 4, isLittle) + a) >>> 0;
  }
  return [a, b];
}
