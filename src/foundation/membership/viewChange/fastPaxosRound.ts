import { assert } from '../../base/index.ts';
import type { Accepted, Ballot } from '../messages.ts';

/**
 * Number of identical votes that decide without a coordinator. Any two such sets and any majority have a common peer.
 */
export function fastQuorum(electors: number): number {
  return Math.ceil((3 * electors) / 4);
}

export function majority(electors: number): number {
  return (electors >>> 1) + 1;
}

/**
 * One round of a coordinator: it collects earlier votes, proposes what may already have been decided, and counts the
 * answers.
 */
export class FastPaxosRound {
  readonly ballot: Ballot;
  readonly #electors: number;
  readonly #wanted: readonly number[];
  readonly #promises = new Map<number, Accepted | undefined>();
  readonly #acceptors = new Set<number>();
  #proposal: readonly number[] | undefined;

  constructor(ballot: Ballot, electors: number, wanted: readonly number[]) {
    this.ballot = ballot;
    this.#electors = electors;
    this.#wanted = wanted;
  }

  /**
   * A voter promises to ignore earlier rounds; `accepted` is its last vote. Returns the proposal once it is determined.
   */
  promised(voter: number, accepted: Accepted | undefined): readonly number[] | undefined {
    if (this.#proposal !== undefined) return undefined;
    this.#promises.set(voter, accepted);
    if (this.#promises.size < majority(this.#electors)) return undefined;
    this.#proposal = this.#choose();
    return this.#proposal;
  }

  /** A voter accepted the proposal. Returns the decision once a majority has. */
  accepted(voter: number): readonly number[] | undefined {
    if (this.#proposal === undefined) return undefined;
    this.#acceptors.add(voter);
    return this.#acceptors.size >= majority(this.#electors) ? this.#proposal : undefined;
  }

  /**
   * Returns the value that an earlier round may have decided. If none can have, returns the proposal with the most
   * votes, or that of this peer.
   */
  #choose(): readonly number[] {
    const votes = [...this.#promises.values()].filter((vote) => vote !== undefined);
    const rounds = votes.filter(({ ballot }) => ballot.round > 0).sort((a, b) => compareBallots(b.ballot, a.ballot));
    if (rounds[0] !== undefined) return rounds[0].generations;

    const counts = new Map<string, { readonly generations: readonly number[]; count: number }>();
    for (const { generations } of votes) {
      const known = counts.get(generations.join());
      if (known === undefined) counts.set(generations.join(), { generations, count: 1 });
      else known.count++;
    }

    const [first, second] = [...counts.values()].sort((a, b) => b.count - a.count);
    const unheard = this.#electors - this.#promises.size;
    const mayHaveWon = (count = 0): boolean => count + unheard >= fastQuorum(this.#electors);
    assert(!mayHaveWon(second?.count), 'MEM-4: two cuts may both have been decided');
    return first?.generations ?? this.#wanted;
  }
}

/** Orders ballots by round, then by coordinator. */
export function compareBallots(a: Ballot, b: Ballot): number {
  return a.round - b.round || a.coordinator - b.coordinator;
}
