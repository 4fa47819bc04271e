import type { TitleList } from './storage.ts';

/** Where a list of titles continues. */
export interface Start {
  readonly title: string;
  readonly isIncluded: boolean;
}

/** Reads the next page of a sorted list. */
export type PageReader = (start: Start) => Promise<TitleList>;

/** After this many rounds of reads a search returns its position. */
const roundsMax = 100;

class Cursor {
  readonly #read: PageReader;
  #titles: readonly string[] = [];
  #at = 0;
  #hasMore = true;

  constructor(read: PageReader) {
    this.#read = read;
  }

  /** Undefined at the end of the list. */
  get title(): string | undefined {
    return this.#titles[this.#at];
  }

  /** Moves on within the page. Returns false if another page is needed. */
  skipTo({ title, isIncluded }: Start): boolean {
    while (this.title !== undefined && (this.title === title ? !isIncluded : compare(this.title, title) < 0))
      this.#at++;
    return this.title !== undefined || !this.#hasMore;
  }

  async load(start: Start): Promise<void> {
    const { titles, next } = await this.#read(start);
    this.#titles = titles;
    this.#at = 0;
    this.#hasMore = next !== undefined;
  }
}

/**
 * Returns the titles that are in all lists. Each list jumps to the highest title at which another one stands, so most
 * pages of a common word are never read (a leapfrog join).
 */
export async function intersection(lists: readonly PageReader[], after: string, limit: number): Promise<TitleList> {
  const cursors = lists.map((read) => new Cursor(read));
  const titles: string[] = [];
  let start: Start = { title: after, isIncluded: false };
  let searchedUpTo = after;
  let rounds = 0;

  for (;;) {
    const behind = cursors.filter((cursor) => !cursor.skipTo(start));
    if (behind.length > 0) {
      if (++rounds > roundsMax) return { titles, next: searchedUpTo };
      await Promise.all(behind.map((cursor) => cursor.load(start)));
    }

    const heads = cursors.map(({ title }) => title).filter((title) => title !== undefined);
    if (heads.length < cursors.length) return { titles, next: undefined };

    heads.sort(compare);
    searchedUpTo = heads[0]!;
    const isInAll = searchedUpTo === heads.at(-1);
    if (isInAll && titles.length === limit) return { titles, next: titles.at(-1) };

    if (isInAll) titles.push(searchedUpTo);
    start = { title: heads.at(-1)!, isIncluded: !isInAll };
  }
}

/** The order of the store, which is that of code points. JavaScript's own differs for characters above U+FFFF. */
function compare(a: string, b: string): number {
  let at = 0;
  while (at < a.length && a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return (a.codePointAt(at) ?? -1) - (b.codePointAt(at) ?? -1);
}
