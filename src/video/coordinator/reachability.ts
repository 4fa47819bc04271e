import { type NatClass, natClasses } from '../swarm/index.ts';

/** Each pair of classes starts as if three of four attempts had succeeded. */
const prior = { attempts: 4, successes: 3 };

/** The observed success rates of connections, by the NAT classes of both ends. */
export class Reachability {
  readonly #attempts = new Float64Array(natClasses.length ** 2);
  readonly #successes = new Float64Array(natClasses.length ** 2);

  rate(a: NatClass, b: NatClass): number {
    const pair = pairOf(a, b);
    return (this.#successes[pair]! + prior.successes) / (this.#attempts[pair]! + prior.attempts);
  }

  record(a: NatClass, b: NatClass, isSuccess: boolean): void {
    this.#attempts[pairOf(a, b)]!++;
    if (isSuccess) this.#successes[pairOf(a, b)]!++;
  }

  /** Halves all counts, so that an excluded pair is tried again some time. */
  age(): void {
    for (const counts of [this.#attempts, this.#successes]) for (const pair of counts.keys()) counts[pair]! /= 2;
  }
}

function pairOf(a: NatClass, b: NatClass): number {
  const [i, j] = [natClasses.indexOf(a), natClasses.indexOf(b)];
  return Math.min(i, j) * natClasses.length + Math.max(i, j);
}
