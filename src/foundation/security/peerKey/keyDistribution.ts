import { keyRequestGapMsMax, orphanedMsMax } from '../limits.ts';
import type { AppHost } from './peerKeyFile.ts';

/** `refused`: applications run at the address of the requester. `postponed`: that is not known yet. */
export type Verdict = 'granted' | 'postponed' | 'refused';

/** The requests from one address while none of its peers runs. */
interface Wait {
  readonly sinceMs: number;
  readonly lastMs: number;
}

/** Returns the hosts that the record names for an IP address. */
export function hostsAt(address: string, hosts: readonly AppHost[]): readonly AppHost[] {
  return hosts.filter(({ addresses }) => addresses.includes(address));
}

/** KEY-3: withholds the peer key from the address of a host until its applications have ended. */
export class KeyDistribution {
  /** By the addresses of requesters. */
  readonly #waits = new Map<string, Wait>();

  /** `suspects`: the hosts at that address. `hasLiveHost`: the process of one of them exists. */
  judge(address: string, suspects: readonly AppHost[], hasLiveHost: boolean, nowMs: number): Verdict {
    for (const [other, { lastMs }] of this.#waits) if (nowMs - lastMs > keyRequestGapMsMax) this.#waits.delete(other);
    if (suspects.length === 0) return 'granted';

    if (hasLiveHost) {
      this.#waits.delete(address);
      return 'refused';
    }

    // The wait begins with the requests, not with the absence: a peer that was only cut off returns as its link heals.
    const sinceMs = this.#waits.get(address)?.sinceMs ?? nowMs;
    this.#waits.set(address, { sinceMs, lastMs: nowMs });
    return nowMs - sinceMs >= orphanedMsMax ? 'granted' : 'postponed';
  }
}
