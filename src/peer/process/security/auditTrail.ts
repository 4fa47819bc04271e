import { failure, type Result, success } from '../../../base/index.ts';
import type { AuditEvent } from '../../../gateway/index.ts';
import type { AuditReport } from '../../../httpApi/index.ts';
import { systemRecords } from '../../../records/index.ts';
import type { Log } from '../../../world/index.ts';
import { auditEntriesMax, auditEveryMs, auditWaitingMax, publicAuditEveryMs } from '../limits.ts';
import type { RecordStore } from '../records/recordStore.ts';

const { auditEvents, auditCount } = systemRecords;

/**
 * Records failed logins, machines that joined, and changes of users and of the system. Each event is a record of the
 * system, and a line in the log of the peer that saw it.
 */
export class AuditTrail {
  readonly #records: RecordStore;
  readonly #peer: string;
  readonly #log: Log;
  readonly #timer: NodeJS.Timeout;
  #waiting = new Map<string, AuditReport>();
  #nextPublicMs = 0;

  constructor(records: RecordStore, peer: string, log: Log) {
    this.#records = records;
    this.#peer = peer;
    this.#log = log;
    this.#timer = setInterval(() => void this.#write(), auditEveryMs).unref();
  }

  /** Equal events within a second become one entry. If very many wait, new ones are only in the log. */
  note(event: AuditEvent): void {
    const name = JSON.stringify(event);
    const known = this.#waiting.get(name);
    if (known === undefined) this.#print(event);
    if (known === undefined && this.#waiting.size >= auditWaitingMax) return;
    this.#waiting.set(name, { ...event, atMs: Date.now(), peer: this.#peer, times: (known?.times ?? 0) + 1 });
  }

  /** Anybody can cause these, and must not push the others out. So the trail gets one an hour, and the log all. */
  notePublic(event: AuditEvent): void {
    if (performance.now() < this.#nextPublicMs) return this.#print(event);

    this.#nextPublicMs = performance.now() + publicAuditEveryMs;
    this.note(event);
  }

  /** The last entries, the newest first. */
  async read(limit: number): Promise<Result<readonly AuditReport[], string>> {
    const page = await this.#records
      .byName(auditEvents.codec)
      .range({ prefix: auditEvents.prefix, reverse: true, limit });
    return page.ok ? success(page.value.entries.map(({ value }) => value)) : failure(page.error.message);
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #print({ what, user, host }: AuditEvent): void {
    this.#log.note('info', 'audit', () => `${what} by ${user || 'nobody'} from ${host}`);
  }

  async #write(): Promise<void> {
    const entries = [...this.#waiting];
    if (entries.length === 0) return;

    this.#waiting = new Map();
    const written = await this.#records.transact(async (tx) => {
      let number = (await tx.get(auditCount)) ?? 0;
      for (const [, entry] of entries) {
        tx.put(auditEvents.numbered(++number), entry);
        if (number > auditEntriesMax) tx.delete(auditEvents.numbered(number - auditEntriesMax));
      }
      tx.put(auditCount, number);
    });

    // They are retried with the next batch.
    if (!written.ok) this.#waiting = new Map([...entries, ...this.#waiting].slice(0, auditWaitingMax));
  }
}

declare module '../../../records/index.ts' {
  interface RecordValues {
    auditEvents: AuditReport;
  }
}
