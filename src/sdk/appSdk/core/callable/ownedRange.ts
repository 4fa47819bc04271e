import type { Key } from '../../../../foundation/base/index.ts';
import { Activation } from './activation/activation.ts';
import type { ActivationHost, TypeHost } from './activation/activationHost.ts';
import { RangeKeys, sortable } from './keys.ts';
import { Outbox } from './outbox.ts';
import { TimerIndex } from './timerIndex.ts';

/** The proof that an instance owns a range. */
export interface Claim {
  readonly range: number;
  /** The number of the decision that gave it the range. */
  readonly token: number;
  /** The version that it wrote to the fence. */
  readonly version: number;
}

/** A range for as long as this instance owns it: its awake components, its timers and its undelivered messages. */
export class OwnedRange implements ActivationHost {
  readonly type: TypeHost;
  readonly claim: Claim;
  readonly keys: RangeKeys;
  readonly fence: { readonly key: Key; readonly version: number };
  readonly outbox: Outbox;
  readonly timers: TimerIndex;
  readonly activations = new Map<string, Activation>();
  readonly sinceMs: number;
  load: number;
  isMoving = false;
  readonly #onClosed: () => void;
  readonly #stampPrefix: string;
  #stamps = 0;

  constructor(type: TypeHost, claim: Claim, load: number, onClosed: () => void) {
    this.type = type;
    this.claim = claim;
    this.sinceMs = type.services.host.steadyMs();
    this.load = load;
    this.#onClosed = onClosed;
    this.#stampPrefix = sortable(claim.version);

    this.keys = new RangeKeys(type.name, claim.range);
    this.fence = { key: this.keys.fence, version: claim.version };
    this.outbox = new Outbox(type.services, this.keys, (text) => type.onProblem(text));
    this.timers = new TimerIndex(type.services.host, this.keys, {
      hasRoom: () => !this.isMoving && type.hasRoom,
      onDue: (name, key) => this.wake(name).onTimerDue(key),
    });
  }

  get isQuiet(): boolean {
    return [...this.activations.values()].every(({ isIdle }) => isIdle);
  }

  wake(name: string): Activation {
    const awake = this.activations.get(name);
    if (awake !== undefined) return awake;

    const activation = new Activation(this, name);
    this.activations.set(name, activation);
    return activation;
  }

  nextStamp(): string {
    return this.#stampPrefix + sortable(++this.#stamps);
  }

  onAsleep(name: string): void {
    this.activations.delete(name);
  }

  close(): void {
    this.#onClosed();
    this.outbox.close();
    this.timers.close();
    for (const activation of this.activations.values()) activation.close();
  }
}
