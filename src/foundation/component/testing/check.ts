import { assert } from '../../base/index.ts';
import type { Definition, Ports, Supervision } from '../index.ts';
import { formatEvent } from './formatEvent.ts';
import { patienceMs } from './limits.ts';
import { Account, nameOf, type StoryError } from './report.ts';
import type { Story } from './story.ts';
import { type Stage, StoryBuilder } from './storyBuilder.ts';
import { StoryMatcher } from './storyMatcher.ts';
import type { Act, Seen, Sequence } from './storyParts.ts';
import { type AnyTested, type Side, TestEnvironment } from './testEnvironment.ts';
import { VirtualTime } from './virtualTime.ts';

interface Setting {
  /** The clock of the story, if the component needs it too. */
  readonly time?: VirtualTime;
  /** Maximum time until an expected event, in milliseconds of virtual time. Default: 1000. */
  readonly patienceMs?: number;
  /** The reaction to a fault of the component. Default: it resumes. */
  readonly supervise?: Supervision;
}

/** The options of a test: the component's init, if it takes one, and its environment. */
export type CheckOptions<I> = Setting & (I extends void ? { readonly init?: undefined } : { readonly init: I });

/**
 * Tests a single component against a story: the expected sequence of events at its ports. The function first records
 * the story, then `check` runs it. Events to trigger are sent as soon as it is their turn. Each event that the
 * component emits must be expected, allowed or dropped. If nothing happens, virtual time advances. Throws a
 * `StoryError` with the events so far and the expected ones.
 */
export function check<Pv extends Ports, Rq extends Ports, I, S>(
  definition: Definition<Pv, Rq, I, S>,
  options: CheckOptions<I>,
  tell: (story: Story<Pv, Rq, S>) => void,
): void {
  const run = new Run(definition as unknown as AnyTested, options, options.init);
  run.tell(tell as (story: object) => void);
  run.follow();
}

class Run implements Stage {
  readonly #time: VirtualTime;
  readonly #testEnvironment: TestEnvironment;
  readonly #account: Account;
  readonly #definition: AnyTested;
  readonly #storyBuilder: StoryBuilder;
  #storyMatcher: StoryMatcher;
  #lastMs: number;
  /**
   * The actions since the last expected event. Events that result from them can still be dropped or allowed by their
   * block.
   */
  #done: { readonly sequence: Sequence; readonly endMs: number }[] = [];

  constructor(definition: AnyTested, setting: Setting, init: unknown) {
    const { time = new VirtualTime(), supervise = { on: 'resume' } } = setting;
    this.#time = time;
    this.#definition = definition;
    this.#account = new Account(definition.name);
    this.#testEnvironment = new TestEnvironment(definition, init, supervise, time);
    this.#storyBuilder = new StoryBuilder(definition, this, setting.patienceMs ?? patienceMs);
    this.#storyMatcher = new StoryMatcher(this.#storyBuilder.sequence);
    this.#lastMs = time.nowMs();
  }

  tell(tell: (story: object) => void): void {
    tell(this.#storyBuilder.words);
  }

  follow(): void {
    this.#storyMatcher = new StoryMatcher(this.#storyBuilder.sequence);
    this.#testEnvironment.start();
    while (this.#goOn());
  }

  /** Advances by one event, one action or one wait. Returns false at the end. */
  #goOn(): boolean {
    const { acts, branches } = this.#storyMatcher;
    if (acts.length === 1 && branches.size === 1) {
      this.#do(acts[0]!);
      return true;
    }

    const seen = this.#next();
    if (seen !== undefined) this.#take(seen);
    else if (acts.length > 0) this.#do(this.#theOne(acts));
    else if (this.#storyMatcher.mayEnd) return false;
    else this.#letTimePass();

    return true;
  }

  #next(): Seen | undefined {
    const { seen } = this.#testEnvironment;
    if (seen.length === 0) this.#time.settle();
    return seen.shift();
  }

  #take(seen: Seen): void {
    if (this.#storyMatcher.drops(seen)) {
      this.#account.add(seen, '   (dropped)');
      return;
    }

    const expected = this.#storyMatcher.take(seen);
    if (expected === undefined) {
      if (this.#wasOpen(seen)) this.#account.add(seen);
      else this.#refuse(seen);
      return;
    }

    this.#account.add(seen);
    // Events that are only allowed do not extend the timeout.
    if (expected.length > 0) {
      this.#lastMs = seen.atMs;
      this.#done = [];
    }

    const replies = expected.filter(({ reply }) => reply !== undefined);
    if (replies.length > 1) throw this.#failure('the story answers the same event twice', this.#wanted());
    replies[0]?.reply?.(seen);
  }

  /** An event that fits nowhere now may fit after the next actions of the story. */
  #refuse(seen: Seen): void {
    const { acts } = this.#storyMatcher;
    if (acts.length === 1) {
      this.#do(acts[0]!);
      this.#testEnvironment.seen.unshift(seen);
      return;
    }

    const wanted = this.#wanted();
    this.#account.add(seen, '   <- this');

    const reason = seen.direction === 'fault' ? `it failed ${nameOf(seen)}` : `nobody expected ${nameOf(seen)}`;
    const failure = this.#failure(reason, wanted);
    if (seen.direction === 'fault') failure.cause = (seen.payload as { error: unknown }).error;
    throw failure;
  }

  #theOne(acts: readonly Act[]): Act {
    if (acts.length === 1) return acts[0]!;
    throw this.#failure('the story is ambiguous: several actions are possible next', this.#wanted());
  }

  #do(act: Act): void {
    this.#storyMatcher.done(act);
    act.run();
    this.#lastMs = this.#time.nowMs();
    this.#done.push({ sequence: act.sequence, endMs: this.#lastMs });
  }

  /** Whether the event was dropped or allowed at the action that may have caused it. */
  #wasOpen(seen: Seen): boolean {
    return this.#done.some(
      ({ sequence, endMs }) => seen.atMs <= endMs && (sequence.drops(seen) || sequence.allows(seen)),
    );
  }

  #letTimePass(): void {
    const nextMs = this.#time.nextMs ?? Number.POSITIVE_INFINITY;
    const wanted = this.#wanted();
    const waitedMs = Math.max(...this.#storyMatcher.expectations.map(({ sequence }) => sequence.patienceMs));
    this.#storyMatcher.impatient(nextMs - this.#lastMs);
    if (this.#storyMatcher.branches.size === 0) throw this.#failure(`no event for ${waitedMs} ms`, wanted);
    if (nextMs === Number.POSITIVE_INFINITY) throw this.#failure('no more events can occur', wanted);
    this.#time.advanceTo(nextMs);
  }

  /** Events that have arrived but were not checked yet belong in the report too. */
  #failure(reason: string, wanted: readonly string[]): StoryError {
    for (const seen of this.#testEnvironment.seen) this.#account.add(seen, '   (not looked at)');
    return this.#account.failure(reason, wanted);
  }

  #wanted(): readonly string[] {
    const { acts, expectations, mayEnd } = this.#storyMatcher;
    return [...[...expectations, ...acts].map(({ words }) => words), ...(mayEnd ? ['the end'] : [])];
  }

  give(side: Side, port: string, event: string, choose: Parameters<Stage['give']>[3], payload: unknown): void {
    const name = `${TestEnvironment.nameOf(this.#definition, side, port)}.${event}`;
    this.#account.add({ atMs: this.#time.nowMs(), direction: 'in', name, payload, types: [] });
    this.#testEnvironment.give(side, port, event, choose, payload);
  }

  watch(side: Side, port: string, event: string, type: object): void {
    this.#testEnvironment.watch(side, port, event, type);
  }

  wait(durationMs: number): void {
    this.#time.advanceTo(this.#time.nowMs() + durationMs);
  }

  quiet(durationMs: number, sequence: Sequence): void {
    this.#time.settle();
    this.wait(durationMs);
    for (const seen of this.#testEnvironment.seen.splice(0)) {
      if (sequence.drops(seen) || sequence.allows(seen) || this.#wasOpen(seen)) {
        this.#account.add(seen);
        continue;
      }
      this.#account.add(seen, '   <- this');
      throw this.#failure(`${nameOf(seen)} occurred during the quiet time`, [`${durationMs} ms of quiet`]);
    }
  }

  inspect(isRight: (state: unknown) => boolean): void {
    this.#time.settle();
    const { state } = this.#testEnvironment;
    assert(
      state !== undefined,
      () => `${this.#definition.name} exports no state to inspect: return state(...) from its setup`,
    );

    const known = state.dump();
    if (!isRight(known))
      throw this.#failure(`unexpected state ${formatEvent(known)}`, [`a state ${formatEvent(isRight)}`]);
  }
}
