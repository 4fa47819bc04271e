import type { Address } from '../../world/index.ts';
import {
  answerTriesMax,
  epochCycles,
  rememberedAnswersMax,
  settledChange,
  settledExchanges,
  settlingCycles,
  silentMax,
} from './limits.ts';
import { meanOf } from './loadEstimate.ts';
import type { AverageMessage, Mass } from './messages.ts';

type Ask = Extract<AverageMessage, { kind: 'average' }>;
type Answer = Extract<AverageMessage, { kind: 'averaged' }>;
type Refusal = Extract<AverageMessage, { kind: 'refused' }>;

/**
 * A question that waits for its answer. Until then this peer does not average with other peers, because the sum would
 * change (GOS-1).
 */
interface Question {
  readonly with: Address;
  readonly message: Ask;
  tries: number;
}

/** The state of one peer in the averages. It can be read at any time. */
export interface AverageView {
  readonly epoch: number;
  readonly mass: Mass | undefined;
  /** This peer's contribution when the epoch started for it. */
  readonly input: Mass | undefined;
  readonly question: Readonly<Question> | undefined;
  /** The last answer to each partner. */
  readonly answers: ReadonlyMap<Address, Answer | Refusal>;
}

/**
 * One peer's part in the averages of an epoch. After an exchange both peers hold the mean of their values, so the sum
 * over all peers does not change (GOS-1). To guarantee this, a peer that waits for an answer refuses other questions,
 * and a question whose answer may be lost is repeated and gets the same answer again.
 */
export class Average implements AverageView {
  readonly #begin: () => Mass;
  readonly #tell: (epoch: number, mass: Mass, isSettled: boolean) => void;
  #epoch = 0;
  /** Undefined in an epoch that had started before this peer heard of it. */
  #mass: Mass | undefined;
  #input: Mass | undefined;
  #cycle = 0;
  #lastNonce = 0;
  #question: Question | undefined;
  /** The last answer to each partner. A repeated question gets the same answer, even if it was a refusal. */
  readonly #answers = new Map<Address, Answer | Refusal>();
  /** Partners that did not answer, the longest silent first. */
  readonly #silent = new Set<Address>();
  #quietExchanges = 0;

  /**
   * `begin` returns what this peer contributes to an epoch. `tell` is called after each exchange with what it holds.
   */
  constructor(begin: () => Mass, tell: (epoch: number, mass: Mass, isSettled: boolean) => void) {
    this.#begin = begin;
    this.#tell = tell;
  }

  get epoch(): number {
    return this.#epoch;
  }

  get input(): Mass | undefined {
    return this.#input;
  }

  get question(): Readonly<Question> | undefined {
    return this.#question;
  }

  get answers(): ReadonlyMap<Address, Answer | Refusal> {
    return this.#answers;
  }

  /** The current values; undefined while this peer takes no part. */
  get mass(): Mass | undefined {
    return this.#mass;
  }

  /** Starts an epoch with the values that this peer contributes now. Messages of the epoch before no longer count. */
  begin(epoch: number): void {
    this.#epoch = epoch;
    this.#input = this.#begin();
    this.#mass = this.#input;
    this.#cycle = 0;
    this.#question = undefined;
    this.#answers.clear();
    this.#quietExchanges = 0;

    // One silent partner is tried again in each epoch, so that parts of the system that were separated mix again.
    const [longest] = this.#silent;
    if (longest !== undefined) this.#silent.delete(longest);
  }

  /**
   * Whether a partner did not answer recently. While this peer waits for such a partner, it cannot average with others.
   */
  isSilent(partner: Address): boolean {
    return this.#silent.has(partner);
  }

  /** Called once per cycle. It may start the next epoch. Returns the question to repeat, if there is one. */
  nextCycle(): { readonly with: Address; readonly message: Ask } | undefined {
    this.#cycle++;
    if (this.#epoch > 0 && this.#cycle >= epochCycles) this.begin(this.#epoch + 1);

    const question = this.#question;
    if (question === undefined) return undefined;
    if (++question.tries <= answerTriesMax) return question;

    // The partner is gone, and with it the values that it held.
    this.#question = undefined;
    this.#silent.add(question.with);
    if (this.#silent.size > silentMax) this.#silent.delete(this.#silent.values().next().value!);
    return undefined;
  }

  /**
   * Creates a question to a partner. A peer that takes no part yet asks too, because the answer contains the current
   * epoch.
   */
  ask(partner: Address): Ask {
    this.#lastNonce = (this.#lastNonce + 1) >>> 0;
    const mass = this.#mass ?? { means: [], least: 0, most: 0 };
    const message: Ask = {
      kind: 'average',
      epoch: this.#mass === undefined ? 0 : this.#epoch,
      nonce: this.#lastNonce,
      mass,
    };
    if (this.#mass !== undefined) this.#question = { with: partner, message, tries: 1 };
    return message;
  }

  answer(from: Address, { epoch, nonce, mass }: Ask): Answer | Refusal {
    this.#silent.delete(from);
    this.#hearOf(epoch);

    const refusal: Refusal = { kind: 'refused', epoch: this.#epoch, nonce };
    if (epoch < this.#epoch || this.#mass === undefined) return refusal;

    const last = this.#answers.get(from);
    if (last?.nonce === nonce) return last;

    // An older question that was answered long ago and arrived again.
    if (last !== undefined && last.nonce > nonce) return refusal;

    const said = this.#question !== undefined ? refusal : { kind: 'averaged' as const, epoch, nonce, mass: this.#mass };
    this.#remember(from, said);
    if (said.kind === 'averaged') this.#hold(meanOf(this.#mass, mass));
    return said;
  }

  answered({ epoch, nonce, mass }: Answer): void {
    if (epoch !== this.#epoch || this.#question?.message.nonce !== nonce || this.#mass === undefined) return;
    this.#question = undefined;
    this.#hold(meanOf(this.#mass, mass));
  }

  /** The partner waits for an answer itself, takes no part yet, or is in another epoch. */
  refused({ epoch, nonce }: Refusal): void {
    if (this.#question?.message.nonce === nonce) this.#question = undefined;
    this.#hearOf(epoch);
  }

  /** A peer that took part before starts a newer epoch at once. A newcomer waits until the running epoch is over. */
  #hearOf(epoch: number): void {
    if (epoch <= this.#epoch) return;
    if (this.#epoch > 0) return this.begin(epoch);
    this.#epoch = epoch;
    this.#cycle = 0;
  }

  #remember(partner: Address, answer: Answer | Refusal): void {
    this.#answers.delete(partner);
    this.#answers.set(partner, answer);
    if (this.#answers.size > rememberedAnswersMax) this.#answers.delete(this.#answers.keys().next().value!);
  }

  #hold(next: Mass): void {
    const before = this.#mass!.means;
    this.#mass = next;
    const isQuiet = next.means.every((mean, i) => Math.abs(mean - before[i]!) <= settledChange * mean);
    this.#quietExchanges = isQuiet ? this.#quietExchanges + 1 : 0;
    this.#tell(this.#epoch, next, this.#cycle >= settlingCycles && this.#quietExchanges >= settledExchanges);
  }
}
