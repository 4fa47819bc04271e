import {
  assert,
  type Bytes,
  bytes,
  bytesEqual,
  f64,
  type Infer,
  list,
  record,
  u8,
  varint,
} from '../../foundation/base/index.ts';
import { type Cryptography, hashBytes } from './cryptography.ts';
import { pieceBytes, segmentBytesMax, stripeCount } from './limits.ts';
import { SignedFormat } from './signedFormat.ts';

const fields = record({
  /** The index in `StreamInfo.renditions`. */
  rendition: u8,
  /** Rises when another peer takes over the ingest. */
  epoch: varint,
  /** The media sequence number. It has no gaps, also across epochs, and is the same in all renditions. */
  sequence: varint,
  /** Number of discontinuities before this segment. */
  discontinuity: varint,
  /** The time of its first frame, in milliseconds since 1970; 0 in an uploaded file. */
  startMs: f64,
  durationMs: varint,
  size: varint,
  /** The hashes of the initialization section and of the whole segment. They name the files. */
  init: bytes,
  hash: bytes,
  /** The hashes of all pieces, concatenated. */
  pieceHashes: bytes,
});
const format = new SignedFormat('announcement', fields);

/** The playlist entry of a segment and the hashes of its pieces, signed with the key of the stream. */
export interface Announcement extends Infer<typeof fields> {
  /** The encoded form, as it is stored and sent. */
  readonly signed: Bytes;
}

export type PlaylistEntry = Omit<Announcement, 'size' | 'hash' | 'pieceHashes' | 'signed'>;

/** The body of an HTTP response with announcements. */
export const announcementPage = list(bytes);

export function announce(
  cryptography: Cryptography,
  secretKey: Bytes,
  entry: PlaylistEntry,
  segment: Bytes,
): Announcement {
  const size = segment.length;
  assert(size > 0 && size <= segmentBytesMax, () => `a segment has ${size} bytes`);

  const pieceHashes = new Uint8Array(pieceCountOf({ size }) * hashBytes);
  for (const [index, piece] of piecesOf(segment).entries())
    pieceHashes.set(cryptography.hash(piece), index * hashBytes);

  const value = { ...entry, size, hash: cryptography.hash(segment), pieceHashes };
  return { ...value, signed: format.sign(cryptography, secretKey, value) };
}

/** Returns the signed announcement of the same segment at another place in a playlist. */
export function reannounce(
  cryptography: Cryptography,
  secretKey: Bytes,
  announcement: Announcement,
  place: Pick<Announcement, 'rendition' | 'sequence' | 'discontinuity'>,
): Bytes {
  const { rendition, sequence, discontinuity, signed } = announcement;
  const isSame = rendition === place.rendition && sequence === place.sequence && discontinuity === place.discontinuity;
  return isSame ? signed : format.sign(cryptography, secretKey, { ...announcement, ...place });
}

/** Decodes an announcement without checking its signature; undefined if it is malformed. */
export function readAnnouncement(signed: Bytes): Announcement | undefined {
  const value = format.read(signed);
  if (value === undefined || value.size === 0 || value.size > segmentBytesMax) return undefined;
  return value.pieceHashes.length === pieceCountOf(value) * hashBytes ? { ...value, signed } : undefined;
}

export function isAuthentic(cryptography: Cryptography, publicKey: Bytes, { signed }: Announcement): boolean {
  return format.isSignedBy(cryptography, publicKey, signed);
}

export function pieceCountOf({ size }: Pick<Announcement, 'size'>): number {
  return Math.ceil(size / pieceBytes);
}

/** Returns views of the bytes. Only the last piece may be shorter than `pieceBytes`. */
export function piecesOf(segment: Bytes): Bytes[] {
  const length = pieceCountOf({ size: segment.length });
  return Array.from({ length }, (_, index) => segment.subarray(index * pieceBytes, (index + 1) * pieceBytes));
}

/** The stripes take turns with the first piece. Otherwise the low ones would always carry more than the others. */
export function stripeOf(sequence: number, index: number): number {
  return (sequence + index) % stripeCount;
}

export function isPieceOf(
  cryptography: Cryptography,
  { pieceHashes }: Announcement,
  index: number,
  piece: Bytes,
): boolean {
  return bytesEqual(cryptography.hash(piece), pieceHashes.subarray(index * hashBytes, (index + 1) * hashBytes));
}
