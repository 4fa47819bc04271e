import { hashOf } from '../fileTree.ts';
import { pageBytes } from '../limits.ts';
import type { Range } from '../messages.ts';

/** The hashes of the pages within the parts of a file, so that a changed page does not cost its whole part. */
export class PageHashes {
  readonly #parts = new Map<number, { readonly hash: string; readonly pages: readonly string[] }>();

  /**
   * Remembers a part whose hash is `after`, and returns the ranges in which it differs from the content whose hash is
   * `before`. That is the whole part if the pages of that content are unknown.
   */
  update(part: number, bytes: Buffer, before: string | undefined, after: string): readonly Range[] {
    const last = this.#parts.get(part);
    if (last?.hash === before && before === after) return [];

    const ranges = pagesOf(bytes.length);
    const pages = ranges.map(([from, to]) => hashOf(bytes.subarray(from, to)));
    this.#parts.set(part, { hash: after, pages });

    if (last === undefined || last.hash !== before) return [[0, bytes.length]];
    return ranges.filter((_, page) => pages[page] !== last.pages[page]);
  }
}

function pagesOf(length: number): readonly Range[] {
  const starts = Array.from({ length: Math.ceil(length / pageBytes) }, (_, page) => page * pageBytes);

  return starts.map((start) => [start, Math.min(start + pageBytes, length)]);
}
