import { type Bytes, bytes, type Infer, list, record } from '../../../foundation/base/index.ts';
import {
  type Announcement,
  hexOf,
  isAuthentic,
  playlistSegments,
  type Rendition,
  readAnnouncement,
  Timeline,
} from '../../stream/index.ts';
import { windowSegments } from '../limits.ts';
import { nodeCryptography } from '../nodeCryptography.ts';
import { hashOf, renditionList } from './media.ts';

/** The segments of all renditions with one sequence number, as peers send them to each other. */
export const segmentSet = record({
  renditions: renditionList,
  segments: list(record({ announcement: bytes, init: bytes, content: bytes })),
});
export type SegmentSet = Infer<typeof segmentSet>;

interface Entry {
  readonly set: SegmentSet;
  readonly announcements: readonly Announcement[];
  readonly files: ReadonlyMap<string, Bytes>;
}

/** The last minute of a live stream, in memory. */
export class LiveWindow {
  readonly #publicKey: Bytes;
  /** The timeline of the first rendition decides for all. */
  readonly #timeline = new Timeline(windowSegments);
  /** By their first announcement. */
  readonly #entries = new Map<Announcement, Entry>();

  constructor(publicKey: Bytes) {
    this.#publicKey = publicKey;
  }

  get newest(): Announcement | undefined {
    return this.#timeline.newest;
  }

  get renditions(): readonly Rendition[] {
    return (this.newest && this.#entries.get(this.newest)?.set.renditions) ?? [];
  }

  playlist(rendition: number): readonly Announcement[] {
    return this.#last().flatMap(({ announcements }) => announcements[rendition] ?? []);
  }

  read(hash: string): Bytes | undefined {
    for (const { files } of this.#entries.values()) if (files.has(hash)) return files.get(hash);
    return undefined;
  }

  /** Returns the sets of the playlist that a peer lacks whose newest segment has this epoch and sequence number. */
  after(epoch: number, sequence: number): readonly SegmentSet[] {
    return this.#last()
      .filter(({ announcements: [one] }) => one!.epoch > epoch || (one!.epoch === epoch && one!.sequence > sequence))
      .map(({ set }) => set);
  }

  /** Returns the announcements of the set; none if it is known, outdated, or fails a signature or a hash. */
  add(set: SegmentSet): readonly Announcement[] {
    const files = new Map<string, Bytes>();
    const announcements = set.segments.flatMap(({ announcement, init, content }, rendition) => {
      const one = readAnnouncement(announcement);
      if (one?.rendition !== rendition || !isAuthentic(nodeCryptography, this.#publicKey, one)) return [];
      files.set(hexOf(one.init), init).set(hexOf(one.hash), content);
      return hexOf(one.init) === hashOf(init) && hexOf(one.hash) === hashOf(content) ? [one] : [];
    });

    const [first] = announcements;
    const isWhole = announcements.length === set.segments.length && announcements.length === set.renditions.length;
    if (first === undefined || !isWhole || !this.#timeline.add(first)) return [];

    this.#entries.set(first, { set, announcements, files });
    for (const old of this.#entries.keys()) if (this.#timeline.get(old.sequence) !== old) this.#entries.delete(old);
    return announcements;
  }

  #last(): readonly Entry[] {
    return this.#timeline.last(playlistSegments).map((first) => this.#entries.get(first)!);
  }
}
