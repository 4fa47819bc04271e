import { randomUUID } from 'node:crypto';
import { isClosed, isSettling, withObstacle } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { sessionKeptMs, sessionRenewalMs } from '../core/limits.ts';
import { type RecordStore, type RecordTransaction, unreachable } from '../core/recordStore.ts';

const { apps, sessions } = systemRecords;

interface Lease {
  readonly id: string;
  readonly renewal: NodeJS.Timeout;
  users: number;
}

/** Returns a clause about a command or a connection of an operator that is open. */
export async function openSessionOf(tx: RecordTransaction, app: string): Promise<string | undefined> {
  return [...(await tx.list(sessions.below(`${app}/`))).values()][0];
}

/** POINT-2: notes the commands and connections of operators on this peer, because they can write at any time. */
export class AppSessions {
  readonly #records: RecordStore;
  /** By application. */
  readonly #leases = new Map<string, Lease>();

  constructor(records: RecordStore) {
    this.#records = records;
  }

  /** Returns the function that ends the session. `clause`: such as `selfman proxy was open`. */
  async open(name: string, clause: string): Promise<Result<() => void, string>> {
    const lease = this.#leases.get(name) ?? this.#newLease(name, clause);
    const close = (): void => this.#close(name, lease);
    lease.users++;

    const noted = await this.#records.transact(async (tx) => {
      const app = await tx.get(apps.at(name));
      if (app !== undefined && isClosed(app) && isSettling(app))
        return `the data of ${name} is being restored. Try again after that`;

      if (app !== undefined && isClosed(app)) tx.put(apps.at(name), withObstacle(app, clause));
      tx.put(sessions.at(lease.id), clause, { expiresAfterMs: sessionKeptMs });
      return undefined;
    });
    if (noted.ok && noted.value === undefined) return success(close);

    close();
    return failure(noted.ok ? noted.value! : unreachable);
  }

  #newLease(name: string, clause: string): Lease {
    const id = `${name}/${randomUUID()}`;
    const renew = (): void => void this.#records.put(sessions.at(id), clause, { expiresAfterMs: sessionKeptMs });
    const lease = { id, renewal: setInterval(renew, sessionRenewalMs).unref(), users: 0 };

    this.#leases.set(name, lease);
    return lease;
  }

  #close(name: string, lease: Lease): void {
    if (--lease.users > 0) return;

    clearInterval(lease.renewal);
    this.#leases.delete(name);
    void this.#records.delete(sessions.at(lease.id));
  }
}
