import type { Instance } from '../runtime/instance.ts';
import type { Runtime } from '../runtime/runtime.ts';
import type { RuntimeChannel } from '../runtime/runtimeChannel.ts';
import { subtreeOf, waitingWithin } from './subtree.ts';

/**
 * Lets components handle all pending events, while their channels to other components keep new ones. The components
 * become idle without losing events.
 */
export class Drain {
  readonly instances: ReadonlySet<Instance>;
  readonly #system: Runtime;
  readonly #held: RuntimeChannel[] = [];
  readonly #startedMs: number;
  readonly #drainMs: number;
  /** The time limit was exceeded. */
  isLate = false;

  constructor(system: Runtime, instances: readonly Instance[], drainMs: number) {
    this.instances = new Set(instances);
    this.#system = system;
    this.#startedMs = system.nowMs();
    this.#drainMs = drainMs;

    for (const instance of instances) {
      for (const channel of subtreeOf(instance).boundary) {
        if (channel.isHeld) continue;
        channel.hold();
        this.#held.push(channel);
      }
    }
  }

  get isDrained(): boolean {
    return this.waiting === 0;
  }

  /** Number of pending events, and of handlers registered for the end of the turn. */
  get waiting(): number {
    let waiting = 0;
    for (const instance of this.instances) {
      const subtree = subtreeOf(instance);
      waiting += waitingWithin(subtree) + this.#system.countTurnEnd(subtree.instances);
    }
    return waiting;
  }

  /** Number of events that the channels kept meanwhile. */
  get heldEvents(): number {
    return this.#held.reduce((sum, channel) => sum + channel.waiting, 0);
  }

  get lastedMs(): number {
    return this.#system.nowMs() - this.#startedMs;
  }

  get refusal(): string {
    const paths = [...this.instances].map(({ path }) => path).join(', ');
    return `${paths} did not come to rest in ${this.#drainMs} ms: ${this.waiting} events wait`;
  }

  /** Releases the kept events. */
  end(): void {
    for (const channel of this.#held) channel.resume();
  }
}

/** Changes that wait until their components are drained. */
export class PendingDrains {
  readonly #waiting = new Map<Drain, () => void>();

  add(drain: Drain, change: () => void): void {
    this.#waiting.set(drain, change);
  }

  /** Handles the time limit. The timer fires once, and can fire slightly before the clock reaches the limit. */
  expire(drain: Drain): void {
    drain.isLate = true;
    this.endDue();
  }

  /** Makes the changes whose components are idle, and ends those that took too long. */
  endDue(): void {
    for (const [drain, change] of this.#waiting) {
      if (!drain.isDrained && !drain.isLate) continue;
      this.#waiting.delete(drain);
      change();
    }
  }
}
