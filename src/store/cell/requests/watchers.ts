import { type Bytes, intersection, type Key, keyAfter, type Range } from '../../../foundation/base/index.ts';
import { type ChangePosition, type Command, isBefore } from '../../command/index.ts';
import type { CellState } from '../../state/index.ts';
import { changesHoldMs, watchersMax } from '../limits.ts';
import type { ReadOrigin } from './quorumReads.ts';

type ChangesCommand = Command & { readonly kind: 'changes' | 'events' };

interface Watcher {
  readonly id: number;
  readonly from: ReadOrigin;
  readonly command: ChangesCommand;
  /** The position up to which no change concerns it. */
  readonly since: ChangePosition;
  readonly untilMs: number;
}

/** The state of a cell and its range. */
interface Held {
  readonly state: CellState;
  readonly range: Range;
}

type AnswerChanges = (to: ReadOrigin, id: number, result: Bytes) => void;

/**
 * Callers that wait at a leader for the next change. The changes are chosen, so the answer is correct even if this
 * replica does not lead any more, and needs no lease. Without a change each request is answered after a while, so that
 * no caller waits at a former leader.
 */
export class Watchers {
  readonly #answer: AnswerChanges;
  /** Requests for a single key: there are many if clients wait for elements. */
  readonly #ofKeys = new Map<Key, Set<Watcher>>();
  /** Requests for ranges, grouped by range: thousands may watch the same one. */
  readonly #ofRanges = new Map<string, Set<Watcher>>();
  /** The position up to which no change concerns any waiting request. */
  #seen: ChangePosition = { index: 0, offset: 0 };
  count = 0;

  constructor(answer: AnswerChanges) {
    this.#answer = answer;
  }

  /**
   * Adds a request for changes after those that the caller knows. If too many wait, it is answered at once, and the
   * caller may repeat it.
   */
  add(wanted: ChangesCommand, from: ReadOrigin, id: number, { state, range }: Held, nowMs: number): void {
    const since = state.history.end;
    if (this.count === 0) this.#seen = since;

    // This cell knows nothing about keys of another one. The caller asks there when the answer tells it where this cell
    // ends.
    const command = { ...wanted, ...intersection(wanted, range) };
    const watcher = { id, from, command, since, untilMs: nowMs + changesHoldMs };
    if (this.count >= watchersMax) return this.#tell(watcher, state);

    this.count++;
    const [group, name] = this.#groupOf(command);
    const others = group.get(name);
    if (others === undefined) group.set(name, new Set([watcher]));
    else others.add(watcher);
  }

  #groupOf(command: ChangesCommand): readonly [Map<string, Set<Watcher>>, string] {
    const { from, to = '', locks } = command;
    return isOfOneKey(command) ? [this.#ofKeys, from] : [this.#ofRanges, `${from.length} ${from}${to} ${locks}`];
  }

  /** The state has changed. */
  moved(state: CellState): void {
    if (this.count === 0) return;

    const { history } = state;
    const keys = history.keysSince(this.#seen);
    const woken =
      keys === undefined ? [...this.#all()] : [...keys].flatMap((key) => [...(this.#ofKeys.get(key) ?? [])]);

    for (const others of keys === undefined ? [] : this.#ofRanges.values()) {
      const [one] = others;
      if (history.hasChanges(one!.command, this.#seen)) woken.push(...others);
    }

    for (const watcher of woken)
      if (history.hasChanges(watcher.command, this.#sinceOf(watcher))) this.#end(watcher, state);
    this.#seen = history.end;
  }

  /** Answers requests that have waited long enough; their callers repeat them. */
  tick(state: CellState, nowMs: number): void {
    for (const watcher of [...this.#all()]) if (watcher.untilMs <= nowMs) this.#end(watcher, state);
  }

  /** This replica does not lead any more: the callers turn to the new leader. */
  release(state: CellState): void {
    this.tick(state, Number.POSITIVE_INFINITY);
  }

  *#all(): Iterable<Watcher> {
    for (const watchers of this.#ofKeys.values()) yield* watchers;
    for (const watchers of this.#ofRanges.values()) yield* watchers;
  }

  #sinceOf({ since }: Watcher): ChangePosition {
    return isBefore(since, this.#seen) ? this.#seen : since;
  }

  #end(watcher: Watcher, state: CellState): void {
    this.count--;
    const [group, name] = this.#groupOf(watcher.command);
    const others = group.get(name);
    if (others?.delete(watcher) && others.size === 0) group.delete(name);
    this.#tell(watcher, state);
  }

  /** A damaged state answers nothing: a caller without an answer repeats its request. */
  #tell(watcher: Watcher, state: CellState): void {
    const { command, from, id } = watcher;
    if (!state.isDamaged) this.#answer(from, id, state.changes({ ...command, since: this.#sinceOf(watcher) }));
  }
}

function isOfOneKey({ from, to }: Range): boolean {
  return to !== undefined && to === keyAfter(from);
}
