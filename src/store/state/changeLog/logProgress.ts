import { f64, type Infer, intersection, key, list, optional, record, varint } from '../../../foundation/base/index.ts';
import { type ChangeChunk, chunkAfter } from './changeChunk.ts';

const rangeProgress = record({ from: key, to: optional(key), index: varint, version: f64, closedVersion: f64 });
/** Some keys, with the place up to which their changes are known. */
export type RangeProgress = Infer<typeof rangeProgress>;
export const logProgress = list(rangeProgress);

/**
 * Follows the change log of all keys through the chunks of any replicas, over splits and merges. LOG-1: it passes each
 * change on once, in the order of its key, and never goes beyond a gap.
 */
export class LogProgress {
  #ranges: readonly RangeProgress[];

  /** The ranges must not overlap. */
  constructor(ranges: readonly RangeProgress[]) {
    this.#ranges = ranges.toSorted((a, b) => (a.from < b.from ? -1 : 1));
  }

  get ranges(): readonly RangeProgress[] {
    return this.#ranges;
  }

  /** All changes up to this version are known. */
  get closedVersion(): number {
    return this.#ranges.reduce((least, { closedVersion }) => Math.min(least, closedVersion), Infinity);
  }

  /** The log of each key is known up to an entry with this version. Undecided transactions may have lower ones. */
  get reachedVersion(): number {
    return this.#ranges.reduce((least, { version }) => Math.min(least, version), Infinity);
  }

  /** Moves on, and returns the parts of a chunk that are new and follow without a gap. */
  take(chunk: ChangeChunk): readonly ChangeChunk[] {
    const parts: ChangeChunk[] = [];
    const ranges: RangeProgress[] = [];

    for (const known of this.#ranges) {
      const part = continuationOf(known, chunk);
      if (part !== undefined) parts.push(part);
      for (const range of part === undefined ? [known] : rangesAfter(known, part)) append(ranges, range);
    }

    this.#ranges = ranges;
    return parts;
  }
}

/** The version tells a log apart from one that a recovery from the loss of a majority has continued differently. */
function continuationOf(known: RangeProgress, chunk: ChangeChunk): ChangeChunk | undefined {
  const isNext = chunk.after.index <= known.index && known.index < chunk.last.index;
  const range = isNext ? intersection(known, chunk) : undefined;
  const rest = range && chunkAfter(chunk, known.index);

  return range !== undefined && rest?.after.version === known.version
    ? { ...rest, from: range.from, to: range.to }
    : undefined;
}

function rangesAfter(known: RangeProgress, { from, to, last, closedVersion }: ChangeChunk): RangeProgress[] {
  const ranges = [{ from, to, ...last, closedVersion: Math.max(closedVersion, known.closedVersion) }];
  if (known.from < from) ranges.unshift({ ...known, to: from });
  if (to !== undefined && to !== known.to) ranges.push({ ...known, from: to });

  return ranges;
}

/** Joins neighbours that a merge has brought to the same place. */
function append(ranges: RangeProgress[], next: RangeProgress): void {
  const last = ranges.at(-1);
  const isSame =
    last?.index === next.index && last.version === next.version && last.closedVersion === next.closedVersion;

  if (isSame && last.to === next.from) ranges[ranges.length - 1] = { ...last, to: next.to };
  else ranges.push(next);
}
