import { bansMax, toleratedRequests } from './limits.ts';

/** The reasons for which the peer of an instance refuses a request. */
type InstanceReason = 'share' | 'slow';

interface Limit {
  readonly reason: InstanceReason;
  readonly unansweredMax: number;
  readonly untilMs: number;
}

/** Remembers the clients that another peer has refused, so that their excess is not sent there only to be refused. */
export class RemoteRefusals {
  readonly #limits = new Map<string, Limit>();

  /** `unanswered`: the other requests of the client at that peer, for which it has room. */
  learn(client: string, reason: InstanceReason, unanswered: number, untilMs: number): void {
    const unansweredMax = reason === 'slow' ? 0 : Math.max(toleratedRequests, unanswered);
    this.#limits.delete(client);
    this.#limits.set(client, { reason, unansweredMax, untilMs });

    if (this.#limits.size > bansMax) this.#limits.delete(this.#limits.keys().next().value!);
  }

  /** Returns the limit that one more request would exceed. */
  exceededBy(client: string, unanswered: number, nowMs: number): Limit | undefined {
    const limit = this.#limits.get(client);
    return limit !== undefined && nowMs < limit.untilMs && unanswered >= limit.unansweredMax ? limit : undefined;
  }
}
