import { isRefusal } from '../../../management/httpApi/index.ts';
import type { AuditEvent } from '../../../redis/gateway/index.ts';
import { auditedLoginsMax, auditedRefusalsMax, auditWaitingMax } from '../core/limits.ts';

export interface CountedEvent {
  readonly event: AuditEvent;
  readonly times: number;
}

const otherLogins: AuditEvent = { user: '', host: 'further addresses', what: 'failed login' };

function otherRefusalsOf({ user, problem }: AuditEvent): AuditEvent {
  return { user, host: 'any address', what: 'further requests', action: 'run further operations', problem };
}

/** Counts failed logins, connections and problems during one period, so that they do not push other entries out of the trail. */
export class FrequentEvents {
  /** The repetitions after the first one, by the JSON of the event. */
  readonly #repeats = new Map<string, CountedEvent>();
  /** The number of different refusals, by user. */
  readonly #refusals = new Map<string, number>();
  #logins = 0;

  /** Returns whether the event gets an entry now. Otherwise it is counted. */
  admit(event: AuditEvent): boolean {
    if (event.kind === undefined && event.problem === undefined) return true;

    const name = JSON.stringify(event);
    if (this.#repeats.has(name)) {
      this.#count(event);
      return false;
    }

    if (event.kind === 'failedLogin' && ++this.#logins > auditedLoginsMax) {
      this.#count(otherLogins);
      return false;
    }

    if (isRefusal(event.problem) && this.#countRefusal(event.user) > auditedRefusalsMax) {
      this.#count(otherRefusalsOf(event));
      return false;
    }

    if (this.#repeats.size < auditWaitingMax) this.#repeats.set(name, { event, times: 0 });
    return true;
  }

  /** The events that got no entry. */
  get withheld(): readonly CountedEvent[] {
    return [...this.#repeats.values()].filter(({ times }) => times > 0);
  }

  /** Only known users and tokens are refused, which bounds the map. */
  #countRefusal(user: string): number {
    const count = (this.#refusals.get(user) ?? 0) + 1;
    this.#refusals.set(user, count);

    return count;
  }

  #count(event: AuditEvent): void {
    const name = JSON.stringify(event);

    this.#repeats.set(name, { event, times: (this.#repeats.get(name)?.times ?? 0) + 1 });
  }
}
