import type { Bytes } from '../../../foundation/base/index.ts';
import { pieceBytes, streamPaths } from '../../stream/index.ts';
import type { ViewerHost } from '../host.ts';
import type { Piece } from '../messages.ts';
import type { Mirrors } from './mirrors.ts';
import type { Segment } from './segments.ts';

/** A request for adjacent pieces. Those from `next` on have not arrived. */
interface RangeRequest {
  readonly segment: Segment;
  readonly first: number;
  readonly end: number;
  next: number;
  isValid: boolean;
  cancel: () => void;
}

/** Fetches pieces by HTTP, and passes each on as it arrives. */
export class PieceFetcher {
  readonly #world: ViewerHost;
  readonly #mirrors: Mirrors;
  readonly #onPiece: (piece: Piece) => boolean;
  readonly #requests = new Set<RangeRequest>();

  /** `onPiece` returns false if the piece is invalid. */
  constructor(world: ViewerHost, mirrors: Mirrors, onPiece: (piece: Piece) => boolean) {
    this.#world = world;
    this.#mirrors = mirrors;
    this.#onPiece = onPiece;
  }

  /** The number of pieces that are under way. */
  get pending(): number {
    let count = 0;
    for (const { next, end } of this.#requests) count += end - next;
    return count;
  }

  /** Returns the missing pieces that no request is fetching. */
  unrequested(segment: Segment): number[] {
    const requests = [...this.#requests].filter((request) => request.segment === segment);
    return segment.missing().filter((index) => requests.every(({ first, end }) => index < first || index >= end));
  }

  fetch(segment: Segment, indexes: readonly number[], onFailure: () => void): void {
    this.#world.onDebug?.(`segment ${segment.announcement.sequence}: fetching ${indexes.length} of its pieces by HTTP`);

    for (const [first, end] of adjacentRuns(indexes))
      this.#send({ segment, first, end, next: first, isValid: true, cancel: () => {} }, onFailure);
  }

  /** Frees the line for the segment that the player wants instead. */
  cancel(segment: Segment): void {
    for (const request of this.#requests) if (request.segment === segment && this.#end(request)) request.cancel();
  }

  #send(request: RangeRequest, onFailure: () => void): void {
    const { hash, size } = request.segment.announcement;
    const range = { from: request.first * pieceBytes, to: Math.min(size, request.end * pieceBytes) };
    const { current: mirror, rate } = this.#mirrors;
    let counted = 0;

    const onProgress = (received: Bytes): void => {
      rate.onBytes(this.#world.nowMs(), received.length - counted);
      counted = received.length;
      this.#passOn(request, received, range.to - range.from);
    };

    this.#requests.add(request);
    rate.onRequest(this.#world.nowMs());
    request.cancel = this.#mirrors.fetch({ path: streamPaths.segment(hash), range, onProgress }, (body) => {
      if (body !== undefined) onProgress(body);
      if (!this.#end(request) || (request.isValid && request.next === request.end)) return;

      this.#mirrors.fail(mirror);
      onFailure();
    });
  }

  #passOn(request: RangeRequest, received: Bytes, length: number): void {
    const { rendition, epoch, sequence } = request.segment.announcement;

    while (request.isValid && request.next < request.end) {
      const from = (request.next - request.first) * pieceBytes;
      const to = Math.min(length, from + pieceBytes);
      if (received.length < to) return;

      const index = request.next++;
      request.isValid = this.#onPiece({
        kind: 'piece',
        rendition,
        epoch,
        sequence,
        index,
        bytes: received.subarray(from, to),
      });
    }
  }

  #end(request: RangeRequest): boolean {
    const wasOpen = this.#requests.delete(request);
    if (wasOpen) this.#mirrors.rate.onEnd(this.#world.nowMs());
    return wasOpen;
  }
}

/** Returns the first index and the end of each run in a sorted list. */
function adjacentRuns(indexes: readonly number[]): [number, number][] {
  const runs: [number, number][] = [];
  for (const index of indexes) {
    const last = runs.at(-1);
    if (last?.[1] === index) last[1]++;
    else runs.push([index, index + 1]);
  }
  return runs;
}
