import { setImmediate as yieldTurn } from 'node:timers/promises';
import type { FileSource } from '../../../apps/hosting/index.ts';
import { type Bytes, encode } from '../../../foundation/base/index.ts';
import { type Announcement, type Rendition, reannounce } from '../../stream/index.ts';
import { indexFormat } from '../media/fileIndex.ts';
import { hashOf } from '../media/media.ts';
import { nodeCryptography } from '../nodeCryptography.ts';
import type { Entry } from './entry.ts';

/**
 * Returns the index of a file with these entries, numbered without gaps. Where the event had fewer renditions, its top
 * one fills the others. The same entries give the same index on each peer.
 */
export async function indexOf(
  entries: readonly Entry[],
  secretKey: Bytes,
): Promise<{ readonly content: Bytes; readonly source: FileSource }> {
  const sorted = entries.toSorted(
    ({ announcements: [a] }, { announcements: [b] }) => a!.epoch - b!.epoch || a!.sequence - b!.sequence,
  );
  const length = sorted.reduce((most, { renditions }) => Math.max(most, renditions.length), 0);
  const renditions = Array.from({ length }, (_, index) => largestRendition(sorted, index));
  const announcements = renditions.map((): Bytes[] => []);
  let discontinuity = 0;
  let durationMs = 0;
  let bytes = 0;

  for (const [sequence, { announcements: own }] of sorted.entries()) {
    const before = sorted[sequence - 1]?.announcements[0];
    if (before !== undefined && !isContinuous(before, own[0]!)) discontinuity++;

    for (const [rendition, playlist] of announcements.entries()) {
      const place = { rendition, sequence, discontinuity };
      playlist.push(reannounce(nodeCryptography, secretKey, own[rendition] ?? own.at(-1)!, place));
    }

    durationMs += own[0]!.durationMs;
    bytes += own.reduce((sum, { size }) => sum + size, 0);
    await yieldTurn();
  }

  const content = encode(indexFormat, { renditions, announcements });
  return { content, source: { kind: 'file', index: hashOf(content), durationMs, bytes: bytes + content.length } };
}

function isContinuous(before: Announcement, { epoch, sequence, discontinuity }: Announcement): boolean {
  return epoch === before.epoch && discontinuity === before.discontinuity && sequence === before.sequence + 1;
}

function largestRendition(entries: readonly Entry[], index: number): Rendition {
  return entries
    .map(({ renditions }) => renditions[index] ?? renditions.at(-1)!)
    .reduce((largest, one) => (one.bandwidth > largest.bandwidth ? one : largest));
}
