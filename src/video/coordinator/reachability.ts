import { natClasses } from '../swarm/index.ts';
import type { Member } from './member.ts';

/** Browsers cannot test the filter of a NAT. Experience splits the class `stable` into two more. */
const classCount = natClasses.length + 2;

/** Each pair of classes starts as if three of four attempts had succeeded. */
const prior = { attempts: 4, successes: 3 };

/** The observed success rates of connections, by the NAT classes of both ends. */
export class Reachability {
  readonly #attempts = new Float64Array(classCount ** 2);
  readonly #successes = new Float64Array(classCount ** 2);

  rate(a: Member, b: Member): number {
    const pair = pairOf(a, b);
    return (this.#successes[pair]! + prior.successes) / (this.#attempts[pair]! + prior.attempts);
  }

  record(a: Member, b: Member, isSuccess: boolean): void {
    this.#attempts[pairOf(a, b)]!++;
    if (isSuccess) this.#successes[pairOf(a, b)]!++;
    if (b.report.nat === 'varying') a.isPermissive ||= isSuccess;
    if (a.report.nat === 'varying') b.isPermissive ||= isSuccess;
  }

  /** Halves all counts, so that an excluded pair is tried again some time. */
  age(): void {
    for (const counts of [this.#attempts, this.#successes]) for (const pair of counts.keys()) counts[pair]! /= 2;
  }
}

function classOf({ report: { nat }, isPermissive }: Member): number {
  if (nat !== 'stable' || isPermissive === undefined) return natClasses.indexOf(nat);
  return natClasses.length + (isPermissive ? 0 : 1);
}

function pairOf(a: Member, b: Member): number {
  const i = classOf(a);
  const j = classOf(b);
  return Math.min(i, j) * classCount + Math.max(i, j);
}
