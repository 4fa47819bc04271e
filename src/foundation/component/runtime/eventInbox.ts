import { AssertionError, assert } from '../../base/index.ts';
import { parkedEventsMax } from '../limits.ts';
import { Backlog } from './backlog.ts';
import type { Instance } from './instance.ts';
import type { RuntimeOccupation } from './runtimeOccupation.ts';
import type { Listener } from './runtimePort.ts';

/** The events that wait for a blocked component, and the work that blocks it. Most components never need one. */
export class EventInbox {
  dropped = 0;
  readonly #owner: Instance;
  readonly #backlog = new Backlog();
  /** Represents the waiting events in the ready queue. */
  readonly #oldest: Listener;
  #isOldestDue = false;
  #occupation: RuntimeOccupation | undefined = undefined;

  constructor(owner: Instance) {
    this.#owner = owner;
    this.#oldest = { component: owner, name: 'what waits', run: () => {} };
  }

  get occupation(): RuntimeOccupation | undefined {
    return this.#occupation;
  }

  get waiting(): number {
    return this.#backlog.length;
  }

  /** No work blocks the component, and no older event waits. */
  get isFree(): boolean {
    return this.#occupation === undefined && this.#backlog.length === 0;
  }

  /** Keeps an event until the component can handle it. */
  enqueue(listener: Listener, event: unknown): void {
    if (listener === this.#oldest) this.#handleOldest();
    else if (this.#backlog.length < parkedEventsMax) this.#backlog.push({ listener, event });
    else if (this.#occupation === undefined) this.dropped++;
    else this.#overrun(listener, event);
  }

  /** Blocks the component: all events wait until this work ends. */
  occupy(occupation: RuntimeOccupation): void {
    assert(this.#occupation === undefined, () => `${this.#owner.path} is already blocked by other work`);
    this.#occupation = occupation;
  }

  /** The work ended: handles its result first, then the waiting events. */
  resume(listener: Listener, event: unknown): void {
    this.#occupation = undefined;
    this.#backlog.unshift({ listener, event });
    this.handleBacklog();
  }

  /** Aborts the work, because the component was restarted or killed. */
  dismiss(): void {
    const occupation = this.#occupation;
    this.#occupation = undefined;
    occupation?.dismiss();
  }

  /**
   * Waiting events go ahead of everything in the ready queue, which arrived later. They are handled one at a time,
   * because each can block the component again.
   */
  handleBacklog(): void {
    const isWaiting = this.#owner.state !== 'active' || this.#occupation !== undefined;
    if (isWaiting || this.#isOldestDue || this.#backlog.length === 0) return;
    this.#isOldestDue = true;
    this.#owner.system.enqueueFirst(this.#oldest, undefined);
  }

  #handleOldest(): void {
    this.#isOldestDue = false;
    if (this.#owner.state !== 'active' || this.#occupation !== undefined) return;
    const waiting = this.#backlog.shift();
    if (waiting !== undefined) this.#owner.system.handle(waiting.listener, waiting.event);
    this.handleBacklog();
  }

  #overrun(listener: Listener, event: unknown): void {
    const { path } = this.#owner;
    const error = new AssertionError(`${path} is blocked and ${parkedEventsMax} events already wait for it`);
    this.#owner.fail({ path, event: listener.name, payload: event, error });
  }
}
