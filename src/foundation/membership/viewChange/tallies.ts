import { type Bytes, copyBytes } from '../../base/index.ts';
import { talliesMax } from '../limits.ts';
import type { Tally } from '../messages.ts';

/**
 * The votes of the fast round: one bit for each voter. Votes that were passed on twice therefore count once, and the
 * votes known to two peers are merged by a bitwise or.
 */
export class Tallies {
  readonly #electors: number;
  readonly #tallies = new Map<string, { readonly generations: readonly number[]; readonly voters: Bytes }>();

  constructor(electors: number) {
    this.#electors = electors;
  }

  get all(): Tally[] {
    return [...this.#tallies.values()].map(({ generations, voters }) => ({ generations, voters: copyBytes(voters) }));
  }

  /** Records the vote of one voter, by its index among the voters. */
  vote(generations: readonly number[], place: number): void {
    const voters = new Uint8Array(this.#bytes);
    voters[place >>> 3] = 1 << (place & 7);
    this.add({ generations, voters });
  }

  /** Merges the votes that another peer knows. Returns true if one of them is new. */
  add({ generations, voters }: Tally): boolean {
    if (voters.length !== this.#bytes) return false;

    const known = this.#of(generations);
    let isNew = false;
    for (let i = 0; known !== undefined && i < voters.length; i++) {
      if ((voters[i]! & ~known[i]!) !== 0) isNew = true;
      known[i]! |= voters[i]!;
    }

    return isNew;
  }

  /** The removal that has at least `quorum` votes. */
  winner(quorum: number): readonly number[] | undefined {
    for (const { generations, voters } of this.#tallies.values()) if (count(voters) >= quorum) return generations;
    return undefined;
  }

  get #bytes(): number {
    return (this.#electors + 7) >>> 3;
  }

  #of(generations: readonly number[]): Bytes | undefined {
    const name = generations.join();
    if (!this.#tallies.has(name) && this.#tallies.size < talliesMax) {
      this.#tallies.set(name, { generations, voters: new Uint8Array(this.#bytes) });
    }
    return this.#tallies.get(name)?.voters;
  }
}

function count(voters: Bytes): number {
  let sum = 0;
  for (const byte of voters) for (let bits = byte; bits !== 0; bits &= bits - 1) sum++;
  return sum;
}
