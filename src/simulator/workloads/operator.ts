import type { Random } from '../../foundation/base/index.ts';
import type { CellReport } from '../../store/cell/index.ts';
import type { Command } from '../../store/command/index.ts';
import type { Step } from '../step.ts';
import { Actor, kindOf, type Subject } from './actor.ts';

/** A system that takes admin requests. */
export interface Administered extends Subject {
  leaders(): readonly CellReport[];
  readonly hosts: readonly { readonly name: string }[];
}

/**
 * Sends admin requests while everything else continues. Whether a seed has any, when and which is drawn from a
 * generator of its own, so that other draws of the seed stay the same.
 */
export abstract class Operator<S extends Step> extends Actor<Administered> {
  readonly #record: (step: S) => void;
  /** Maximum number of requests that `start` plans. */
  protected abstract readonly most: number;

  constructor(subject: Administered, record: (step: S) => void, random: Random) {
    super(subject, random);
    this.#record = record;
  }

  /** Draws how many requests the seed has, and when they are sent within the given time. */
  start(probability: number, withinMs: number): void {
    this.isRunning = true;
    if (!this.random.chance(probability)) return;
    const count = this.random.between(1, this.most);
    for (let i = 0; i < count; i++) this.plan(withinMs);
  }

  /** Sends the request of a step now. */
  abstract perform(step: S): void;

  /** Plans one request within the given time. */
  protected abstract plan(withinMs: number): void;

  protected recordAndPerform(step: S): void {
    this.#record(step);
    this.perform(step);
  }

  /** Sends a command, and adds it and its reply to the trace. */
  protected send(text: string, command: Command, timeoutMs: number, textOf = kindOf): void {
    this.subject.note('operator', 'asks', () => text);
    this.subject.ask(command, timeoutMs, (reply) =>
      this.subject.note('operator', 'told', () => `${text}: ${textOf(reply)}`),
    );
  }
}
