import { setTimeout } from 'node:timers/promises';
import { type GivenSettings, type PolicyRecord, policyJson, policyName } from '../../../autopilot/index.ts';
import { failure, type Result, success } from '../../../base/index.ts';
import { isReservedCell } from '../../../cell/index.ts';
import type { Store, StoreError } from '../../../client/index.ts';
import type { Hands } from '../root.ts';
import { recordName } from './recordStore.ts';

/** Reads and sets the policy of the system. A failure says why the policy is not available. */
export interface PolicyAdmin {
  /** Settings that options of this peer give a value. */
  readonly options: GivenSettings;
  /** Undefined if no policy was set yet. */
  read(patienceMs: number): Promise<Result<PolicyRecord | undefined, string>>;
  /** Stores a document with the values that it sets. The same text again changes nothing. */
  write(text: string, values: GivenSettings): Promise<Result<PolicyChange, string>>;
}

export interface PolicyChange {
  readonly before: PolicyRecord | undefined;
  readonly now: PolicyRecord;
}

type PolicyHands = Pick<Hands, 'records' | 'report' | 'refreshLoops'>;

/** The policy in the system's own records. */
export class SystemPolicy implements PolicyAdmin {
  readonly options: GivenSettings;
  readonly #hands: PolicyHands;
  readonly #peer: string;
  readonly #records: Store<string, PolicyRecord>;

  /** `peer`: the name of this peer. */
  constructor(hands: PolicyHands, peer: string, options: GivenSettings) {
    this.#hands = hands;
    this.#peer = peer;
    this.options = options;
    this.#records = hands.records.as(recordName, policyJson);
  }

  async read(patienceMs: number): Promise<Result<PolicyRecord | undefined, string>> {
    const found = await Promise.race([
      this.#records.get(policyName),
      setTimeout(patienceMs, undefined, { ref: false }),
    ]);
    if (found?.ok) return success(found.value?.value);
    // Without a cell for the records there is no policy.
    return (await hasRecordCell(this.#hands))
      ? failure(found === undefined ? noAnswer : reasonOf(found.error))
      : success(undefined);
  }

  async write(text: string, values: GivenSettings): Promise<Result<PolicyChange, string>> {
    const stored = await this.#records.transact(async (tx) => {
      const before = await tx.get(policyName);
      if (before?.text === text) return { before, now: before };
      const now = { version: (before?.version ?? 0) + 1, text, values, atMs: Date.now(), by: this.#peer };
      tx.put(policyName, now);
      return { before, now };
    });
    // The loops of the other peers read the policy every few seconds.
    this.#hands.refreshLoops();
    if (stored.ok) return stored;
    return failure((await hasRecordCell(this.#hands)) ? reasonOf(stored.error) : noRecordCell);
  }
}

/** Whether this peer knows a cell for the system's own records. */
export async function hasRecordCell(hands: Pick<Hands, 'report'>): Promise<boolean> {
  // After a restart a cell without a majority is known by its replica alone.
  const { cells, replicas } = await hands.report();
  return [...cells, ...replicas].some(isReservedCell);
}

const noAnswer = "the cell of the system's own records does not answer. selfman status shows its members";
export const noRecordCell =
  'the system has no cell for its own records yet. It makes one when all its peers run this version or a newer one';

function reasonOf({ kind, message }: StoreError): string {
  return kind === 'unknown' ? 'the answer did not arrive in time, and the policy may have been stored' : message;
}
