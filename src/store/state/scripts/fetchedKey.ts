import {
  type Bytes,
  contains,
  copyBytes,
  type Key,
  keyAfter,
  must,
  type Range,
  SortedMap,
} from '../../../foundation/base/index.ts';
import type { CommandOf, SimpleAnswer } from '../../command/index.ts';
import { itemCodec } from '../item.ts';
import { rangeRowsMax, storedFirstPageRows } from '../limits.ts';

export type ReadStored = CommandOf<'readStored'>;
export type Stored = SimpleAnswer & { readonly kind: 'stored' };

/** The first request for a key. It returns a small collection whole. */
export function firstPageOf(key: Key): ReadStored {
  return { kind: 'readStored', key, from: '', to: undefined, isDown: false, rowsMax: storedFirstPageRows };
}

/** The version of the key in an answer; 0 if it does not exist. */
export function versionIn({ item }: Stored): number {
  return item === undefined ? 0 : must(itemCodec.decode(item), 'a leader sent an invalid row').version;
}

/** A copy of one version of a key, with the pages of its elements that were fetched. */
export class FetchedKey {
  readonly item: Bytes | undefined;
  readonly version: number;
  readonly #key: Key;
  readonly #rows = new SortedMap<Bytes>();
  /** The ranges of names in which `#rows` is complete. */
  readonly #known: Range[] = [];

  constructor(key: Key, answer: Stored) {
    this.#key = key;
    this.item = answer.item && copyBytes(answer.item);
    this.version = versionIn(answer);
  }

  add({ from, to, isDown }: ReadStored, { rows, more }: Stored): void {
    for (const { name, value } of rows) this.#rows.set(name, copyBytes(value));
    const last = more ? rows.at(-1)!.name : undefined;
    if (last === undefined) this.#known.push({ from, to });
    else this.#known.push(isDown ? { from: last, to } : { from, to: keyAfter(last) });
  }

  /** The first rows of a range, or the request for the page that is missing. `more`: the range may have other rows. */
  scan(
    range: Range,
    isDown: boolean,
    rowsMax: number,
  ): { rows: (readonly [Key, Bytes])[]; more: boolean } | ReadStored {
    for (let rest = range; ;) {
      const known = this.#known.find((one) => (isDown ? holdsEnd(one, rest) : contains(one, rest.from)));
      if (known === undefined) return this.#pageAt(rest, isDown);

      const isWhole = contains(known, rest.from) && holdsEnd(known, rest);
      const part = isWhole ? rest : isDown ? { from: known.from, to: rest.to } : { from: rest.from, to: known.to };
      const rows: (readonly [Key, Bytes])[] = [];
      for (const row of isDown ? this.#rows.entriesDown(part.from, part.to) : this.#rows.entries(part.from, part.to)) {
        if (rows.push(row) === rowsMax) return { rows, more: true };
      }

      if (isWhole || rows.length > 0) return { rows, more: !isWhole };
      rest = isDown ? { from: rest.from, to: known.from } : { from: known.to!, to: rest.to };
    }
  }

  /** Pages double, so that a script which goes through a large collection is not run again for each element. */
  #pageAt({ from, to }: Range, isDown: boolean): ReadStored {
    const rowsMax = Math.min(rangeRowsMax, storedFirstPageRows * 2 ** Math.max(0, this.#known.length - 2));
    return {
      kind: 'readStored',
      key: this.#key,
      from: isDown ? '' : from,
      to: isDown ? to : undefined,
      isDown,
      rowsMax,
    };
  }
}

/** Whether `outer` contains the last keys of `inner`. */
function holdsEnd(outer: Range, { to }: Range): boolean {
  return to === undefined ? outer.to === undefined : outer.from < to && (outer.to === undefined || to <= outer.to);
}
