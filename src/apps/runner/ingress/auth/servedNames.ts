import { isIP } from 'node:net';
import { isLoopback } from '../../../../foundation/base/index.ts';
import { type HostReport, inheritedNamesMax, type Route } from '../../../hosting/index.ts';
import { firstLabelOf, hostNameOf } from '../routeTable.ts';

/** The interface by which the names reach their runner. */
export interface ServedNamesHost {
  /** Returns the lines of the access log of an application. */
  readLog(app: string): AsyncIterable<string>;
  onChange(): void;
}

interface Counts {
  /** The number of requests for each name. */
  readonly requests: Map<string, number>;
  isComplete: boolean;
}

const logFields = / client=(\S+) host=(\S+) /;
const hostName = /^[a-z\d]([a-z\d_.-]{0,252})$/;
const countedNamesMax = 10_000;

/** Finds the names that unmigrated applications serve by their first label: in their access logs, and in new requests. */
export class ServedNames {
  host: ServedNamesHost | undefined;
  readonly #byApp = new Map<string, Counts>();

  /** The busiest names come first. An application is missing until its log is read. */
  get report(): HostReport['servedNames'] {
    const complete = [...this.#byApp].filter(([, { isComplete }]) => isComplete);

    return complete.map(([app, { requests }]) => {
      const busiest = [...requests].sort(([, a], [, b]) => b - a).slice(0, inheritedNamesMax);
      return { app, names: busiest.map(([name]) => name) };
    });
  }

  follow(routes: readonly Route[]): void {
    const apps = new Set(routes.filter(({ hasUnknownNames }) => hasUnknownNames).map(({ app }) => app));

    for (const app of this.#byApp.keys()) if (!apps.has(app)) this.#byApp.delete(app);
    for (const app of apps) if (!this.#byApp.has(app)) void this.#readLog(app);
  }

  /** Counts a request that was routed. `client`: its address. */
  note(app: string, host: string, client: string): void {
    const requests = this.#byApp.get(app)?.requests;
    const name = hostNameOf(host);
    if (requests === undefined || firstLabelOf(name) !== app || !hostName.test(name)) return;

    // The machine itself keeps its local name anyway.
    if (isLoopback(name) && (isIP(client) === 0 || isLoopback(client))) return;

    const count = requests.get(name) ?? 0;
    if (count > 0 || requests.size < countedNamesMax) requests.set(name, count + 1);
    if (count === 0 && requests.size <= inheritedNamesMax) this.host?.onChange();
  }

  async #readLog(app: string): Promise<void> {
    const counts: Counts = { requests: new Map(), isComplete: false };
    this.#byApp.set(app, counts);

    for await (const line of this.host?.readLog(app) ?? []) {
      const [, client = '', host = ''] = logFields.exec(line) ?? [];
      this.note(app, host, client);
    }

    counts.isComplete = true;
    this.host?.onChange();
  }
}
