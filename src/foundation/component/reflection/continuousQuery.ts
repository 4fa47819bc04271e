import type { Recipient } from '../ref.ts';
import type { Instance } from '../runtime/instance.ts';
import { allWithin } from './graph.ts';
import type { Observer } from './observers.ts';
import type { Answer, Found, Question } from './question.ts';

/**
 * A query that remembers its results and updates them after changes. If it can be evaluated for one component at a
 * time, only changed components are evaluated, and those inside them if their results may depend on the change.
 * Otherwise everything is evaluated again.
 */
export class ContinuousQuery<T> implements Observer {
  readonly #question: Question<T>;
  readonly #recipient: Recipient<Found<T>>;
  /** The results by the component that they belong to. */
  #known = new Map<object, readonly Answer<T>[]>();
  #isFollowing = false;

  constructor(question: Question<T>, recipient: Recipient<Found<T>>) {
    this.#question = question;
    this.#recipient = recipient;
  }

  /** `touched` are the changed components; undefined if any may have changed. */
  refresh(touched: ReadonlySet<Instance> | undefined): void {
    const found = { added: [] as T[], removed: [] as T[] };
    const { local } = this.#question;
    if (this.#isFollowing && touched !== undefined && local !== undefined) {
      const answersOf = local.begin();
      for (const one of local.readsAncestors ? allWithin(touched) : touched) this.#put(one, answersOf(one), found);
    } else this.#askAll(found);
    if (found.added.length > 0 || found.removed.length > 0) this.#recipient.tell(found);
  }

  #askAll(found: { readonly added: T[]; readonly removed: T[] }): void {
    const before = this.#known;
    const now = new Map<object, Answer<T>[]>();
    for (const answer of this.#question.all()) {
      const others = now.get(answer.owner);
      if (others === undefined) now.set(answer.owner, [answer]);
      else others.push(answer);
    }

    this.#known = new Map(before);
    for (const [owner, answers] of now) this.#put(owner, answers, found);
    for (const owner of before.keys()) if (!now.has(owner)) this.#put(owner, [], found);
    this.#isFollowing = this.#question.local?.canFollow() === true;
  }

  /** Stores the current results of one owner. Results that disappeared are reported as they were last seen. */
  #put(owner: object, answers: readonly Answer<T>[], found: { readonly added: T[]; readonly removed: T[] }): void {
    const before = this.#known.get(owner) ?? none;
    if (answers.length === 0 && before.length === 0) return;

    const now = answers.map((answer) => before.find((one) => isSame(one, answer)) ?? answer);
    for (const answer of now) if (!before.includes(answer)) found.added.push(answer.shown);
    for (const answer of before) if (!now.includes(answer)) found.removed.push(answer.shown);
    if (now.length === 0) this.#known.delete(owner);
    else this.#known.set(owner, now);
  }
}

const none: readonly never[] = [];

function isSame<T>(a: Answer<T>, b: Answer<T>): boolean {
  return a.target === b.target && a.part === b.part;
}
