import { imbalanceMax, measurableLoad, rangeCount, reliefMin } from '../limits.ts';

/** New owners, by range. */
export type Moves = Map<number, string>;

/** Every range counts this share of the mean load on top, so that idle ranges are spread too. */
const idleShare = 0.05;
/** Calls arrive at random, so loads differ by their square root without a cause. This many deviations are ignored. */
const deviations = 2;

/** Plans which instances get the ranges of one type. */
export class Balance {
  /** Whether it balances loads, and not numbers of ranges. */
  readonly isMeasured: boolean;
  readonly #owners: readonly (string | undefined)[];
  readonly #weights: readonly number[];
  readonly #totals: Map<string, number>;
  readonly #mean: number;

  /** `owners` and `loads` have one entry for each range. */
  constructor(instances: readonly string[], owners: readonly (string | undefined)[], loads: readonly number[]) {
    const total = sum(loads);
    this.isMeasured = total >= measurableLoad;
    this.#owners = owners;
    this.#weights = loads.map((load) => (this.isMeasured ? load + (idleShare * total) / rangeCount : 1));
    this.#totals = new Map(instances.map((id) => [id, sum(this.#weights.filter((_, range) => owners[range] === id))]));
    this.#mean = sum(this.#weights) / instances.length;
  }

  /** Returns the load of an instance as a multiple of the mean, with the moves that were planned so far. */
  ratioOf(instance: string): number {
    return this.#totalOf(instance) / this.#mean;
  }

  /** Gives each range, the heaviest first, to the candidate with the least load. */
  distribute(ranges: readonly number[], candidates: readonly string[]): Moves {
    const moves: Moves = new Map();
    for (const range of this.#heaviestFirst(ranges)) this.#move(range, this.#leastLoaded(candidates), moves);
    return moves;
  }

  /** Moves ranges from an instance above the mean. Returns none unless that helps enough. */
  relieve(instance: string, candidates: readonly string[]): Moves {
    const moves: Moves = new Map();
    const before = this.#totalOf(instance);
    const noise = this.isMeasured ? deviations * Math.sqrt(this.#mean) : 0;
    if (candidates.length === 0 || before <= Math.max(imbalanceMax * this.#mean, this.#mean + noise)) return moves;

    const own = [...this.#owners.keys()].filter((range) => this.#owners[range] === instance);
    for (const range of this.#heaviestFirst(own)) {
      const target = this.#leastLoaded(candidates);
      const weight = this.#weights[range]!;
      const isCloser = this.#totalOf(instance) - weight / 2 > this.#mean;
      const isLower = this.#totalOf(target) + weight < (1 - reliefMin) * this.#totalOf(instance);
      if (isCloser && isLower) this.#move(range, target, moves);
    }

    return this.#totalOf(instance) <= (1 - reliefMin) * before ? moves : new Map();
  }

  #move(range: number, target: string, moves: Moves): void {
    const weight = this.#weights[range]!;
    const source = this.#owners[range];
    if (source !== undefined) this.#totals.set(source, this.#totalOf(source) - weight);

    this.#totals.set(target, this.#totalOf(target) + weight);
    moves.set(range, target);
  }

  #totalOf(instance: string): number {
    return this.#totals.get(instance) ?? 0;
  }

  #leastLoaded(candidates: readonly string[]): string {
    return candidates.reduce((best, one) => (this.#totalOf(one) < this.#totalOf(best) ? one : best));
  }

  #heaviestFirst(ranges: readonly number[]): readonly number[] {
    return ranges.toSorted((a, b) => this.#weights[b]! - this.#weights[a]!);
  }
}

function sum(numbers: readonly number[]): number {
  return numbers.reduce((total, one) => total + one, 0);
}
