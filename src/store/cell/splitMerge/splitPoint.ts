import { compareKeys, type Key, type Range, userKeyBytesMax } from '../../../foundation/base/index.ts';
import { demandDriftMax, demandKeysMin, demandShareMin, middleMarks, partShareMin, sharedShareMax } from '../limits.ts';

/** A key, and the total size of all keys before it. */
interface Mark {
  readonly key: Key;
  readonly before: number;
  /** The number of spans that a border at this key would cut. */
  readonly cuts: number;
}

/**
 * Why no split point helps. `oneKey`: a single key gets too much of the load. `together`: commands use both parts.
 * `moving`: the load travels along the keys, as when keys are appended, and would soon be in one part again.
 */
type NoSplitPoint = 'tooFewKeys' | 'tooFewCommands' | 'oneKey' | 'together' | 'moving';

/** The key at which a cell should be split, or why a split would not help. */
export type SplitPointFound = { readonly at: Key } | { readonly reason: NoSplitPoint };

/** Finds the key that halves the size and the load of a cell. It visits the keys in slices. */
export class SplitPoint {
  readonly #stepBytes: number;
  readonly #marks: Mark[] = [];
  /** The edges of the spans that the visit has not passed, the highest first. */
  readonly #edges: { readonly key: Key; readonly isStart: boolean }[];
  #openSpans = 0;
  #bytes = 0;
  #lastBorder: Key | undefined;

  /** `bytes` is the approximate size of the cell. `spans`: the ranges of keys that should stay together. */
  constructor(bytes: number, spans: readonly Range[] = []) {
    const starts = spans.map(({ from }) => ({ key: from, isStart: true }));
    const ends = spans.flatMap(({ to }) => (to === undefined ? [] : { key: to, isStart: false }));
    this.#edges = [...starts, ...ends].sort((a, b) => compareKeys(b.key, a.key));
    this.#stepBytes = bytes / middleMarks;
  }

  /** The next keys in order, with the bytes of each. */
  add(slice: readonly (readonly [Key, number])[]): void {
    for (const [key, bytes] of slice) {
      this.#passEdges(key);

      const last = this.#marks.at(-1)?.before ?? 0;
      // Long keys with the same beginning stay together.
      const border = key.slice(0, userKeyBytesMax);
      if (this.#bytes - last >= this.#stepBytes && border !== this.#lastBorder) this.#mark(border);

      this.#lastBorder = border;
      this.#bytes += bytes;
    }
  }

  /** Marks the edges up to `key`, because two queues side by side can be divided only there. */
  #passEdges(key: Key): void {
    while (this.#edges.length > 0 && this.#edges.at(-1)!.key <= key) {
      const edge = this.#edges.pop()!;
      if (!edge.isStart) this.#openSpans--;
      if (edge.key.length <= userKeyBytesMax) this.#mark(edge.key);
      if (edge.isStart) this.#openSpans++;
    }
  }

  #mark(key: Key): void {
    if (this.#bytes > 0) this.#marks.push({ key, before: this.#bytes, cuts: this.#openSpans });
  }

  /** The marks that cut no span (SCRIPT-8). Above the ceiling, those that cut the fewest. */
  #allowedMarks(ceilingBytes: number): readonly Mark[] {
    const marks = this.#marks;
    if (marks.every(({ cuts }) => cuts === 0)) return marks;

    const useful = marks.filter(({ before }) => Math.min(before, this.#bytes - before) >= partShareMin * this.#bytes);
    const cutsMax = this.#bytes > ceilingBytes ? Math.min(...useful.map(({ cuts }) => cuts)) : 0;
    return useful.filter(({ cuts }) => cuts <= cutsMax);
  }

  /**
   * The key at which a split balances best: by size alone if there is little load, otherwise by both equally. `demand`
   * is a sample of the commands, the oldest first. With `isForDemand` only a key that gives each part enough of the load, and that few
   * commands span: a split does not help against one hot key, nor between keys that are used together.
   */
  best(demand: readonly Range[], isForDemand: boolean, ceilingBytes = Number.POSITIVE_INFINITY): SplitPointFound {
    const counts = demand.length >= demandKeysMin;
    if (isForDemand && !counts) return { reason: 'tooFewCommands' };

    const marks = this.#allowedMarks(ceilingBytes);
    if (marks.length === 0) return { reason: this.#marks.length === 0 ? 'tooFewKeys' : 'together' };

    let best: Key | undefined;
    let least = Number.POSITIVE_INFINITY;
    let obstacle: NoSplitPoint = 'oneKey';
    for (const { key, before } of marks) {
      const held = before / this.#bytes;
      const { below, across } = counts ? sharesAt(demand, key) : { below: held, across: 0 };
      if (isForDemand && Math.min(below, 1 - below) < demandShareMin) continue;
      if (isForDemand && (across > sharedShareMax || isPassing(demand, key))) {
        obstacle = across > sharedShareMax ? 'together' : 'moving';
        continue;
      }

      const off = Math.abs(held - 0.5) + Math.abs(below - 0.5);
      if (off >= least) continue;

      least = off;
      best = key;
    }

    return best === undefined ? { reason: obstacle } : { at: best };
  }
}

/** Whether the load passed from one side of a key to the other while the sample was taken. */
function isPassing(demand: readonly Range[], key: Key): boolean {
  const half = demand.length >>> 1;
  const earlier = sharesAt(demand.slice(0, half), key);
  const later = sharesAt(demand.slice(half), key);
  return Math.abs(earlier.below - later.below) > demandDriftMax;
}

/** The share of commands that begin below a key, and of those that also use keys above it. */
function sharesAt(demand: readonly Range[], key: Key): { readonly below: number; readonly across: number } {
  let below = 0;
  let across = 0;
  for (const { from, to } of demand) {
    if (from >= key) continue;
    below++;
    if (to === undefined || to > key) across++;
  }
  return { below: below / demand.length, across: across / demand.length };
}
