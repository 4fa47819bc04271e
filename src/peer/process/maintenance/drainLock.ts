import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, unreachable } from '../core/recordStore.ts';
import { drainLockMs } from './limits.ts';

/** DRAIN-3: one running peer at most is drained. The record of a peer that is switched off expires. */
export class DrainLock {
  readonly #records: RecordStore;
  readonly #name: string;
  #renewal: NodeJS.Timeout | undefined;
  #lastRenewal: Promise<unknown> | undefined;

  constructor(records: RecordStore, name: string) {
    this.#records = records;
    this.#name = name;
  }

  /** Takes the lock, or checks that this peer still has it. */
  async acquire(): Promise<Result<undefined, string>> {
    const taken = await this.#write();
    if (taken.ok) this.#renewal ??= setInterval(() => this.#renew(), drainLockMs / 3).unref();

    return taken;
  }

  /** If the store is unreachable, the record expires. */
  async release(): Promise<void> {
    this.letExpire();

    // It would write the record again after the deletion.
    await this.#lastRenewal;

    await this.#records.transact(async (tx) => {
      if ((await tx.get(systemRecords.drainedPeer)) === this.#name) tx.delete(systemRecords.drainedPeer);
    });
  }

  letExpire(): void {
    clearInterval(this.#renewal);
    this.#renewal = undefined;
  }

  #renew(): void {
    this.#lastRenewal = this.#write();
  }

  async #write(): Promise<Result<undefined, string>> {
    const holder = await this.#records.transact(async (tx) => {
      const name = (await tx.get(systemRecords.drainedPeer)) ?? this.#name;
      if (name === this.#name) tx.put(systemRecords.drainedPeer, name, { expiresAfterMs: drainLockMs });
      return name;
    });

    if (!holder.ok) return failure(unreachable);
    return holder.value === this.#name ? success(undefined) : failure(drainedText(holder.value));
  }
}

export function drainedText(peer: string): string {
  return `peer ${peer} is drained. Restart it, or run: selfman drain ${peer} --undo`;
}
