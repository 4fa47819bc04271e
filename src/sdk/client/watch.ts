import {
  contains,
  emptyBytes,
  failure,
  type Range,
  type Result,
  success,
  textOfBytes,
} from '../../foundation/base/index.ts';
import type { ChangePosition, ChangeRow } from '../../store/command/index.ts';
import {
  type ChangeEvent,
  ChangeFeed,
  type ChangesAnswer,
  changesCommand,
  type Piece,
  rangeBehind,
} from '../../store/router/index.ts';
import { ask } from './ask.ts';
import { type Codecs, keyOf, valueAt } from './codecs.ts';
import { watchPatienceMs, watchRetryMs } from './limits.ts';
import { feedOf, type TokenUse, tokenOf } from './resumeToken.ts';
import { invalid, type StoreError } from './storeError.ts';

/**
 * An event of a watch. To continue after it, also in another program, pass its `resume` to `watch`. That works as long
 * as the cells keep their history.
 */
export type Change<K, V> = { readonly resume: string } & (
  | { readonly kind: 'put'; readonly key: K; readonly value: V; readonly version: number }
  /** The elements of a set or another collection have changed. */
  | { readonly kind: 'edited'; readonly key: K; readonly version: number }
  /** The key was deleted, or it expired. */
  | { readonly kind: 'deleted' | 'expired'; readonly key: K; readonly version: number }
  /**
   * The key was reserved for writing by the client named `by`. Its value stays the same until that client changes or
   * releases it. Only reported if `locks` is set.
   */
  | { readonly kind: 'locked'; readonly key: K; readonly by: string }
  /** The key was released, or the lease ended. */
  | { readonly kind: 'released'; readonly key: K }
  /** All keys that `covers` returns true for were deleted. */
  | ({ readonly kind: 'cleared' } & AffectedKeys<K>)
  /**
   * Changes of the keys that `covers` returns true for were missed: read those keys again. The events that follow are
   * complete.
   */
  | ({ readonly kind: 'missed' } & AffectedKeys<K>)
);

/** The keys of an event that concerns more than one key: as a function, and as a range of store keys. */
export interface AffectedKeys<K> {
  readonly covers: (key: K) => boolean;
  readonly bounds: Range;
}

interface PendingChange {
  readonly piece: Piece;
  readonly answer: Result<ChangesAnswer, StoreError>;
}

/** The parts of a watch: access to the store, and codecs. */
export interface WatchParts<K, V> extends Codecs<K, V> {
  /** Whether reservations for writing are reported as well. */
  readonly locks: boolean;
  /** The id that resume tokens carry; see `Bridge.systemId`. */
  readonly systemId: string;
}

/**
 * The changes of a range. Each change is reported once, and those of one key in order. They are fetched as they are
 * read: a reader that is too slow gets a `missed` event. A watch continues over leader changes, splits and merges of
 * cells. A change that the codecs cannot decode is returned as a failure in its place, the others follow, and `token`
 * continues after it. Any other failure ends the watch.
 */
export class Watch<K, V> implements AsyncIterable<Result<Change<K, V>, StoreError>> {
  readonly #parts: WatchParts<K, V>;
  readonly #changeFeed: ChangeFeed;
  /** Pieces with a request in progress, or with an answer that is not processed yet. */
  readonly #asking = new Set<Piece>();
  readonly #told: PendingChange[] = [];
  #wake: () => void = () => undefined;
  #isClosed = false;

  private constructor(parts: WatchParts<K, V>, changeFeed: ChangeFeed) {
    this.#parts = parts;
    this.#changeFeed = changeFeed;
  }

  /** Starts a watch. Every change after this call has returned will be reported. */
  static async begin<K, V>(parts: WatchParts<K, V>, range: Range): Promise<Result<Watch<K, V>, StoreError>> {
    const isEmpty = range.to !== undefined && range.from >= range.to;
    if (isEmpty) return failure(invalid('malformed', 'the range to watch is empty. Check its bounds'));

    const known: Piece[] = [];
    for (let rest: Range | undefined = range; rest !== undefined;) {
      const answer: Result<ChangesAnswer, StoreError> = await askChanges(parts, rest, undefined);
      if (!answer.ok) return answer;
      const { from, to, next } = answer.value;
      known.push({ from, to, since: next });
      rest = rangeBehind(rest, to);
    }

    return success(new Watch(parts, new ChangeFeed(known)));
  }

  /** Continues another watch of the same range. Without `isExact` that watch may have covered a part of it. */
  static resume<K, V>(
    parts: WatchParts<K, V>,
    token: string,
    use: Omit<TokenUse, 'systemId'>,
  ): Result<Watch<K, V>, StoreError> {
    const changeFeed = feedOf(token, { ...use, systemId: parts.systemId });
    return changeFeed.ok ? success(new Watch(parts, changeFeed.value)) : changeFeed;
  }

  /** The position from which another watch can continue. */
  get token(): string {
    return tokenOf(this.#changeFeed, this.#parts.systemId);
  }

  /** Ends the iteration, even while it waits. It also ends when the peer stops. */
  close(): void {
    this.#isClosed = true;
    this.#wake();
  }

  async *[Symbol.asyncIterator](): AsyncGenerator<Result<Change<K, V>, StoreError>, void> {
    const { bridge } = this.#parts;
    while (!this.#isClosed && !bridge.isOver) {
      for (const one of this.#changeFeed.pieces) if (!this.#asking.has(one)) void this.#ask(one);
      const told = this.#told.shift();
      if (told === undefined) {
        await this.#news();
        continue;
      }

      this.#asking.delete(told.piece);
      if (told.answer.ok) yield* this.#take(told.piece, told.answer.value);
      else if (told.answer.error.kind === 'unavailable') await bridge.sleep(watchRetryMs);
      else return yield told.answer;
    }
  }

  async #ask(piece: Piece): Promise<void> {
    this.#asking.add(piece);
    const answer = await askChanges(this.#parts, piece, piece.since);
    this.#told.push({ piece, answer });
    this.#wake();
  }

  /**
   * Waits for an answer or for the end of the watch. `Promise.race` would keep each answer in memory until the slowest
   * one arrives.
   */
  #news(): Promise<void> {
    return new Promise((resolve) => {
      this.#wake = resolve;
    });
  }

  *#take(command: Piece, answer: ChangesAnswer): Generator<Result<Change<K, V>, StoreError>> {
    for (const changeEvent of this.#changeFeed.advance(command, answer)) {
      yield this.#changeOf(changeEvent);
      if (this.#isClosed) return;
    }
  }

  #changeOf({ change, range }: ChangeEvent): Result<Change<K, V>, StoreError> {
    const resume = this.token;
    if (change === undefined) return success({ kind: 'missed', ...this.#coverOf(range), resume });
    if (change.kind === 'clear') return success({ kind: 'cleared', ...this.#coverOf(range), resume });

    const { keys, values } = this.#parts;
    const key = keyOf(keys, change.key);
    if (!key.ok) return key;

    const { kind, version, value } = change;
    if (kind !== 'put' || value === undefined) return success(changeWithoutValue(change, key.value, resume));

    const read = valueAt(values, change.key, value);
    return read.ok ? success({ kind, key: key.value, value: read.value, version, resume }) : read;
  }

  #coverOf(bounds: Range): AffectedKeys<K> {
    const { keys } = this.#parts;
    return { covers: (one) => contains(bounds, keys.encode(one)), bounds };
  }
}

function changeWithoutValue<K>({ kind, version, value }: ChangeRow, key: K, resume: string): Change<K, never> {
  if (kind === 'lock') return { kind: 'locked', key, by: textOfBytes(value ?? emptyBytes), resume };
  if (kind === 'release') return { kind: 'released', key, resume };
  if (kind === 'edit') return { kind: 'edited', key, version, resume };
  return { kind: kind === 'expire' ? 'expired' : 'deleted', key, version, resume };
}

async function askChanges(
  { bridge, locks }: Pick<WatchParts<unknown, unknown>, 'bridge' | 'locks'>,
  range: Range,
  since: ChangePosition | undefined,
): Promise<Result<ChangesAnswer, StoreError>> {
  const answer = await ask(bridge, changesCommand(range, since, locks), watchPatienceMs);
  if (!answer.ok) return answer;
  if (answer.value.kind === 'changes') return success(answer.value);
  return failure(invalid('malformed', 'unexpected answer to a watch'));
}
