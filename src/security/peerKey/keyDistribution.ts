import { keyRequestGapMsMax, orphanedMsMax } from '../limits.ts';
import { isOnAnyMachine } from './machineAddresses.ts';
import type { AppHost } from './peerKeyFile.ts';

/** `refused`: applications run at the address of the requester. `postponed`: their peer has stopped, but they may live. */
export type Verdict = 'granted' | 'postponed' | 'refused';

/** The requests from one address while none of its peers runs. */
interface Wait {
  readonly sinceMs: number;
  readonly lastMs: number;
}

/** Returns the hosts whose applications can connect from an IP address. */
export function hostsAt(address: string, hosts: readonly AppHost[]): readonly AppHost[] {
  return isOnAnyMachine(address) ? hosts : hosts.filter(({ addresses }) => addresses.includes(address));
}

/** KEY-3: decides which requesters get the peer key over the network. None of them is an application. */
export class KeyDistribution {
  /** By the addresses of requesters. */
  readonly #waits = new Map<string, Wait>();

  /** `isRunning` gets the id of a peer. */
  judge(address: string, hosts: readonly AppHost[], isRunning: (peer: string) => boolean, nowMs: number): Verdict {
    for (const [other, { lastMs }] of this.#waits) if (nowMs - lastMs > keyRequestGapMsMax) this.#waits.delete(other);

    const suspects = hostsAt(address, hosts);
    if (suspects.length === 0) return 'granted';

    // One entry for all local addresses bounds the table.
    const name = isOnAnyMachine(address) ? 'local' : address;
    if (suspects.some(({ peer }) => isRunning(peer))) {
      this.#waits.delete(name);
      return 'refused';
    }

    // The wait begins with the requests, not with the absence: a peer that was only cut off returns as its link heals.
    const sinceMs = this.#waits.get(name)?.sinceMs ?? nowMs;
    this.#waits.set(name, { sinceMs, lastMs: nowMs });
    return nowMs - sinceMs >= orphanedMsMax ? 'granted' : 'postponed';
  }
}
