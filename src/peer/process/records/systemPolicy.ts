import { setTimeout } from 'node:timers/promises';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { documentOf, withProtectionsOf } from '../../../management/autopilot/document/index.ts';
import type { GivenSettings, PolicyRecord } from '../../../management/autopilot/index.ts';
import type { Store, StoreError } from '../../../sdk/client/index.ts';
import { isReservedCell } from '../../../store/cell/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { policyMsMax } from '../core/limits.ts';
import type { Root } from '../core/root.ts';

export interface PolicyChange {
  readonly before: PolicyRecord | undefined;
  readonly now: PolicyRecord;
}

type PolicyHost = Pick<Root, 'records' | 'state' | 'send' | 'loops'>;

const { name: policyName, codec } = systemRecords.policy;

/** Reads and sets the policy of the system. A failure says why the policy is not available. */
export class SystemPolicy {
  /** The settings that options of this peer give a value. */
  readonly options: GivenSettings;
  /** The values of the policy at the last successful read; undefined before it. */
  lastValues: GivenSettings | undefined;
  /** Called after each successful read. Each peer reads the policy every few seconds. */
  onRead = (_values: GivenSettings): void => undefined;
  readonly #root: PolicyHost;
  readonly #peer: string;
  readonly #records: Store<string, PolicyRecord>;

  /** `peer`: the name of this peer. */
  constructor(root: PolicyHost, peer: string, options: GivenSettings) {
    this.#root = root;
    this.#peer = peer;
    this.options = options;
    this.#records = root.records.byName(codec);
  }

  /** Returns undefined if no policy was set yet. */
  async read(timeoutMs: number): Promise<Result<PolicyRecord | undefined, string>> {
    const found = await Promise.race([this.#records.get(policyName), setTimeout(timeoutMs, undefined, { ref: false })]);
    if (found?.ok) {
      this.lastValues = found.value?.value.values ?? {};
      this.onRead(this.lastValues);
      return success(found.value?.value);
    }
    // Without a cell for the records there is no policy.
    return (await hasRecordCell(this.#root))
      ? failure(found === undefined ? noAnswer : reasonOf(found.error))
      : success(undefined);
  }

  /**
   * Stores a document with the values that it sets. The same text again changes nothing. `conflict`: the stored policy
   * does not have the expected version.
   */
  async write(
    text: string,
    values: GivenSettings,
    expected?: number,
  ): Promise<Result<PolicyChange | 'conflict', string>> {
    const stored = await this.#records.transact(async (tx) => {
      const before = await tx.get(policyName);
      if (before?.text === text) return { before, now: before };
      if (expected !== undefined && expected !== (before?.version ?? 0)) return 'conflict' as const;

      const now = { version: (before?.version ?? 0) + 1, text, values, atMs: Date.now(), by: this.#peer };
      tx.put(policyName, now);
      return { before, now };
    });
    // The loops of the other peers read the policy every few seconds.
    this.#root.send(this.#root.loops.refresh);
    if (stored.ok) return stored;
    return failure((await hasRecordCell(this.#root)) ? reasonOf(stored.error) : noRecordCell);
  }

  /** Stores a policy from a backup. It ends no backups, alerts or DNS of this system. Returns lines for the operator. */
  async restore(text: string, restored: GivenSettings): Promise<Result<readonly string[], string>> {
    const current = await this.read(policyMsMax);
    if (!current.ok) return current;

    const { values, kept } = withProtectionsOf(current.value?.values ?? {}, restored);
    const stored = await this.write(kept.length === 0 ? text : documentOf(values, []), values);
    if (!stored.ok) return stored;

    return success(kept.length === 0 ? [] : [`The policy keeps its present settings for ${kept.join(', ')}.`]);
  }
}

/** Whether this peer knows a cell for the system's own records. */
export async function hasRecordCell(root: Pick<Root, 'state'>): Promise<boolean> {
  // After a restart a cell without a majority is known by its replica alone.
  const { cells, replicas } = await root.state();
  return [...cells, ...replicas].some(isReservedCell);
}

const noAnswer = "the cell of the system's own records does not answer. selfman status shows its members";
export const noRecordCell =
  'the system has no cell for its own records yet. It makes one when all its peers run this version or a newer one';

function reasonOf({ kind, message }: StoreError): string {
  return kind === 'unknown' ? 'the answer did not arrive in time, and the policy may have been stored' : message;
}
