import type { Key } from '../../../foundation/base/index.ts';
import type { CommandOf } from '../../command/index.ts';
import { validateKey } from '../../state/index.ts';
import { keysReservedMax, reservationLeaseMs } from '../limits.ts';
import type { Preparation, PreparationHost } from './preparation.ts';

/** The reservations with which a call keeps other writers from its keys between its read and its commit. */
export class ReservedKeys {
  readonly #host: PreparationHost;
  readonly #preparation: Preparation;
  readonly #label: string;
  readonly #leaseMs: number;
  /** Its age among holders of reservations. It is kept over all attempts, so that the call wins in the end. */
  readonly #sinceMs: number;
  #holder = '';
  #keys: readonly Key[] = [];

  /** `label` names the holder for those who wait. */
  constructor(host: PreparationHost, preparation: Preparation, label: string, leaseMs = reservationLeaseMs) {
    this.#leaseMs = leaseMs;
    this.#host = host;
    this.#preparation = preparation;
    this.#label = label;
    this.#sinceMs = host.logMs;
  }

  /** In a transaction, these let the writes pass the call's own reservations. */
  get renewals(): readonly CommandOf<'renew'>[] {
    return this.#keys.map((key) => this.#renewal(key));
  }

  /** Replaces the reservations. `then` gets the keys that are within the limits. */
  reserve(keys: readonly Key[], then: (reserved: readonly Key[]) => void): void {
    this.release();
    this.#holder = this.#host.newId();
    this.#keys = keys.filter((key) => validateKey(key, this.#host.level) === undefined).slice(0, keysReservedMax);
    this.#ask(this.#keys, then);
  }

  /** A release that is lost is made up for by the end of the lease. */
  release(): void {
    const untilMs = this.#host.nowMs + this.#leaseMs;
    for (const key of this.#keys) this.#host.ask({ kind: 'release', key, holder: this.#holder }, untilMs, () => {});
    this.#keys = [];
  }

  /** Wait-die: the call keeps its keys while it waits for younger holders, and releases them for an older one. */
  #ask(keys: readonly Key[], then: (reserved: readonly Key[]) => void): void {
    const own = { kind: 'reserve', label: this.#label, sinceMs: this.#sinceMs } as const;
    const commands = keys.map((key) => ({ ...this.#renewal(key), ...own }));

    this.#preparation.askAll(commands, (answers) => {
      const obstacles = answers.map((answer) => (answer.kind === 'reserved' ? answer.obstacle : undefined));
      const all = this.#keys;
      const refused = keys.filter((_, i) => obstacles[i] !== undefined);
      if (refused.length === 0) return then(all);
      if (obstacles.every((one) => one === undefined || one.sinceMs > this.#sinceMs))
        return this.#preparation.pause(() => this.#ask(refused, then));

      this.release();
      this.#preparation.pause(() => this.reserve(all, then));
    });
  }

  #renewal(key: Key): CommandOf<'renew'> {
    return { kind: 'renew', key, holder: this.#holder, isExclusive: true, leaseMs: this.#leaseMs };
  }
}
