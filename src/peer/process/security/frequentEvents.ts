import type { AuditEvent } from '../../../redis/gateway/index.ts';
import { auditedLoginsMax, auditWaitingMax } from '../core/limits.ts';

export interface CountedEvent {
  readonly event: AuditEvent;
  readonly times: number;
}

const otherLogins: AuditEvent = { user: '', host: 'further addresses', what: 'failed login' };

/** Counts failed logins and connections during one period, so that they do not push other entries out of the trail. */
export class FrequentEvents {
  /** The repetitions after the first one, by the JSON of the event. */
  readonly #repeats = new Map<string, CountedEvent>();
  #logins = 0;

  /** Returns whether the event gets an entry now. Otherwise it is counted. */
  admit(event: AuditEvent): boolean {
    if (event.kind === undefined) return true;

    const name = JSON.stringify(event);
    if (this.#repeats.has(name)) {
      this.#count(event);
      return false;
    }

    if (event.kind === 'failedLogin' && ++this.#logins > auditedLoginsMax) {
      this.#count(otherLogins);
      return false;
    }

    if (this.#repeats.size < auditWaitingMax) this.#repeats.set(name, { event, times: 0 });
    return true;
  }

  /** The events that got no entry. */
  get withheld(): readonly CountedEvent[] {
    return [...this.#repeats.values()].filter(({ times }) => times > 0);
  }

  #count(event: AuditEvent): void {
    const name = JSON.stringify(event);

    this.#repeats.set(name, { event, times: (this.#repeats.get(name)?.times ?? 0) + 1 });
  }
}
