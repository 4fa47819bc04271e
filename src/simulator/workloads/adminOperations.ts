import { Random } from '../../base/index.ts';
import type { CellReport } from '../../cell/index.ts';
import type { AdminRequest } from '../../command/index.ts';
import type { Reply } from '../../router/index.ts';
import { arrangementsMost, arrangePatienceMs } from '../limits.ts';
import type { ArrangeStep, Step } from '../step.ts';
import type { Subject } from './workload.ts';

/** A system that takes admin requests. */
export interface Arranged extends Subject {
  leaders(): readonly CellReport[];
  readonly hosts: readonly { readonly name: string }[];
}

/** Prefixes with keys of the clients, of the bank, and without keys. Some begin with others. */
const prefixes = ['k', 'k0', 'k1', 'bank/', 'n'] as const;
/** Replication factors; 0 removes the setting. Never 1: a seed that damages that disk would lose the only copy. */
const degrees = [0, 3, 3, 5, 5, 7] as const;

/**
 * Moves members, transfers leadership and changes replication factors, while everything else continues. Whether a seed
 * does so, when and what is drawn from a generator of its own, so that other draws of the seed stay the same.
 */
export class AdminOperations {
  readonly #subject: Arranged;
  readonly #record: (step: Step) => void;
  readonly #random: Random;
  #isRunning = false;

  constructor({ subject, record }: { subject: Arranged; record: (step: Step) => void }, seed: number) {
    this.#subject = subject;
    this.#record = record;
    this.#random = new Random(Math.imul(seed, 0x165667b1) >>> 0);
  }

  /** Draws how many admin requests the seed has, and when they are sent within the given time. */
  start(probability: number, withinMs: number): void {
    if (!this.#random.chance(probability)) return;
    this.#isRunning = true;
    const count = this.#random.between(1, arrangementsMost);
    for (let i = 0; i < count; i++) this.#later(this.#random.fraction() * withinMs);
  }

  /** Sends the request to the leader of the cell that holds the key. */
  perform({ at, wish: request }: ArrangeStep): void {
    const text = `${JSON.stringify(request)} at ${at}`;
    this.#subject.note('operator', 'asks', () => text);
    const done = (reply: Reply | 'lost'): void => {
      const what = reply === 'lost' ? reply : reply.kind === 'done' ? JSON.stringify(reply.answer) : reply.kind;
      this.#subject.note('operator', 'told', () => `${text}: ${what}`);
    };
    this.#subject.ask({ kind: 'arrange', at, wish: request }, arrangePatienceMs, done);
  }

  stop(): void {
    this.#isRunning = false;
  }

  #later(delayMs: number): void {
    this.#subject.after(delayMs, () => {
      const cells = [...this.#subject.leaders()].sort((a, b) => (a.from < b.from ? -1 : 1));
      if (!this.#isRunning || cells.length === 0) return;
      const cell = this.#random.pick(cells);
      const request = this.#draw(cell);
      const at = request.kind === 'degree' ? request.prefix : cell.from;
      const step: ArrangeStep = { kind: 'arrange', atMs: this.#subject.nowMs, at, wish: request };
      this.#record(step);
      this.perform(step);
    });
  }

  #draw({ members }: CellReport): AdminRequest {
    const { hosts } = this.#subject;
    const peer = this.#random.pick(members).id;
    switch (this.#random.pick(['lead', 'lead', 'move', 'move', 'degree'] as const)) {
      case 'lead':
        return { kind: 'lead', peer };
      case 'move':
        return { kind: 'move', from: peer, to: this.#random.pick(hosts).name };
      case 'degree':
        return { kind: 'degree', prefix: this.#random.pick(prefixes), replicas: this.#random.pick(degrees) };
    }
  }
}
