import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import type { AuditReport } from '../../../management/httpApi/index.ts';
import type { AuditEvent } from '../../../redis/gateway/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { auditEntriesMax, auditEveryMs, auditPeriodMs, auditWaitingMax } from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { FrequentEvents } from './frequentEvents.ts';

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
  readonly #printed = new Set<string>();
  #waiting = new Map<string, AuditReport>();
  #frequent = new FrequentEvents();
  #periodEndMs = performance.now() + auditPeriodMs;

  constructor(records: RecordStore, peer: string, log: Log) {
    this.#records = records;
    this.#peer = peer;
    this.#log = log;
    this.#timer = setInterval(() => void this.#write(), auditEveryMs).unref();
  }

  /** Equal events within a second become one entry. If very many wait, new ones are only in the log. */
  note(event: AuditEvent): void {
    this.#print(event);
    if (this.#frequent.admit(event)) this.#enqueue(event, 1);
  }

  /** Returns the last entries, or those before the one with a number, the newest first. */
  async read(limit: number, before?: number): Promise<Result<readonly AuditReport[], string>> {
    const end = before !== undefined && { to: auditEvents.numbered(before).name };
    const page = await this.#records
      .byName(auditEvents.codec)
      .range({ prefix: auditEvents.prefix, ...end, reverse: true, limit });
    if (!page.ok) return failure(page.error.message);

    return success(page.value.entries.map(({ key, value }) => ({ ...value, number: Number(auditEvents.idOf(key)) })));
  }

  close(): void {
    clearInterval(this.#timer);
  }

  #enqueue({ user, host, what }: AuditEvent, added: number): void {
    const name = JSON.stringify([user, host, what]);
    const known = this.#waiting.get(name);
    if (known === undefined && this.#waiting.size >= auditWaitingMax) return;

    const times = (known?.times ?? 0) + added;
    this.#waiting.set(name, { user, host, what, atMs: Date.now(), peer: this.#peer, times });
  }

  #endPeriod(): void {
    for (const { event, times } of this.#frequent.withheld) this.#enqueue(event, times);

    this.#frequent = new FrequentEvents();
    this.#periodEndMs = performance.now() + auditPeriodMs;
  }

  /** Equal events within a second become one line. */
  #print({ what, user, host }: AuditEvent): void {
    const line = `${what} by ${user || 'nobody'} from ${host}`;
    if (this.#printed.has(line)) return;

    if (this.#printed.size < auditWaitingMax) this.#printed.add(line);
    this.#log.note('info', 'audit', () => line);
  }

  async #write(): Promise<void> {
    this.#printed.clear();
    if (performance.now() >= this.#periodEndMs) this.#endPeriod();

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

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    auditEvents: AuditReport;
  }
}
