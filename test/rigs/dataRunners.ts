import { once } from 'node:events';
import { chmodSync, mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { type AddressInfo, connect, type Server } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import pg from 'pg';
import { vi } from 'vitest';
import type { Database, DatabaseState, DataOrder, Folder, MachineData } from '../../src/apps/hosting/index.ts';
import { DataTier } from '../../src/apps/runner/dataTier.ts';
import { openPlainPort } from '../../src/apps/runner/ingress/port.ts';
import { ChildSockets } from '../../src/apps/runner/links/index.ts';
import { Machine } from '../../src/apps/runner/machine/machine.ts';

export const patience = { timeout: 240_000, interval: 200 };

const spec = { name: 'shop.db', memoryBytes: 128 * 2 ** 20, isolation: 'any' } as const;

interface Runner {
  readonly tier: DataTier;
  readonly port: Server;
  report?: Omit<MachineData, 'relay'>;
}

/** The data tiers of some runners in this process, with real PostgreSQL. The test writes the records. The first leads. */
export class DataRunners {
  readonly folder = mkdtempSync(join(tmpdir(), 'selfman-runners-'));
  readonly #runners = new Map<string, Runner>();
  readonly #timer = setInterval(() => this.#sendOrders(), 200);
  #version = 1;
  record: Database;
  folders: readonly Folder[] = [];
  places: Pick<DataOrder, 'backup' | 'repository'> = {};
  /** The runners whose copies of the database are stopped. */
  stopped: readonly string[] = [];

  constructor(names: readonly [string, ...string[]]) {
    chmodSync(this.folder, 0o755);

    const roles = { primary: names[0], copies: names, archiver: names[0], sync: '', next: '', preferred: '' };
    const states = { term: 1, lineage: 'aa01', origin: 'new', isAlone: true, isMoving: false, isWaiting: false };
    this.record = { kind: 'database', name: spec.name, id: 'd1', major: 15, architecture: '', ...roles, ...states };

    for (const name of names) this.#add(name);
  }

  /** Resolves when the primary serves, and all standbys follow. */
  async untilWhole(): Promise<void> {
    const isWhole = () => this.state()?.isOpen && this.state()?.standbys.length === this.record.copies.length - 1;
    await vi.waitUntil(isWhole, patience);
  }

  change(fields: Partial<Database>): void {
    this.record = { ...this.record, ...fields };
    this.#version++;
  }

  report(name = this.record.primary): Runner['report'] {
    return this.#runners.get(name)!.report;
  }

  state(name?: string): DatabaseState | undefined {
    return this.report(name)?.databases[this.record.id];
  }

  /** Returns the folder with the copy of a database or a kept folder. */
  ownOf(name: string, set: Database | Folder = this.record): string {
    return join(this.folder, name, 'stores', `${set.name}.${set.id}`, 'own');
  }

  /** Returns the first value of the result. */
  async sql(text: string): Promise<string> {
    const client = new pg.Client(await this.#runners.get(this.record.primary)!.tier.urlOf('shop', 'db'));
    await client.connect();

    const result = await client.query(text).finally(() => client.end());
    return String(Object.values([result].flat().at(-1)!.rows[0] ?? {})[0]);
  }

  /** Restores the database to a time or to its end, and serves the result. */
  async restore(atMs?: number): Promise<NonNullable<DatabaseState['restored']>> {
    const { id, name, lineage: former, primary, term } = this.record;
    const lineage = `bb${this.#version}`;
    const source = { name, owners: [id, former], ancestors: [], hasRepository: this.places.repository !== undefined };
    const times = { atMs: atMs ?? Date.now(), beganMs: Date.now(), isToEnd: atMs === undefined };
    this.change({ restore: { lineage, peer: primary, source, ...times } });

    const outcome = await vi.waitUntil(
      () => this.state()?.restored?.lineage === lineage && this.state()!.restored,
      patience,
    );
    const restore = { ...this.record.restore!, outcome };
    this.change(outcome.problem === '' ? { restore, lineage, origin: '', term: term + 1 } : { restore });

    await vi.waitUntil(() => this.state()?.lineage === this.record.lineage && this.state()?.isOpen, patience);
    return outcome;
  }

  async stop(): Promise<void> {
    clearInterval(this.#timer);
    for (const { tier, port } of this.#runners.values()) {
      await Promise.all([tier.stopDatabases(), tier.stopFolders()]);
      port.close();
    }
    rmSync(this.folder, { recursive: true, force: true, maxRetries: 10 });
  }

  #add(name: string): void {
    const data = join(this.folder, name);
    const run = join(data, 'apps/run');
    mkdirSync(run, { recursive: true });

    const machine = new Machine({ data, folder: run, isSecured: false }, () => undefined);
    const streams = {
      childSockets: new ChildSockets(),
      connect: ({ peer }) => this.#connect(peer),
      pathTo: () => undefined,
    };
    const onReport = (report: Runner['report']) => Object.assign(this.#runners.get(name)!, { report });
    // These databases run the programs of the host.
    const images = () => undefined;
    const folder = join(data, 'stores');
    const tier = new DataTier({ machine, streams, keys: '', folder, logs: run, images, onReport });

    const port = openPlainPort(tier.forPeers({ request: () => undefined, upgrade: () => undefined }));
    this.#runners.set(name, { tier, port: port.listen(0, '127.0.0.1') });
  }

  async #connect(peer: string) {
    const socket = connect((this.#runners.get(peer)!.port.address() as AddressInfo).port, '127.0.0.1');
    await once(socket, 'connect');
    return socket.pause();
  }

  #sendOrders(): void {
    const relays = Object.fromEntries([...this.#runners.keys()].map((name) => [name, name]));
    const { figures, timeline } = this.state() ?? {};
    const database = { record: this.record, version: this.#version, bytes: figures?.bytes ?? 0, isFull: false };
    const savedSegment = this.#runners.get(this.record.archiver)?.report?.databases[this.record.id]?.repository
      ?.segment;
    const folders = this.folders.map((record) => ({
      record,
      isLeaving: false,
      spec: { ...spec, kind: 'folder', name: record.name },
    }));

    for (const [self, { tier }] of this.#runners) {
      const wanted = this.stopped.includes(self) ? undefined : { ...spec, kind: 'database' };
      const databases = [{ ...database, primaryTimeline: timeline, savedSegment, spec: wanted }];
      tier.follow({
        kind: 'data',
        key: 'key',
        self,
        databases,
        folders,
        volumes: [],
        deleted: [],
        relays,
        ...this.places,
      });
    }
  }
}
