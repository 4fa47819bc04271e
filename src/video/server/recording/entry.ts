import { type Bytes, encode, parse, record } from '../../../foundation/base/index.ts';
import {
  type Announcement,
  announcementPage,
  hexOf,
  isAuthentic,
  type Rendition,
  readAnnouncement,
} from '../../stream/index.ts';
import type { SegmentSet } from '../media/liveWindow.ts';
import { renditionList } from '../media/media.ts';
import { nodeCryptography } from '../nodeCryptography.ts';

const entryFormat = record({ renditions: renditionList, announcements: announcementPage });

export const entryNamePattern = /^entry-\d{1,15}-\d{1,15}$/;

/** One recorded segment in all renditions. Its file is written after those of the segments. */
export interface Entry {
  /** `entry-EPOCH-SEQUENCE`. */
  readonly name: string;
  readonly content: Bytes;
  readonly renditions: readonly Rendition[];
  readonly announcements: readonly Announcement[];
}

export function encodeEntry({ renditions, segments }: SegmentSet): Bytes {
  return encode(entryFormat, { renditions, announcements: segments.map(({ announcement }) => announcement) });
}

/** Returns undefined if the entry is malformed, or fails a signature. */
export function readEntry(content: Bytes, publicKey: Bytes): Entry | undefined {
  const parsed = parse(entryFormat, content);
  if (!parsed.ok) return undefined;

  const { renditions } = parsed.value;
  const announcements = parsed.value.announcements
    .flatMap((signed) => readAnnouncement(signed) ?? [])
    .filter((one) => isAuthentic(nodeCryptography, publicKey, one));
  const [first] = announcements;
  if (first === undefined || announcements.length !== renditions.length) return undefined;

  return { name: `entry-${first.epoch}-${first.sequence}`, content, renditions, announcements };
}

/** Returns the names of the segments and initialization sections of an entry. */
export function hashesOf({ announcements }: Entry): readonly string[] {
  return announcements.flatMap(({ init, hash }) => [hexOf(init), hexOf(hash)]);
}
