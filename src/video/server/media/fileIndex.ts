import { type Bytes, list, parse, record } from '../../../foundation/base/index.ts';
import { type Announcement, announcementPage, hexOf, type Rendition, readAnnouncement } from '../../stream/index.ts';
import { bytesPerSecondOf, renditionList } from './media.ts';

/** The stored form of an index: the signed announcements of each rendition. The record of the stream has its hash. */
export const indexFormat = record({ renditions: renditionList, announcements: list(announcementPage) });

export interface FileIndex {
  readonly renditions: readonly Rendition[];
  readonly playlists: readonly (readonly Announcement[])[];
  /** The names of all segments and initialization sections. */
  readonly hashes: ReadonlySet<string>;
  /** The mean rate of the top rendition. */
  readonly bytesPerSecond: number;
}

/** Returns undefined if the index is malformed. */
export function readIndex(content: Bytes): FileIndex | undefined {
  const parsed = parse(indexFormat, content);
  if (!parsed.ok) return undefined;
  const { renditions, announcements } = parsed.value;
  const playlists = announcements.map((all) => all.flatMap((signed) => readAnnouncement(signed) ?? []));
  const hashes = new Set(playlists.flat().flatMap(({ init, hash }) => [hexOf(init), hexOf(hash)]));
  return { renditions, playlists, hashes, bytesPerSecond: bytesPerSecondOf(playlists.at(-1) ?? []) };
}
