import {
  bytesOfKey,
  contains,
  intersection,
  type Key,
  type Range,
  type SlabAllocator,
} from '../../foundation/base/index.ts';
import { type ChangePosition, type ChangeRow, isBefore } from '../command/index.ts';
import { type ChangeKind, ChangeRing } from './changeRing.ts';
import { type Cause, replacedCause } from './commands/causes.ts';
import type { Item } from './item.ts';
import { historyBytesMax, historyChangesMax, historyPastsMax } from './limits.ts';

/** A read of the history. Without `since` only the current position is returned. */
interface HistoryQuery extends Range {
  readonly since: ChangePosition | undefined;
  readonly waits: boolean;
  /** Whether to include reservations for writing. */
  readonly locks: boolean;
  /** Whether to return the names of the changes in place of their values. */
  readonly isNamed?: boolean;
  readonly rowsMax: number;
  readonly bytesMax: number;
}

/**
 * The changes of a range of keys. `missed`: not all changes after `since` are known any more, and none are returned.
 */
interface HistoryPart extends Range {
  readonly changes: readonly ChangeRow[];
  readonly next: ChangePosition;
  readonly missed: boolean;
}

/** The history of a cell before it was merged into this one, with its range of keys. */
interface Past {
  readonly range: Range;
  readonly history: History;
}

/** The latest changes of a cell in log order, in memory. Change feeds read them, also after a pause. */
export class History {
  #changes = new ChangeRing();
  /** The end of the history at the last call of `trim`. */
  #trimmed: ChangePosition = { index: 0, offset: 0 };
  /** The history is complete from here on. */
  #since: ChangePosition = { index: 0, offset: 0 };
  /** The position of the next change. */
  #index = 0;
  #offset = 0;
  /** How far the indexes of positions are ahead of log indexes, because of merges. */
  #ahead = 0;
  /** The histories of the two cells before the last merge. All changes from `#begun` on belong to the merged cell. */
  #pasts: readonly Past[] = [];
  #begun: ChangePosition = { index: 0, offset: 0 };

  /** The history of two cells that are merged at that log index. All positions of both stay valid. */
  static united(lower: Past, upper: Past, index: number): History {
    const united = new History();
    // No existing position is higher than this one.
    const first = Math.max(lower.history.#index, upper.history.end.index);
    united.#ahead = first - index;
    united.begin(index);
    united.#begun = { index: first, offset: 0 };
    united.#since = united.#begun;

    const isKept = lower.history.#count + upper.history.#count <= historyPastsMax;
    if (isKept) united.#pasts = [lower, upper];
    return united;
  }

  /** An item that is created in these slabs and then added is not copied. */
  get slabs(): SlabAllocator {
    return this.#changes.slabs;
  }

  get offset(): number {
    return this.#ahead;
  }

  /** The position before the next change. */
  get end(): ChangePosition {
    return { index: this.#index + 1, offset: 0 };
  }

  /** The position before the changes of the log entry that is being applied. */
  get currentPosition(): ChangePosition {
    return { index: this.#index, offset: 0 };
  }

  /** The log entry with that index is being applied. */
  begin(index: number): void {
    this.#index = index + this.#ahead;
    this.#offset = 0;
  }

  /** A key has changed, or all keys with 'clear'. */
  add(kind: ChangeKind, key: Key, version: number, item: Item | undefined, cause = '', isNew = false): void {
    const changes = this.#changes;
    if (changes.length === historyChangesMax) this.#forgetFirst();
    changes.push({ index: this.#index, offset: this.#offset++, kind, key, version, item, cause, isNew });
    while (changes.bytes > historyBytesMax && changes.length > 1) this.#forgetFirst();
  }

  /**
   * Drops old changes above `bytesMax`, but keeps everything since the last call, so that readers that are only
   * slightly behind miss nothing.
   */
  trim(bytesMax: number): void {
    if (this.#allBytes > bytesMax && isBefore(this.#begun, this.#trimmed)) this.#pasts = [];
    while (this.#changes.bytes > bytesMax && isBefore(this.#changes.positionAt(0), this.#trimmed)) this.#forgetFirst();
    this.#trimmed = this.end;
  }

  /** Everything up to that log index was applied elsewhere. `ahead`: how far positions are ahead of log indexes. */
  forget(index: number, ahead = 0): void {
    this.#changes = new ChangeRing();
    this.#pasts = [];
    this.#ahead = ahead;
    this.begin(index);
    this.#since = this.end;
  }

  /** The history with which another cell continues when it takes over these keys. */
  partOf(range: Range): History {
    const part = new History();
    part.#ahead = this.#ahead;
    part.begin(this.#index - this.#ahead);
    part.#since = this.#since;
    part.#begun = this.#begun;

    part.#pasts = this.#pasts.flatMap(({ range: held, history }) => {
      const rest = intersection(held, range);
      return rest === undefined ? [] : [{ range: rest, history: history.partOf(rest) }];
    });

    for (let at = 0; at < this.#changes.length; at++)
      if (this.#concerns(at, range)) part.#changes.pushFrom(this.#changes, at);
    return part;
  }

  /**
   * Whether a reader at that position would get anything for the range, including the information that it missed
   * changes.
   */
  hasChanges(wanted: Range & Pick<HistoryQuery, 'locks'>, since: ChangePosition): boolean {
    if (isBefore(since, this.#since) || isBefore(since, this.#begun) || isBefore(this.end, since)) return true;
    for (let at = this.#find(since); at < this.#changes.length; at++) {
      if (this.#isWanted(at, wanted)) return true;
    }
    return false;
  }

  /**
   * The keys that have changed since a position. Undefined if all may have changed, or if that is not known any more.
   */
  keysSince(place: ChangePosition): ReadonlySet<Key> | undefined {
    if (isBefore(place, this.#since) || isBefore(place, this.#begun)) return undefined;
    const keys = new Set<Key>();
    for (let at = this.#find(place); at < this.#changes.length; at++) {
      if (this.#changes.kindAt(at) === 'clear') return undefined;
      keys.add(this.#changes.keyAt(at));
    }
    return keys;
  }

  /** Whether the read has to wait for a change. */
  isAwaited({ waits, since, from, to, locks }: HistoryQuery): boolean {
    return waits && since !== undefined && !this.hasChanges({ from, to, locks }, since);
  }

  read({ since, rowsMax, bytesMax, ...wanted }: Omit<HistoryQuery, 'waits'>): HistoryPart {
    const { end } = this;
    const { from, to } = wanted;
    if (since === undefined) return { from, to, changes: [], next: end, missed: false };

    const past = isBefore(since, this.#begun) ? this.#pasts.find((one) => contains(one.range, from)) : undefined;
    if (past !== undefined) return this.#readPast(past, { since, rowsMax, bytesMax, ...wanted });

    // A future position belongs to another log, for example before a backup was restored.
    const isKnown = !isBefore(since, this.#since) && !isBefore(end, since);
    if (!isKnown) return { from, to, changes: [], next: end, missed: true };

    const changes: ChangeRow[] = [];
    let bytes = 0;
    for (let at = this.#find(since); at < this.#changes.length; at++) {
      if (!this.#isWanted(at, wanted)) continue;
      bytes += this.#changes.sizeAt(at);
      const isFull = changes.length >= rowsMax || (bytes > bytesMax && changes.length > 0);
      if (isFull) return { from, to, changes, next: this.#changes.positionAt(at), missed: false };
      const row = this.#changes.rowAt(at);
      changes.push(wanted.isNamed ? { ...row, value: bytesOfKey(this.#namesAt(at)) } : row);
    }

    return { from, to, changes, next: end, missed: false };
  }

  /**
   * Reads the history of a cell before the merge, for the part of the range that it held. The reader then continues
   * with the merged cell.
   */
  #readPast({ range, history }: Past, query: Omit<HistoryQuery, 'waits'>): HistoryPart {
    const part = history.read({ ...query, ...intersection(query, range) });
    return isBefore(part.next, history.end) ? part : { ...part, next: this.#begun };
  }

  get #allBytes(): number {
    return this.#pasts.reduce((sum, { history }) => sum + history.#allBytes, this.#changes.bytes);
  }

  get #count(): number {
    return 1 + this.#pasts.reduce((sum, { history }) => sum + history.#count, 0);
  }

  #forgetFirst(): void {
    const { index, offset } = this.#changes.positionAt(0);
    this.#changes.shift();
    this.#since = { index, offset: offset + 1 };
    if (this.#pasts.length > 0) this.#pasts = [];
  }

  /** The index of the first change that is not before a position. */
  #find(place: ChangePosition): number {
    let low = 0;
    let high = this.#changes.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(this.#changes.positionAt(middle), place)) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  #isWanted(at: number, wanted: Range & Pick<HistoryQuery, 'locks'>): boolean {
    const kind = this.#changes.kindAt(at);
    return this.#concerns(at, wanted) && (wanted.locks || (kind !== 'lock' && kind !== 'release'));
  }

  /** Deleting all keys of the cell affects every range. */
  #concerns(at: number, range: Range): boolean {
    return this.#changes.kindAt(at) === 'clear' || contains(range, this.#changes.keyAt(at));
  }

  #namesAt(at: number): Cause {
    const kind = this.#changes.kindAt(at);
    const cause = this.#changes.causeAt(at);
    if (cause === replacedCause) return '';
    if (kind === 'expire') return 'xexpired';
    if (kind !== 'delete') return this.#changes.isNewAt(at) ? `nnew ${cause}` : cause;
    // A pop that empties a list is reported before the deletion. An expiry in the past is a deletion alone.
    return cause === 'grename_from' ? cause : /^[lshz](?!.*store)/.test(cause) ? `${cause} gdel` : 'gdel';
  }
}
