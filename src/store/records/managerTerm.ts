import { type Check, putOf, type RecordClient } from './recordClient.ts';
import type { RecordRef } from './recordRef.ts';
import type { ManagerRecord } from './systemRecords.ts';

/** The fencing token of a manager: a transaction that checks it fails after another peer has taken over. */
export interface Fence extends Check {
  readonly record: RecordRef<ManagerRecord>;
  readonly term: number;
}

/**
 * The term of the peer that does some work for the whole system: the leader of the reserved cell. A new manager raises
 * the term in a record, and each of its writes checks that record. So a write of a former manager fails, however late
 * it arrives (AUTO-2, HOST-1).
 */
export class ManagerTerm {
  readonly #records: RecordClient;
  readonly #record: RecordRef<ManagerRecord>;
  readonly #peer: string;
  #fence: Fence | undefined;

  constructor(records: RecordClient, record: RecordRef<ManagerRecord>, peer: string) {
    this.#records = records;
    this.#record = record;
    this.#peer = peer;
  }

  /** The token of the term that this peer acquired last. Another peer may have taken over since. */
  get fence(): Fence | undefined {
    return this.#fence;
  }

  /** Confirms the term of this peer, or begins a new one. `done` gets undefined if neither was possible. */
  acquire(done: (fence: Fence | undefined) => void): void {
    const record = this.#record;
    this.#records.get([record], (found) => {
      if (found === undefined) return done(undefined);

      const [{ value, version }] = found;
      if (version === this.#fence?.version) return done(this.#fence);

      const term = (value?.term ?? 0) + 1;
      const commands = [putOf(record, { peer: this.#peer, term })];
      const checks = [{ key: record.key, version }];
      this.#records.call({ kind: 'transaction', checks, ranges: [], commands }, (answer) => {
        const written = answer?.kind === 'executed' ? answer.answers[0] : undefined;
        this.#fence = written?.kind === 'ok' ? { record, term, version: written.version } : undefined;
        done(this.#fence);
      });
    });
  }

  release(): void {
    this.#fence = undefined;
  }
}
