import { type Bytes, bytesEqual } from '../../../foundation/base/index.ts';
import {
  type Announcement,
  bytesOfHex,
  type Cryptography,
  isAuthentic,
  isPieceOf,
  pieceCountOf,
  readAnnouncement,
  type StreamInfo,
  segmentMs,
  stripeOf,
  Timeline,
} from '../../stream/index.ts';
import { cacheBytesMax, liveSegments, runsMax } from '../limits.ts';
import type { Piece, Run } from '../messages.ts';

/** An announced segment and those of its pieces that are verified. */
export class Segment {
  readonly announcement: Announcement;
  readonly pieces: (Bytes | undefined)[];
  /** How often each piece has passed on the ring. The last item counts the announcement. */
  readonly relays: number[];
  readonly announcedMs: number;
  missingCount: number;
  /** The arrival of the latest piece, or of the announcement. */
  lastPieceMs: number;
  /** The same for each stripe that has a piece. */
  readonly lastStripeMs: number[] = [];
  /** The start of its transfer, if a peer sends all of it, by HTTP or WebSocket. Then only the line limits that. */
  fetchedFromMs: number | undefined;

  constructor(announcement: Announcement, nowMs: number) {
    this.announcement = announcement;
    this.missingCount = pieceCountOf(announcement);
    this.pieces = new Array(this.missingCount).fill(undefined);
    this.relays = new Array(this.missingCount + 1).fill(0);
    this.announcedMs = this.lastPieceMs = nowMs;
  }

  /** In bytes per second. */
  get rate(): number {
    return (this.announcement.size * 1_000) / Math.max(this.announcement.durationMs, segmentMs / 2);
  }

  get receivedBytes(): number {
    return this.pieces.reduce((sum, piece) => sum + (piece?.length ?? 0), 0);
  }

  missing(): number[] {
    const indexes: number[] = [];
    for (let index = 0; index < this.pieces.length; index++) if (this.pieces[index] === undefined) indexes.push(index);
    return indexes;
  }

  stripeOf(index: number): number {
    return stripeOf(this.announcement.sequence, index);
  }

  /** Returns the message with a piece; undefined if the piece is missing. */
  pieceAt(index: number): Piece | undefined {
    const { rendition, epoch, sequence } = this.announcement;
    const bytes = this.pieces[index];
    return bytes && { kind: 'piece', rendition, epoch, sequence, index, bytes };
  }
}

/** `ignored`: it cannot be used or checked, through no fault of the sender. */
export type Verdict = { readonly segment: Segment; readonly isNew: boolean } | 'invalid' | 'ignored';

/** The segments of a viewer. Nothing gets in without a valid signature or hash (TV-1). */
export class Segments {
  readonly #cryptography: Cryptography;
  readonly #isLive: boolean;
  readonly #publicKey: Bytes;
  readonly timelines: readonly Timeline[];
  /** In the order of their last use. */
  readonly #segments = new Map<Announcement, Segment>();
  #bytes = 0;

  constructor(cryptography: Cryptography, { isLive, publicKey, renditions }: StreamInfo) {
    this.#cryptography = cryptography;
    this.#isLive = isLive;
    this.#publicKey = bytesOfHex(publicKey);
    this.timelines = renditions.map(() => new Timeline(isLive ? liveSegments : undefined));
  }

  get(rendition: number, sequence: number): Segment | undefined {
    const announcement = this.timelines[rendition]?.get(sequence);
    return announcement && this.#segments.get(announcement);
  }

  /** Returns the segments of a rendition from a sequence number on, in order. */
  from(rendition: number, sequence: number): Segment[] {
    return [...this.#segments.values()]
      .filter(({ announcement }) => announcement.rendition === rendition && announcement.sequence >= sequence)
      .sort((a, b) => a.announcement.sequence - b.announcement.sequence);
  }

  addAnnouncement(signed: Bytes, nowMs: number): Verdict {
    const announcement = readAnnouncement(signed);
    if (announcement === undefined) return 'invalid';

    const timeline = this.timelines[announcement.rendition];
    if (timeline === undefined) return 'ignored';

    const known = this.get(announcement.rendition, announcement.sequence);
    if (known !== undefined && bytesEqual(known.announcement.signed, signed)) return { segment: known, isNew: false };
    if (!isAuthentic(this.#cryptography, this.#publicKey, announcement)) return 'invalid';
    if (!timeline.add(announcement)) return 'ignored';

    const segment = new Segment(announcement, nowMs);
    this.#segments.set(announcement, segment);
    if (this.#isLive) for (const one of this.#segments.keys()) if (!this.#isCurrent(one)) this.#segments.delete(one);
    return { segment, isNew: true };
  }

  addPiece({ rendition, epoch, sequence, index, bytes }: Piece, nowMs: number): Verdict {
    const segment = this.get(rendition, sequence);
    if (segment?.announcement.epoch !== epoch) return 'ignored';
    if (!isPieceOf(this.#cryptography, segment.announcement, index, bytes)) return 'invalid';
    if (segment.pieces[index] !== undefined) return { segment, isNew: false };

    segment.lastStripeMs[segment.stripeOf(index)] = nowMs;
    segment.pieces[index] = bytes;
    segment.missingCount--;
    segment.lastPieceMs = nowMs;
    if (!this.#isLive) this.#account(segment, bytes.length);
    return { segment, isNew: true };
  }

  /** Returns the longest runs of complete segments. */
  runs(rendition: number): Run[] {
    const runs: { from: number; count: number }[] = [];
    for (const { announcement, missingCount } of this.from(rendition, 0)) {
      if (missingCount > 0) continue;
      const last = runs.at(-1);
      if (last !== undefined && last.from + last.count === announcement.sequence) last.count++;
      else runs.push({ from: announcement.sequence, count: 1 });
    }
    return runs.sort((a, b) => b.count - a.count).slice(0, runsMax);
  }

  #isCurrent(announcement: Announcement): boolean {
    return this.timelines[announcement.rendition]?.get(announcement.sequence) === announcement;
  }

  /** Drops the pieces of a file that arrived first when the cache is full. */
  #account(used: Segment, bytes: number): void {
    this.#segments.delete(used.announcement);
    this.#segments.set(used.announcement, used);
    this.#bytes += bytes;
    for (const segment of this.#segments.values()) {
      if (this.#bytes <= cacheBytesMax) return;
      for (const piece of segment.pieces) this.#bytes -= piece?.length ?? 0;
      segment.pieces.fill(undefined);
      segment.missingCount = segment.pieces.length;
    }
  }
}
