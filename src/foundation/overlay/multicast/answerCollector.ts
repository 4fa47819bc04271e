import type { Bytes } from '../../base/index.ts';
import type { Address } from '../../world/index.ts';
import type { Delegation } from './delegation.ts';
import { type KeySet, noKeys, union } from './keySet.ts';

/** The answer of one peer. */
export interface Answer {
  readonly from: Address;
  readonly value: Bytes;
}

/**
 * Collects the results of a message that a peer passed on: which keys were covered, and the answers of their holders.
 */
export class AnswerCollector {
  readonly #finish: (answerCollector: AnswerCollector) => void;
  /** Delegations without a result yet, by their token. */
  readonly #open = new Map<number, Delegation>();
  readonly #answers = new Map<Address, Bytes>();
  #covered: KeySet = noKeys;
  #isOwnOpen = true;
  #isFinished = false;

  /** `finish` is called once: when no result is missing any more, or at the timeout. */
  constructor(finish: (answerCollector: AnswerCollector) => void) {
    this.#finish = finish;
  }

  get covered(): KeySet {
    return this.#covered;
  }

  get answers(): readonly Answer[] {
    return [...this.#answers].map(([from, value]) => ({ from, value }));
  }

  get tokens(): Iterable<number> {
    return this.#open.keys();
  }

  expect(token: number, delegation: Delegation): void {
    this.#open.set(token, delegation);
  }

  /** The peer's own part is done. */
  closeOwn(covered: KeySet, answers: readonly Answer[]): void {
    this.#isOwnOpen = false;
    this.#take(covered, answers);
  }

  close(token: number, covered: KeySet, answers: readonly Answer[]): void {
    if (this.#open.delete(token)) this.#take(covered, answers);
  }

  /** The delegations to a peer that is gone, with their tokens. */
  openWith(address: Address): readonly (readonly [token: number, errand: Delegation])[] {
    return [...this.#open].filter(([, { to }]) => to.address === address);
  }

  /** Ends the collection with the results so far. */
  end(): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    this.#finish(this);
  }

  #take(covered: KeySet, answers: readonly Answer[]): void {
    this.#covered = union(this.#covered, covered);
    for (const { from, value } of answers) this.#answers.set(from, value);
    if (!this.#isOwnOpen && this.#open.size === 0) this.end();
  }
}
