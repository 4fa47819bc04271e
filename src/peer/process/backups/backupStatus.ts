import { folderBackupsOf } from '../../../management/autopilot/index.ts';
import type { BackupReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { backupCheckMs, policyMsMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { SystemPolicy } from '../records/index.ts';

/** Caches the state of the regular backups on every peer, so that the status needs no majority. */
export class BackupStatus {
  /** Undefined if the policy asks for none, or has not been read yet. */
  report: BackupReport | undefined;
  readonly #records: RecordStore;
  readonly #policy: SystemPolicy;
  readonly #timer: NodeJS.Timeout;

  constructor(records: RecordStore, policy: SystemPolicy) {
    this.#records = records;
    this.#policy = policy;
    this.#timer = setInterval(() => void this.read(), backupCheckMs / 2).unref();
  }

  stop(): void {
    clearInterval(this.#timer);
  }

  /** Returns null if the policy asks for none, and undefined if the store does not answer. */
  async read(): Promise<BackupReport | null | undefined> {
    const policy = await this.#policy.read(policyMsMax);
    if (!policy.ok) return undefined;

    const everyMs = folderBackupsOf(policy.value?.values.backup)?.everyMs;
    if (everyMs === undefined) {
      this.report = undefined;
      return null;
    }

    const found = await this.#records.get(systemRecords.backups);
    if (!found.ok) return undefined;

    const { saved, failed } = found.value ?? {};

    // A time in the future comes from a wrong clock, and proves no recent backup.
    const ageMs = Math.abs(Date.now() - (saved?.atMs ?? policy.value!.atMs));
    const isOverdue = ageMs > 2 * everyMs + (saved?.tookMs ?? 0);
    this.report = { ...(saved && { savedAtMs: saved.atMs }), ...(failed && { failed }), isOverdue };
    return this.report;
  }
}
