import { OperationSet } from './operationSet.ts';

/**
 * When an operation began and ended. One that may never have happened has no end: it may also happen at any later time.
 */
export interface Span {
  readonly invokedMs: number;
  readonly returnedMs: number;
  readonly mayNeverHappen: boolean;
}

/**
 * Defines how operations change a state, and which answers are valid. Operations are given by their index in the
 * history.
 */
export interface Judge<S> {
  readonly initial: S;
  /** The state after the given operation, if it comes next. Undefined if its answer would be invalid. */
  after(state: S, index: number): { readonly next: S } | undefined;
  /** Returns the same text only for states that no operation of the history can distinguish. */
  text(state: S): string;
  /** Whether the operation changes nothing in any state. */
  isRead(index: number): boolean;
  /** Whether no later state can give the operation its answer. Returns false if that is unknown. */
  isLost(state: S, index: number): boolean;
  /** Returns the same word for operations that may never have happened and are interchangeable. */
  equivalent(index: number): string | undefined;
}

export type Verdict = 'holds' | 'violated' | 'too hard';

/** A call or a return in the list that the search walks. A call that is taken is unlinked together with its return. */
interface Moment {
  readonly index: number;
  readonly isCall: boolean;
  match: Moment | undefined;
  previous: Moment | undefined;
  next: Moment | undefined;
}

/** The last operation that was taken, if it may never have happened, and the state before it. */
interface Guess<S> {
  readonly index: number;
  readonly before: S;
}

interface Choice<S> {
  readonly call: Moment;
  readonly state: S;
  readonly guess: Guess<S> | undefined;
  /** It was a read with a valid answer, so nothing else has to be tried in its place. */
  readonly isForced: boolean;
}

/**
 * Checks whether each operation can be given one moment between its begin and its end so that, in the order of these
 * moments, every answer is valid. This is the search of Wing and Gong with the memory of Lowe (2017), as in Porcupine.
 *
 * Operations that may never have happened cause most of the work, so three rules limit them. First, such an operation
 * is taken only directly before an operation that would have another answer or lead to another state without it.
 * Otherwise it could be left out, or come later. Second, of two in a row that could be swapped the older one comes
 * first. Third, of interchangeable ones the oldest comes first. In addition, a read whose answer is valid now is taken
 * now. Among the shortest valid orders there is always one that follows all these rules, so no valid history is
 * rejected.
 */
export function searchLinearization<S>(spans: readonly Span[], judge: Judge<S>, statesMax: number): Verdict {
  return new Search(spans, judge, statesMax).run();
}

class Search<S> {
  readonly #spans: readonly Span[];
  readonly #judge: Judge<S>;
  readonly #statesMax: number;
  readonly #head: Moment;
  readonly #operationSet: OperationSet;
  readonly #olderTwins: readonly (number | undefined)[];
  readonly #places = new Set<string>();
  readonly #choices: Choice<S>[] = [];
  #state: S;
  #guess: Guess<S> | undefined;

  constructor(spans: readonly Span[], judge: Judge<S>, statesMax: number) {
    this.#spans = spans;
    this.#judge = judge;
    this.#statesMax = statesMax;
    this.#head = linkMoments(spans);
    this.#operationSet = new OperationSet(spans.map(({ mayNeverHappen }) => mayNeverHappen));
    this.#olderTwins = olderTwins(spans, judge);
    this.#state = judge.initial;
  }

  run(): Verdict {
    const head = this.#head;
    let at = head.next;
    while (head.next !== undefined) {
      if (at === undefined) return 'holds'; // Only operations that may never have happened are left.
      if (at.isCall) {
        if (this.#places.size > this.#statesMax) return 'too hard';
        at = this.#take(at) ? head.next : at.next;
      } else {
        const undone = this.#undo();
        if (undone === undefined) return 'violated';
        at = undone.next;
      }
    }
    return 'holds';
  }

  /**
   * Tries an operation as the next one. False if that is impossible or unnecessary, or if the search was here before.
   */
  #take(call: Moment): boolean {
    const { index } = call;
    const state = this.#state;
    const older = this.#olderTwins[index];
    if (older !== undefined && !this.#operationSet.has(older)) return false;

    const result = this.#judge.after(state, index);
    if (result === undefined || this.#isGuessIdle(index, result.next)) return false;

    const { mayNeverHappen } = this.#spans[index]!;
    const isForced = this.#judge.isRead(index) && this.#judge.text(result.next) === this.#judge.text(state);
    if (mayNeverHappen && (isForced || this.#isTooFar(result.next))) return false;

    const guess = mayNeverHappen ? { index, before: state } : undefined;
    this.#operationSet.take(index);
    if (!isForced && !this.#isNew(result.next, guess)) {
      this.#operationSet.giveBack(index);
      return false;
    }

    this.#choices.push({ call, state, guess: this.#guess, isForced });
    this.#state = result.next;
    this.#guess = guess;
    unlink(call);
    return true;
  }

  /** Undoes the latest choice that has alternatives. Returns its call, or undefined if there is none. */
  #undo(): Moment | undefined {
    for (let last = this.#choices.pop(); last !== undefined; last = this.#choices.pop()) {
      const { call, state, guess, isForced } = last;
      this.#state = state;
      this.#guess = guess;
      this.#operationSet.giveBack(call.index);
      relink(call);
      if (!isForced) return call;
    }
    return undefined;
  }

  /**
   * Whether the operation that was just guessed to have happened is unnecessary for this one, or could come after it.
   */
  #isGuessIdle(index: number, next: S): boolean {
    const guess = this.#guess;
    if (guess === undefined) return false;

    const judge = this.#judge;
    const without = judge.after(guess.before, index);
    if (without === undefined) return false;

    const text = judge.text(next);
    if (judge.text(without.next) === text) return true;
    if (this.#spans[index]!.mayNeverHappen && guess.index < index) return false;

    const behind = judge.after(without.next, guess.index);
    return behind !== undefined && judge.text(behind.next) === text;
  }

  /**
   * Whether the operation that returns first can no longer get its answer. It must come before all that have not begun
   * yet.
   */
  #isTooFar(state: S): boolean {
    let first = this.#head.next;
    while (first?.isCall) first = first.next;
    return first !== undefined && this.#judge.isLost(state, first.index);
  }

  /** Whether the search is here for the first time. Remembers the place. */
  #isNew(state: S, guess: Guess<S> | undefined): boolean {
    const { size } = this.#places;
    const place = `${this.#operationSet.text()}|${this.#judge.text(state)}`;
    this.#places.add(guess === undefined ? place : `${place}|${guess.index}|${this.#judge.text(guess.before)}`);
    return this.#places.size > size;
  }
}

/** For each operation the previous interchangeable one, which must be taken first. */
function olderTwins<S>(spans: readonly Span[], judge: Judge<S>): (number | undefined)[] {
  const latest = new Map<string, number>();
  return spans.map(({ mayNeverHappen }, index) => {
    const twin = mayNeverHappen ? judge.equivalent(index) : undefined;
    if (twin === undefined) return undefined;
    const older = latest.get(twin);
    latest.set(twin, index);
    return older;
  });
}

/**
 * Calls and returns in order of time, after a head element. An operation that may never have happened has no return.
 */
function linkMoments(spans: readonly Span[]): Moment {
  const moments: { moment: Moment; timeMs: number }[] = [];
  spans.forEach(({ invokedMs, returnedMs, mayNeverHappen }, index) => {
    const call = makeMoment(index, true);
    moments.push({ moment: call, timeMs: invokedMs });
    if (mayNeverHappen) return;
    call.match = makeMoment(index, false);
    moments.push({ moment: call.match, timeMs: returnedMs });
  });

  // A call at the same moment as a return counts as concurrent with it: clients cannot tell the difference.
  moments.sort((a, b) => a.timeMs - b.timeMs || Number(b.moment.isCall) - Number(a.moment.isCall));
  const head = makeMoment(-1, true);
  let last = head;
  for (const { moment } of moments) {
    last.next = moment;
    moment.previous = last;
    last = moment;
  }

  return head;
}

function makeMoment(index: number, isCall: boolean): Moment {
  return { index, isCall, match: undefined, previous: undefined, next: undefined };
}

function unlink(call: Moment): void {
  cutOut(call);
  if (call.match !== undefined) cutOut(call.match);
}

function relink(call: Moment): void {
  if (call.match !== undefined) putBack(call.match);
  putBack(call);
}

function cutOut(moment: Moment): void {
  moment.previous!.next = moment.next;
  if (moment.next !== undefined) moment.next.previous = moment.previous;
}

function putBack(moment: Moment): void {
  moment.previous!.next = moment;
  if (moment.next !== undefined) moment.next.previous = moment;
}
