import { AssertionError } from '../../base/index.ts';
import type { Occupation, OccupyOptions } from '../occupation.ts';
import type { Instance } from './instance.ts';

/** Work that blocks one component, as the runtime stores it. */
export class RuntimeOccupation implements Occupation {
  readonly #instance: Instance;
  readonly #work: string;
  readonly #event: unknown;
  readonly #hooks: (() => void)[] = [];

  constructor(instance: Instance, work: string, event: unknown, { withinMs }: OccupyOptions) {
    this.#instance = instance;
    this.#work = work;
    this.#event = event;
    instance.occupy(this);
    if (withinMs === undefined) return;

    instance.system.after(withinMs, () =>
      this.fail(new AssertionError(`${instance.path} has been blocked by ${work} for more than ${withinMs} ms`)),
    );
  }

  get isOver(): boolean {
    return this.#instance.occupation !== this;
  }

  end(then: () => void): void {
    if (this.isOver) return;
    this.#instance.finishWork({ component: this.#instance, name: this.#work, run: then }, this.#event);
  }

  fail(error: unknown): void {
    this.end(() => {
      throw error;
    });
  }

  onDismissed(hook: () => void): void {
    this.#hooks.push(hook);
  }

  dismiss(): void {
    for (const hook of this.#hooks) hook();
  }
}
