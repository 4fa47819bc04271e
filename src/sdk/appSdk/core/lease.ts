import { keyAfter } from '../../../foundation/base/index.ts';
import type { Work } from '../../../store/command/index.ts';
import type { AppHost } from './appHost.ts';
import { renewalsPerLease } from './limits.ts';
import { leaseKey, putJson } from './records.ts';

/** The check that a lease exists, or that it does not. Its version changes with each renewal, so it is counted. */
export function leaseCheck(holder: string, exists: boolean): Work['ranges'][number] {
  const from = leaseKey(holder);
  return { from, to: keyAfter(from), count: exists ? 1 : 0, newestVersion: Number.MAX_SAFE_INTEGER };
}

/** The expiring key by which an instance shows that it is alive. After it has expired, the instance takes a new id. */
export class Lease {
  id: string;
  readonly #host: AppHost;
  readonly #instance: string;
  readonly #leaseMs: number;
  /** When the last successful write was sent; undefined until the key exists. */
  #renewedMs: number | undefined;
  #cancel: (() => void) | undefined;
  #isEnded = false;

  constructor(host: AppHost, instance: string, leaseMs: number) {
    this.#host = host;
    this.#instance = instance;
    this.#leaseMs = leaseMs;
    this.id = this.#newId();
  }

  /** Whether the lease still lasts by this instance's clock. Commits do not rely on it: the store checks the key. */
  get isValid(): boolean {
    return !this.#isEnded && this.#host.steadyMs() < (this.#renewedMs ?? Number.NEGATIVE_INFINITY) + this.#leaseMs;
  }

  /** Writes the key, and keeps renewing it. `done` is called after the first attempt. */
  renew(done: (isValid: boolean) => void = () => {}): void {
    const sentMs = this.#host.steadyMs();
    const when = { kind: this.#renewedMs === undefined ? 'always' : 'present' } as const;
    const expiry = { kind: 'after', afterMs: this.#leaseMs } as const;
    this.#host.call({ ...putJson(leaseKey(this.id), true), when, expiry }, (answer) => {
      if (this.#isEnded) return;

      const isRenewed = answer?.kind === 'ok';
      if (isRenewed) this.#renewedMs = sentMs;
      if (answer?.kind === 'notDone') {
        this.id = this.#newId();
        this.#renewedMs = undefined;
      }

      const everyMs = this.#leaseMs / renewalsPerLease;
      this.#cancel = this.#host.after(isRenewed ? everyMs : everyMs / 10, () => this.renew(), Infinity);
      done(isRenewed);
    });
  }

  /** Deletes the key, so that others take over at once. */
  end(done: () => void): void {
    this.#isEnded = true;
    this.#cancel?.();
    this.#host.call({ kind: 'delete', keys: [leaseKey(this.id)] }, done);
  }

  #newId(): string {
    return `${this.#instance}~${this.#host.uniqueText()}`;
  }
}
