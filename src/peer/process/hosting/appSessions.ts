import { randomUUID } from 'node:crypto';
import { type App, isClosed, isSettling, restoreStop, stopsOf, withObstacle } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { sessionKeptMs, sessionRenewalMs } from '../core/limits.ts';
import { type RecordStore, type RecordTransaction, unreachable } from '../core/recordStore.ts';

const { apps, sessions, workflows } = systemRecords;

interface Lease {
  readonly id: string;
  readonly renewal: NodeJS.Timeout;
  readonly users: Set<User>;
}

interface User {
  /** Ends the connection. A command has none, so a restore waits for it. */
  readonly end: (() => void) | undefined;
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
  async open(name: string, clause: string, end?: User['end']): Promise<Result<() => void, string>> {
    const lease = this.#leases.get(name) ?? this.#newLease(name, clause);
    const user = { end };
    const close = (): void => this.#close(name, lease, user);
    lease.users.add(user);

    const noted = await this.#records.transact(async (tx) => {
      const app = await tx.get(apps.at(name));
      if (app !== undefined && (await isBeingRestored(tx, app)))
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
    const renew = (): void => void this.#renew(name, lease, clause);
    const lease = { id, renewal: setInterval(renew, sessionRenewalMs).unref(), users: new Set<User>() };

    this.#leases.set(name, lease);
    return lease;
  }

  async #renew(name: string, { id, users }: Lease, clause: string): Promise<void> {
    const mustEnd = await this.#records.transact(async (tx) => {
      const app = await tx.get(apps.at(name));
      const isRestoring = app !== undefined && (await isBeingRestored(tx, app));
      if (users.size > 0) tx.put(sessions.at(id), clause, { expiresAfterMs: sessionKeptMs });

      return isRestoring;
    });

    if (mustEnd.ok && mustEnd.value) for (const { end } of users) end?.();
  }

  #close(name: string, lease: Lease, user: User): void {
    lease.users.delete(user);
    if (lease.users.size > 0) return;

    clearInterval(lease.renewal);
    this.#leases.delete(name);
    void this.#records.delete(sessions.at(lease.id));
  }
}

/** OPS-1: the point that undoes the restore would lack what a session writes meanwhile. */
async function isBeingRestored(tx: RecordTransaction, app: App): Promise<boolean> {
  if (isClosed(app) && isSettling(app)) return true;
  if (stopsOf(app).every(({ owner }) => owner !== restoreStop)) return false;

  // After an abandoned restore, the operator may look at the data.
  return [...(await tx.list(workflows)).values()].some((one) => one.kind === 'app-restore' && one.app === app.name);
}
