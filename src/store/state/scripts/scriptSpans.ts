import { type Key, prefixRange, type Range } from '../../../foundation/base/index.ts';
import { keyBytesMax, scriptSpanKeptMs, scriptSpansMax } from '../limits.ts';

interface Span {
  readonly range: Range;
  usedMs: number;
  /** Tells the keys of the last script from most others. */
  fingerprint: number;
  /** How often the keys differed from the last ones: with each job of a queue, and never for a rate limit or a lock. */
  variety: number;
}

/**
 * The ranges of keys that scripts have lately used together, which splits avoid. A sample of the commands would miss a
 * quiet queue beside a busy cache. This is no part of the replicated state.
 */
export class ScriptSpans {
  readonly #spans = new Map<string, Span>();

  /** A span has all keys with the common prefix of `keys`, because the next script of a queue uses other jobs. */
  note(keys: readonly Key[], nowMs: number): void {
    let first: Key | undefined;
    let last = '';
    let fingerprint = 0;

    for (const whole of keys) {
      // Libraries pass the empty key for one that they do not need.
      if (whole === '') continue;

      const key = whole.slice(0, keyBytesMax);
      if (first === undefined || key < first) first = key;
      if (key > last) last = key;
      fingerprint += key.length + key.charCodeAt(key.length - 1);
    }
    if (first === undefined || first === last) return;

    const prefix = commonPrefix(first, last);
    const name = prefix === '' ? `between ${first} ${last}` : `prefix ${prefix}`;
    const known = this.#spans.get(name);
    if (known !== undefined) {
      if (known.fingerprint !== fingerprint) known.variety++;
      known.fingerprint = fingerprint;
      known.usedMs = nowMs;
      return;
    }

    if (this.#spans.size >= scriptSpansMax) this.#removeHalf(nowMs);

    // A border directly behind the last key would separate it from its staging key (COL-9).
    const range = prefix === '' ? { from: first, to: `${last}\x01` } : prefixRange(prefix);
    this.#spans.set(name, { range, usedMs: nowMs, fingerprint, variety: 0 });
  }

  /** Takes over the spans of the cell from which this one was split off. */
  inherit(parent: ScriptSpans): void {
    for (const [name, span] of parent.#spans) this.#spans.set(name, { ...span });
  }

  ranges(nowMs: number): readonly Range[] {
    return [...this.#spans.values()]
      .filter(({ usedMs }) => nowMs - usedMs < scriptSpanKeptMs)
      .map(({ range }) => range);
  }

  /** Keeps the spans with the most keys, because a border is most likely to fall into those. */
  #removeHalf(nowMs: number): void {
    const worthOf = ({ usedMs, variety }: Span): number => (nowMs - usedMs < scriptSpanKeptMs ? variety : 0);
    const leastFirst = [...this.#spans].sort(([, a], [, b]) => worthOf(a) - worthOf(b) || a.usedMs - b.usedMs);
    for (const [name] of leastFirst.slice(0, scriptSpansMax / 2)) this.#spans.delete(name);
  }
}

function commonPrefix(a: Key, b: Key): Key {
  let length = 0;
  while (length < a.length && a[length] === b[length]) length++;
  return a.slice(0, length);
}
