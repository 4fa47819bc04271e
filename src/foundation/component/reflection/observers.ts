import type { Instance } from '../runtime/instance.ts';
import type { Listener } from '../runtime/runtimePort.ts';

/** An object that is updated after changes. */
export interface Observer {
  /** Called with the components that changed since the last call; undefined if any may have changed. */
  refresh(touched: ReadonlySet<Instance> | undefined): void;
}

/** The observers of a system. It exists only while there are any. */
export class Observers {
  readonly #watches = new Set<Observer>();
  /** Something changed since the observers were last updated. */
  isStale = false;
  #touched: Set<Instance> | undefined = new Set();
  #observers = 0;
  #sinceMs = 0;
  /**
   * Number of events that each component handled while rates are observed. Removed components can be garbage-collected.
   */
  #handled: WeakMap<Instance, number> | undefined = undefined;

  readonly #onIdle: () => void;

  /** `onIdle` is called when the last observer is removed. */
  constructor(onIdle: () => void) {
    this.#onIdle = onIdle;
  }

  get isObserved(): boolean {
    return this.#handled !== undefined;
  }

  add(observer: Observer): () => void {
    this.#watches.add(observer);
    return this.#once(() => this.#watches.delete(observer));
  }

  /** Marks a component as changed; without one, any component may have changed. */
  touch(instance: Instance | undefined): void {
    if (instance === undefined) this.#touched = undefined;
    else this.#touched?.add(instance);
  }

  refresh(): void {
    if (!this.isStale) return;
    this.isStale = false;
    const touched = this.#touched;
    this.#touched = new Set();
    for (const observer of [...this.#watches]) if (this.#watches.has(observer)) observer.refresh(touched);
  }

  observe(nowMs: number): () => void {
    if (this.#observers++ === 0) {
      this.#sinceMs = nowMs;
      this.#handled = new WeakMap();
    }
    return this.#once(() => {
      if (--this.#observers === 0) this.#handled = undefined;
    });
  }

  #once(end: () => void): () => void {
    let isEnded = false;
    return () => {
      if (isEnded) return;
      isEnded = true;
      end();
      if (this.#watches.size === 0 && this.#observers === 0) this.#onIdle();
    };
  }

  count({ component }: Listener): void {
    if (component.state !== 'active') return;
    this.#handled?.set(component, (this.#handled.get(component) ?? 0) + 1);
  }

  rateOf(instance: Instance, nowMs: number): number | undefined {
    if (this.#handled === undefined) return undefined;
    const seconds = (nowMs - this.#sinceMs) / 1000;
    return seconds === 0 ? 0 : (this.#handled.get(instance) ?? 0) / seconds;
  }
}
