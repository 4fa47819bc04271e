import { type Key, keyAfter, lowestKey } from '../../../foundation/base/index.ts';
import type { CellState } from '../../state/index.ts';
import { avoidedCopyBytes, walkedKeysMax } from '../limits.ts';
import { SplitPoint, type SplitPointFound } from './splitPoint.ts';

/** The result of a search; `notLeading`: this replica does not lead the cell any more. */
export type BorderFound = SplitPointFound | { readonly reason: 'notLeading' };

export interface BorderGoal {
  /** The border must divide the load, and not only the size. */
  readonly isForLoad: boolean;
  /** A larger cell is split even between keys that scripts use together. */
  readonly ceilingBytes: number;
}

interface Search {
  readonly splitPoint: SplitPoint;
  readonly goal: BorderGoal;
  readonly done: (found: BorderFound) => void;
  at: Key;
}

/** Runs on the leader: finds the key that divides its cell best. It visits the keys in slices, one in each turn. */
export class BorderSearch {
  readonly #state: CellState;
  #search: Search | undefined;

  constructor(state: CellState) {
    this.#state = state;
  }

  get isRunning(): boolean {
    return this.#search !== undefined;
  }

  /** An earlier search ends without a result. */
  begin(from: Key, goal: BorderGoal, done: (found: BorderFound) => void): void {
    this.end();

    const { size, loadSampler, timeMs } = this.#state;
    const renamed = this.#state.displacements().filter(({ bytes }) => bytes >= avoidedCopyBytes);
    const splitPoint = new SplitPoint(size.bytes, [...loadSampler.scriptSpans.ranges(timeMs), ...renamed]);
    this.#search = { splitPoint, goal, done, at: from };
  }

  /** This replica does not lead any more. */
  end(): void {
    const search = this.#search;
    this.#search = undefined;
    search?.done({ reason: 'notLeading' });
  }

  tick(): void {
    const search = this.#search;
    if (search === undefined) return;

    const slice = this.#state.walk(search.at, walkedKeysMax);
    search.splitPoint.add(slice);
    search.at = keyAfter(slice.at(-1)?.[0] ?? lowestKey);
    if (slice.length === walkedKeysMax) return;

    this.#search = undefined;
    const { isForLoad, ceilingBytes } = search.goal;
    search.done(search.splitPoint.best(this.#state.loadSampler.sample(), isForLoad, ceilingBytes));
  }
}
