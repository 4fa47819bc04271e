import type { StreamState } from '../../../apps/hosting/index.ts';
import { type Bytes, list, record, text, varint } from '../../../foundation/base/index.ts';
import { type Announcement, hexOf, type Rendition } from '../../stream/index.ts';
import { nodeCryptography } from '../nodeCryptography.ts';

/** The segments of a stream on this peer. */
export interface Media {
  /** Empty until this peer can serve the stream. */
  readonly renditions: readonly Rendition[];
  /** Number of segments of a file; 0 if the stream is live. */
  readonly segments: number;
  /** The mean rate of the top rendition; 0 if it is unknown. */
  readonly bytesPerSecond: number;
  readonly state: Omit<StreamState, 'renditions' | 'counters'>;
  /** Returns the segments of a rendition's playlist, without a gap. */
  playlist(rendition: number): readonly Announcement[];
  /** Returns a segment or an initialization section. `unavailable`: it exists, but cannot be read now. */
  read(hash: string): Promise<Bytes | 'unknown' | 'unavailable'>;
}

export const renditionList = list(record({ bandwidth: varint, width: varint, height: varint, codecs: text }));

/** Returns the name of a file with this content. */
export function hashOf(content: Bytes): string {
  return hexOf(nodeCryptography.hash(content));
}

export function bytesPerSecondOf(segments: readonly Announcement[]): number {
  const durationMs = segments.reduce((sum, one) => sum + one.durationMs, 0);
  return durationMs === 0 ? 0 : Math.round((1_000 * segments.reduce((sum, { size }) => sum + size, 0)) / durationMs);
}
