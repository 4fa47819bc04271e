import { bytesOfKey, contains, intersection, type Key, type Range, SlabAllocator } from '../base/index.ts';
import { type ChangePosition, type ChangeRow, isBefore } from '../command/index.ts';
import type { Cause } from './commands/causes.ts';
import { type Item, noExpiry } from './item.ts';
import { historyBytesMax, historyChangesMax, historyPastsMax, rowOverheadBytes } from './limits.ts';

export type ChangeKind = ChangeRow['kind'];

interface Change extends ChangePosition {
  readonly kind: ChangeKind;
  readonly key: Key;
  readonly version: number;
  /** The new value of the key. For a lock, its holder. */
  readonly item: Item | undefined;
  /**
   * Size in memory. It is stored here because the key and item are no longer in a processor cache when the change is
   * dropped.
   */
  readonly size: number;
  readonly cause: Cause;
  /** The key did not exist before. */
  readonly isNew: boolean;
}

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
  #changes: Change[] = [];
  /** Number of changes at the start of the list that are already dropped. */
  #gone = 0;
  #bytes = 0;
  /** The end of the history at the last call of `trim`. */
  #trimmed: ChangePosition = { index: 0, offset: 0 };
  readonly #slabs = new SlabAllocator();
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
    const size = key.length + (item?.rowLength ?? 0) + rowOverheadBytes;
    const kept = item?.keptIn(this.#slabs);
    this.#push({ index: this.#index, offset: this.#offset++, kind, key, version, item: kept, size, cause, isNew });
    while (this.#bytes > historyBytesMax || this.#changes.length - this.#gone > historyChangesMax) {
      if (this.#changes.length - this.#gone <= 1) break;
      this.#forgetFirst();
    }
  }

  /**
   * Drops old changes above `bytesMax`, but keeps everything since the last call, so that readers that are only
   * slightly behind miss nothing.
   */
  trim(bytesMax: number): void {
    if (this.#allBytes > bytesMax && isBefore(this.#begun, this.#trimmed)) this.#pasts = [];
    while (this.#bytes > bytesMax && isBefore(this.#changes[this.#gone]!, this.#trimmed)) this.#forgetFirst();
    this.#trimmed = this.end;
  }

  /** Everything up to that log index was applied elsewhere. `ahead`: how far positions are ahead of log indexes. */
  forget(index: number, ahead = 0): void {
    this.#changes = [];
    this.#gone = 0;
    this.#bytes = 0;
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
    for (const change of this.#changes.slice(this.#gone)) if (concerns(change, range)) part.#push(change);
    return part;
  }

  /**
   * Whether a reader at that position would get anything for the range, including the information that it missed
   * changes.
   */
  hasChanges(wanted: Range & Pick<HistoryQuery, 'locks'>, since: ChangePosition): boolean {
    if (isBefore(since, this.#since) || isBefore(since, this.#begun) || isBefore(this.end, since)) return true;
    for (let at = this.#find(since); at < this.#changes.length; at++) {
      if (isWanted(this.#changes[at]!, wanted)) return true;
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
      const { kind, key } = this.#changes[at]!;
      if (kind === 'clear') return undefined;
      keys.add(key);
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
      const change = this.#changes[at]!;
      if (!isWanted(change, wanted)) continue;
      bytes += change.size;
      const isFull = changes.length >= rowsMax || (bytes > bytesMax && changes.length > 0);
      if (isFull) return { from, to, changes, next: { index: change.index, offset: change.offset }, missed: false };
      changes.push(wanted.isNamed ? { ...rowOf(change), value: bytesOfKey(namesOf(change)) } : rowOf(change));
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
    return this.#pasts.reduce((sum, { history }) => sum + history.#allBytes, this.#bytes);
  }

  get #count(): number {
    return 1 + this.#pasts.reduce((sum, { history }) => sum + history.#count, 0);
  }

  #push(change: Change): void {
    this.#changes.push(change);
    this.#bytes += change.size;
  }

  #forgetFirst(): void {
    const first = this.#changes[this.#gone]!;
    const { index, offset, size } = first;
    this.#gone++;
    this.#bytes -= size;
    this.#since = { index, offset: offset + 1 };
    this.#pasts = [];
    // Dropped changes keep their values in memory until the list is shortened, and the values may be large.
    if (this.#gone < this.#changes.length / 2) return;
    this.#changes = this.#changes.slice(this.#gone);
    this.#gone = 0;
  }

  /** The index of the first change that is not before a position. */
  #find(place: ChangePosition): number {
    let [low, high] = [this.#gone, this.#changes.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (isBefore(this.#changes[middle]!, place)) low = middle + 1;
      else high = middle;
    }
    return low;
  }
}

function isWanted(change: Change, wanted: Range & Pick<HistoryQuery, 'locks'>): boolean {
  return concerns(change, wanted) && (wanted.locks || (change.kind !== 'lock' && change.kind !== 'release'));
}

/** A watch of any range is told when all keys of the cell are deleted. */
function concerns({ kind, key }: Change, range: Range): boolean {
  return kind === 'clear' || contains(range, key);
}

function rowOf({ index, offset, kind, key, version, item }: Change): ChangeRow {
  const expiresAtMs = item === undefined || item.expiresAtMs === noExpiry ? undefined : item.expiresAtMs;
  const value = kind === 'put' || kind === 'lock' ? item?.value : undefined;
  return { index, offset, kind, key, version, value, expiresAtMs };
}

function namesOf({ kind, cause, isNew }: Change): Cause {
  if (kind === 'expire') return 'xexpired';
  if (kind !== 'delete') return isNew ? `nnew ${cause}` : cause;
  // A pop that empties a list is reported before the deletion. An expiry in the past is a deletion alone.
  return cause === 'grename_from' ? cause : /^[lshz](?!.*store)/.test(cause) ? `${cause} gdel` : 'gdel';
}
