import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { dataNameOf, isReadyWith, type MachineData, partsOfDataName } from '../hosting/index.ts';
import { BackupQueue, type DataContext, removeCopies } from './data/index.ts';
import { containerSupport } from './drivers/index.ts';
import { FolderClaims, KeptFolder, preserveSurplus, ReplacedExpiry, replacedPollMs } from './folders/index.ts';
import { lastUpdateMsMax, newDatabaseMsMax } from './limits.ts';
import { DataLinks, type Handlers, type PeerDialer, readyPollMs } from './links/index.ts';
import { type Machine, spaceOf } from './machine/index.ts';
import type { DataMessage } from './messages.ts';
import {
  DatabaseBackups,
  DatabaseCopy,
  type DatabaseParts,
  Gate,
  Installations,
  retireCopy,
} from './postgres/index.ts';
import type { Storage } from './workload/index.ts';

export interface DataTierInit {
  readonly machine: Machine;
  readonly dialer: PeerDialer;
  /** The folders for the copies, and for logs. */
  readonly folder: string;
  readonly logs: string;
  readonly onReport: (report: Omit<MachineData, 'relay'>) => void;
}

/** The databases and kept folders on this machine, and the gates to all databases. */
export class DataTier {
  readonly replaced: ReplacedExpiry;
  readonly #context: DataContext;
  readonly #onReport: DataTierInit['onReport'];
  readonly #installations = new Installations();
  readonly #databaseBackups = new DatabaseBackups((name) => this.#partsOf(name));
  readonly #claims: FolderClaims;
  /** By name. A gate keeps its port while its database exists or its application runs here. */
  readonly #gates = new Map<string, Gate>();
  /** By id. */
  readonly #databases = new Map<string, DatabaseCopy>();
  readonly #folders = new Map<string, KeptFolder>();
  /** The ids of copies that are stopping before their removal. */
  readonly #stopping = new Set<string>();
  #order: DataMessage | undefined;
  #isReportPending = false;

  constructor({ machine, dialer, folder, logs, onReport }: DataTierInit) {
    this.#onReport = onReport;
    this.#context = {
      backupQueue: new BackupQueue(),
      machine,
      links: new DataLinks(dialer),
      stores: folder,
      log: (name, chunk) => machine.logIn(join(logs, name)).write(chunk),
      changed: () => this.#scheduleReport(),
    };
    this.#claims = new FolderClaims(this.#context, (name) =>
      [...this.#folders.values()].find((one) => one.name === name),
    );

    this.replaced = new ReplacedExpiry(folder, performance.now());
    setInterval(() => void this.replaced.count(performance.now()), replacedPollMs).unref();
  }

  /** The last order; undefined before the first one. */
  get order(): DataMessage | undefined {
    return this.#order;
  }

  get links(): DataLinks {
    return this.#context.links;
  }

  follow(order: DataMessage): void {
    const isFirst = this.#order === undefined;
    const isNews = order.deleted.length !== this.#order?.deleted.length;
    this.#order = order;
    this.#context.links.key = order.key;
    this.#context.links.relays = order.relays;

    const sets = [...order.databases, ...order.folders].map(({ record }) => record);
    const own = sets.filter(({ copies }) => copies.includes(order.self)).map(({ id }) => id);
    const surplus = [...order.deleted, ...sets.map(({ id }) => id).filter((id) => !own.includes(id))];
    for (const copies of [this.#databases, this.#folders])
      for (const [id, copy] of copies) if (!own.includes(id)) void this.#drop(copies, id, copy, surplus.includes(id));

    const idle = surplus.filter((id) => !this.#stopping.has(id));
    if (isFirst || isNews) void this.#context.machine.isAlone.then(() => this.#removeCopies(idle, isFirst));
    this.#followDatabases(order, own);

    for (const one of order.folders.filter(({ record: { id } }) => own.includes(id) && !this.#stopping.has(id))) {
      const folder = this.#folders.get(one.record.id) ?? new KeptFolder(this.#context, this.#claims, one, order.self);
      this.#folders.set(one.record.id, folder);
      folder.follow(one, order.repository);
    }

    this.#scheduleReport();
  }

  #followDatabases(order: DataMessage, own: readonly string[]): void {
    const { self, databases } = order;
    for (const [name, gate] of this.#gates) if (databases.every(({ record }) => record.name !== name)) gate.follow();

    this.#databaseBackups.follow(order);
    for (const one of databases) {
      const { id, name, primary } = one.record;
      const parts = this.#partsOf(name);
      if (own.includes(id) && !this.#stopping.has(id)) {
        const copy = this.#databases.get(id) ?? new DatabaseCopy(parts, one, order);
        this.#databases.set(id, copy);
        copy.follow(one);
      }

      const localCopyOf = (peer: string) => (peer === self ? this.#databases.get(id) : undefined);
      const local = localCopyOf(primary);
      const isFull = local?.state.isFull ?? one.isFull;
      parts.gate.follow(one.spec && { record: one.record, local, localCopyOf, isFull });
    }
  }

  #partsOf(name: string): DatabaseParts {
    const gate = this.#gateOf(name);
    return { context: this.#context, installations: this.#installations, gate, places: this.#databaseBackups };
  }

  /** A copy whose record is merely missing keeps its files. */
  async #drop(copies: Map<string, unknown>, id: string, copy: { stop(): Promise<void> }, mustRemove: boolean) {
    copies.delete(id);
    this.#stopping.add(id);
    await copy.stop();
    if (mustRemove) this.#removeCopies([id], false);
    this.#stopping.delete(id);
  }

  #removeCopies(ids: readonly string[], withLeftovers: boolean): void {
    const { stores } = this.#context;
    const { databases, folders, deleted, self } = this.#order!;

    for (const { record } of databases) if (ids.includes(record.id)) retireCopy(stores, record);
    preserveSurplus(
      stores,
      folders.flatMap(({ record }) => (ids.includes(record.id) ? record : [])),
      self,
    );
    removeCopies(stores, ids, withLeftovers);
    void this.replaced.removeDeleted(deleted);
  }

  /** Returns the URL of a database. It waits for a new one and for new extensions, so that a migration finds them. */
  async urlOf(app: string, service: string, extensions: readonly string[] = []): Promise<string> {
    const name = dataNameOf(app, service);
    const findReady = () =>
      this.#order?.databases.find(
        ({ record, spec }) => record.name === name && spec && isReadyWith(record, extensions),
      );
    for (const endMs = performance.now() + newDatabaseMsMax; !findReady(); await pause(readyPollMs))
      if (performance.now() > endMs)
        throw new Error(
          `the database ${service} is not ready. selfman apps and selfman logs ${app}.${service} show why`,
        );
    return this.#gateOf(name).url(findReady()!.record.owner);
  }

  get storage(): Storage {
    return this.#claims;
  }

  forPeers(others: Handlers): Handlers {
    return this.#context.links.forPeers(others, (request) =>
      (request.purpose === 'folder' ? this.#folders : this.#databases).get(request.id)?.acceptorOf(request),
    );
  }

  /** A clean shutdown sends the whole log to the standbys, so that this copy can follow the next primary as it is. */
  async stopDatabases(): Promise<void> {
    this.#databaseBackups.stop();
    await Promise.all([...this.#databases.values()].map((copy) => copy.stop()));
  }

  /** Called after all instances have ended. Their last writes still reach the copies. */
  async stopFolders(): Promise<void> {
    await Promise.all([...this.#folders.values()].map((folder) => folder.stop(lastUpdateMsMax)));
  }

  /** `apps`: those that run something here, and may still have the address of a gate. */
  closeUnusedGates(apps: ReadonlySet<string>): void {
    for (const [name, gate] of this.#gates) {
      const hasDatabase = this.#order?.databases.some(({ record }) => record.name === name) ?? true;
      if (hasDatabase || apps.has(partsOfDataName(name).app)) continue;

      this.#gates.delete(name);
      gate.close();
    }
  }

  #gateOf(name: string): Gate {
    const gate = this.#gates.get(name) ?? new Gate(name, this.#context.links);
    this.#gates.set(name, gate);
    return gate;
  }

  #scheduleReport(): void {
    if (this.#isReportPending || this.#order === undefined) return;
    this.#isReportPending = true;
    void this.#installations.search().then(() => {
      this.#isReportPending = false;
      const { stores } = this.#context;
      const databases = Object.fromEntries([...this.#databases].map(([id, { state }]) => [id, state]));
      this.#databaseBackups.addTo(databases);
      this.#onReport({
        freeBytes: spaceOf(existsSync(stores) ? stores : dirname(stores)).free,
        majors: this.#installations.majors,
        extensions: this.#installations.extensions,
        architecture: `${process.platform} ${process.arch}`,
        ...this.#databaseBackups.report,
        containers: containerSupport(),
        databases,
        claims: this.#claims.tokens,
        folders: Object.fromEntries([...this.#folders].map(([id, { state }]) => [id, state])),
      });
    });
  }
}
