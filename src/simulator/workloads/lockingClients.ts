import { textOfBytes } from '../../foundation/base/index.ts';
import type { Answer, Command, SimpleCommand } from '../../store/command/index.ts';
import { seededRandom } from '../seededDraw.ts';
import { Actor, type Subject } from './actor.ts';
import { increment, put } from './workloadCommands.ts';

/** These keys lie between borders at which scenarios split cells, so that they can be in several cells. */
const documents: readonly string[] = ['x0-page', 'x1-page', 'x2-page', 'x3-page'];
const wordsOfPage = 100;
const editors = 4;
const pushers = 1;
const pauseMs = 250;
const timeoutMs = 2_000;
const leaseMs = 900;
/** Some clients take longer than their lease lasts, and some do not renew it. */
const thoughtMsMax = 1_400;
const forgetful = 0.3;
const readsMax = 12;

/** One task of a client, from its first reservation to its last attempt. */
interface Plan {
  readonly editor: number;
  readonly isExclusive: boolean;
  readonly order: readonly string[];
  sinceMs: number | undefined;
  readsLeft: number;
}

interface Attempt {
  readonly plan: Plan;
  readonly holder: string;
  /** The value read from each page after it was reserved. */
  readonly read: Map<string, number>;
}

/**
 * Clients that move words between pages that they have reserved, without any other check. Others count the words of all
 * pages under shared reservations, and some move words without a reservation. Some take longer than their lease. What
 * was read under a reservation must still be true when the transaction that relies on it commits (TX-20, TX-21), and
 * the total number of words must stay the same.
 */
export class LockingClients extends Actor {
  #tries = 0;
  edits = 0;
  counts = 0;
  readonly violations: string[] = [];

  constructor(subject: Subject, seed: number) {
    super(subject, seededRandom(seed, 0x7feb352d));
  }

  start(): void {
    this.isRunning = true;
    this.#found();
  }

  /** Creates the pages in one transaction that succeeds only if they do not exist. */
  #found(): void {
    const checks = documents.map((key) => ({ key, version: 0 }));
    const commands = documents.map((key) => put(key, wordsOfPage));
    this.#ask({ kind: 'transaction', checks, ranges: [], commands }, (answer) => {
      if (answer?.kind !== 'executed' && answer?.kind !== 'conflict') return this.pause(pauseMs, () => this.#found());
      for (let i = 0; i < editors; i++) this.#begin(i);
      for (let i = 0; i < pushers; i++) this.#push();
    });
  }

  #begin(editor: number): void {
    const isExclusive = this.random.chance(0.7);
    const order = this.random.shuffle(documents).slice(0, isExclusive ? 2 : documents.length);
    this.pause(pauseMs, () => this.#try({ editor, isExclusive, order, sinceMs: undefined, readsLeft: readsMax }));
  }

  #try(plan: Plan): void {
    this.#reserve({ plan, holder: `${plan.editor}.${++this.#tries}`, read: new Map() }, 0);
  }

  #reserve(attempt: Attempt, at: number): void {
    const { plan, holder, read } = attempt;
    const { order, isExclusive, sinceMs, editor } = plan;
    const key = order[at];
    if (key === undefined) return this.#think(attempt);

    const label = `editor ${editor}`;
    this.#ask({ kind: 'reserve', key, holder, label, sinceMs, isExclusive, leaseMs }, (answer) => {
      if (answer?.kind !== 'reserved') return this.#end(attempt);

      plan.sinceMs ??= answer.sinceMs;
      const { obstacle } = answer;
      if (obstacle !== undefined) {
        if (plan.readsLeft-- === 0) return this.#end(attempt);
        const isOlder = (plan.sinceMs - obstacle.sinceMs || (holder < obstacle.holder ? -1 : 1)) < 0;
        if (at > 0 && !isOlder) return this.#release(attempt, () => this.pause(pauseMs, () => this.#try(plan)));
        return this.subject.after(20 + 60 * this.random.fraction(), () => this.#reserve(attempt, at));
      }

      this.#ask({ kind: 'get', key }, (found) => {
        if (found?.kind !== 'value') return this.#end(attempt);
        read.set(key, Number(textOfBytes(found.value)));
        this.#reserve(attempt, at + 1);
      });
    });
  }

  #think(attempt: Attempt): void {
    const { plan } = attempt;
    const thoughtMs = this.random.fraction() * thoughtMsMax;
    const renews = !this.random.chance(forgetful);
    for (let atMs = leaseMs / 3; renews && atMs < thoughtMs; atMs += leaseMs / 3) {
      const renewAll = (): void => {
        for (const key of plan.order) this.#ask(renewal(attempt, key), () => undefined);
      };
      this.subject.after(atMs, renewAll);
    }

    this.subject.after(thoughtMs, () => this.#commit(attempt));
  }

  /**
   * The transaction checks only that the reservations are still held. It also reads the pages, which must not have
   * changed.
   */
  #commit(attempt: Attempt): void {
    const { plan, read } = attempt;
    const renewals = plan.order.map((key) => renewal(attempt, key));
    const reads = plan.order.map((key): SimpleCommand => ({ kind: 'get', key }));
    const moved = this.random.between(1, 9);
    const [from, to] = plan.order;
    const writes = plan.isExclusive ? [put(from!, read.get(from!)! - moved), put(to!, read.get(to!)! + moved)] : [];
    const commands = [...renewals, ...reads, ...writes];

    this.#ask({ kind: 'transaction', checks: [], ranges: [], commands }, (answer) => {
      if (answer?.kind === 'executed') this.#judge(attempt, answer.answers.slice(renewals.length));
      this.#end(attempt);
    });
  }

  #judge({ plan, holder, read }: Attempt, found: readonly Answer[]): void {
    if (plan.isExclusive) this.edits++;
    else this.counts++;
    for (const [i, key] of plan.order.entries()) {
      const answer = found[i];
      const now = answer?.kind === 'value' ? Number(textOfBytes(answer.value)) : undefined;
      if (now !== read.get(key))
        this.#wrong(`TX-20: ${key} was ${read.get(key)} when ${holder} had reserved it, and then ${now}`);
    }

    const sum = [...read.values()].reduce((total, counters) => total + counters, 0);
    const expected = wordsOfPage * documents.length;
    if (!plan.isExclusive && sum !== expected)
      this.#wrong(`TX-20: ${holder} shared all pages and counted ${sum} words, not ${expected}`);
  }

  #wrong(text: string): void {
    this.violations.push(`at ${this.subject.nowMs.toFixed(1)} ${text}`);
  }

  #end(attempt: Attempt): void {
    // Some clients end without releasing their reservations.
    if (this.random.chance(0.1)) this.#begin(attempt.plan.editor);
    else this.#release(attempt, () => this.#begin(attempt.plan.editor));
  }

  #release({ plan, holder }: Attempt, then: () => void): void {
    let open = plan.order.length;
    for (const key of plan.order) {
      this.#ask({ kind: 'release', key, holder }, () => {
        open--;
        if (open === 0) then();
      });
    }
  }

  /** Moves words without a reservation. This waits for reserved pages. */
  #push(): void {
    const [from, to] = this.random.shuffle(documents);
    const commands: SimpleCommand[] = [increment(from!, -1), increment(to!, 1)];
    this.#ask({ kind: 'transaction', checks: [], ranges: [], commands }, () => this.pause(pauseMs, () => this.#push()));
  }

  #ask(command: Command, then: (answer: Answer | undefined) => void): void {
    this.request(command, timeoutMs, pauseMs, then);
  }
}

function renewal({ plan: { isExclusive }, holder }: Attempt, key: string): SimpleCommand {
  return { kind: 'renew', key, holder, isExclusive, leaseMs };
}
