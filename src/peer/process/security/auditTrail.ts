import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import type { AuditProblem, AuditReport } from '../../../management/httpApi/index.ts';
import type { AuditEvent } from '../../../redis/gateway/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import {
  auditEntriesMax,
  auditEveryMs,
  auditOpenMs,
  auditPeriodMs,
  auditTextLengthMax,
  auditWaitingMax,
} from '../core/limits.ts';
import type { RecordStore } from '../core/recordStore.ts';
import { FrequentEvents } from './frequentEvents.ts';

const { auditEvents, auditCount } = systemRecords;

/** An entry that waits to be written. It has a number if it replaces its stored version. */
interface Pending {
  entry: AuditReport;
  number?: number | undefined;
}

/** A request whose outcome is not known yet. */
interface OpenRequest {
  readonly event: AuditEvent;
  readonly begunMs: number;
  /** Its entry, once it has run long enough to get one. */
  pending?: Pending;
}

/** Reports the outcome of a request. Only the first call counts. */
export type AuditEnd = (problem: AuditProblem | undefined) => void;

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
  /** The requests that have no entry yet. */
  readonly #open = new Set<OpenRequest>();
  /** Equal events share a key. The entry of an open request is its own key, because it may still change. */
  #waiting = new Map<string | Pending, Pending>();
  #isWriting = false;
  #frequent = new FrequentEvents();
  #periodEndMs = performance.now() + auditPeriodMs;

  constructor(records: RecordStore, peer: string, log: Log) {
    this.#records = records;
    this.#peer = peer;
    this.#log = log;
    this.#timer = setInterval(() => void this.#write(), auditEveryMs).unref();
  }

  /** Equal events within a second become one entry. If very many wait, new ones are only in the log. */
  note(given: AuditEvent): void {
    const event = printable(given);

    this.#print(event);
    if (this.#frequent.admit(event)) this.#enqueue(event, 1);
  }

  /**
   * Records a request that has begun. A short one is noted with its outcome, so that refusals can be thinned. A longer one
   * is written while it runs, because its peer may die, and a problem is added to that entry.
   */
  begin(given: AuditEvent): AuditEnd {
    const request: OpenRequest = { event: printable(given), begunMs: performance.now() };
    let isEnded = false;

    this.#print(request.event);
    this.#open.add(request);

    return (problem) => {
      if (!isEnded) this.#end(request, problem);
      isEnded = true;
    };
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

  #end(request: OpenRequest, problem: AuditProblem | undefined): void {
    const event = { ...request.event, problem };
    if (problem !== undefined) this.#print(event);

    const hasNoEntry = this.#open.delete(request);
    if (hasNoEntry && this.#frequent.admit(event)) this.#enqueue(event, 1);

    const { pending } = request;
    if (pending === undefined || problem === undefined) return;

    pending.entry = { ...pending.entry, problem };
    this.#wait(pending, pending);
  }

  #enqueue(event: AuditEvent, added: number): void {
    const name = JSON.stringify([event.user, event.host, event.what, event.action, event.problem]);
    const times = (this.#waiting.get(name)?.entry.times ?? 0) + added;

    this.#wait(name, { entry: this.#entryOf(event, times) });
  }

  #enqueueLongRequests(): void {
    for (const request of this.#open) {
      if (performance.now() - request.begunMs < auditOpenMs) return;

      this.#open.delete(request);
      if (!this.#frequent.admit(request.event)) continue;

      request.pending = { entry: this.#entryOf(request.event, 1) };
      this.#wait(request.pending, request.pending);
    }
  }

  #entryOf({ user, host, what, action, problem }: AuditEvent, times: number): AuditReport {
    return { user, host, what, action, problem, atMs: Date.now(), peer: this.#peer, times };
  }

  #wait(key: string | Pending, pending: Pending): void {
    if (this.#waiting.has(key) || this.#waiting.size < auditWaitingMax) this.#waiting.set(key, pending);
  }

  #endPeriod(): void {
    for (const { event, times } of this.#frequent.withheld) this.#enqueue(event, times);

    this.#frequent = new FrequentEvents();
    this.#periodEndMs = performance.now() + auditPeriodMs;
  }

  /** Equal events within a second become one line. */
  #print({ what, user, host, problem }: AuditEvent): void {
    const line = `${what} by ${user || 'nobody'} from ${host}${problem === undefined ? '' : ` (problem: ${problem})`}`;
    if (this.#printed.has(line)) return;

    if (this.#printed.size < auditWaitingMax) this.#printed.add(line);
    this.#log.note('info', 'audit', () => line);
  }

  async #write(): Promise<void> {
    this.#printed.clear();
    if (performance.now() >= this.#periodEndMs) this.#endPeriod();

    this.#enqueueLongRequests();

    // One batch at a time: an entry must have its number before it is written again.
    const batch = [...this.#waiting];
    if (batch.length === 0 || this.#isWriting) return;

    this.#waiting = new Map();
    this.#isWriting = true;
    const isStored = await this.#store(batch.map(([, pending]) => pending));
    this.#isWriting = false;

    // They are retried with the next batch.
    if (!isStored) this.#waiting = new Map([...batch, ...this.#waiting].slice(0, auditWaitingMax));
  }

  /** Writes the entries in one transaction, and gives them their numbers. */
  async #store(batch: readonly Pending[]): Promise<boolean> {
    const numbers = new Map<Pending, number>();

    const written = await this.#records.transact(async (tx) => {
      let count = (await tx.get(auditCount)) ?? 0;

      for (const pending of batch) {
        const number = pending.number ?? ++count;
        numbers.set(pending, number);

        // Newer entries may have replaced the entry of a long request.
        if (number > count - auditEntriesMax) tx.put(auditEvents.numbered(number), pending.entry);
        if (pending.number === undefined && number > auditEntriesMax)
          tx.delete(auditEvents.numbered(number - auditEntriesMax));
      }

      tx.put(auditCount, count);
    });

    if (written.ok) for (const [pending, number] of numbers) pending.number = number;
    return written.ok;
  }
}

/** Clients choose parts of the texts, which terminals and logs show. */
function printable(event: AuditEvent): AuditEvent {
  const clean = (text: string): string => text.slice(0, auditTextLengthMax).replace(/[\p{Cc}\p{Cf}]/gu, '?');

  return { ...event, what: clean(event.what), action: event.action && clean(event.action) };
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    auditEvents: AuditReport;
  }
}
