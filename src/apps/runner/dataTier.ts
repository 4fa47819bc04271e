import { existsSync } from 'node:fs';
import type { Socket } from 'node:net';
import { dirname, join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { dataNameOf, type FolderOrder, isReadyWith, type MachineData, partsOfDataName } from '../hosting/index.ts';
import { preserveOtherLineage } from './blocks/index.ts';
import { BackupQueue, type DataContext, removeCopies, removeLeftovers, StoreFolder } from './data/index.ts';
import { FolderClaims, KeptFolder, preserveSurplus, ReplacedExpiry, replacedPollMs } from './folders/index.ts';
import { lastUpdateMsMax, newDatabaseMsMax } from './limits.ts';
import { type ChildSockets, DataLinks, type Handlers, type PeerDialer, readyPollMs } from './links/index.ts';
import { type Machine, spaceOf } from './machine/index.ts';
import type { DataMessage } from './messages.ts';
import {
  DatabaseBackups,
  DatabaseCopy,
  type DatabaseParts,
  Gate,
  Installations,
  localFolderIn,
  localFoldersIn,
  retireCopy,
  type ServerImages,
} from './postgres/index.ts';
import type { SelfTest } from './selfTest/index.ts';
import {
  hasStrictPageLimit,
  ReplicatedVolume,
  removeFailedConversion,
  VolumeProcess,
  VolumeSupport,
} from './volumes/index.ts';
import type { Storage } from './workload/index.ts';

export interface DataTierInit {
  readonly machine: Machine;
  readonly streams: PeerDialer & { readonly childSockets: ChildSockets };
  /** The folder with the keys for TLS; empty without TLS. */
  readonly keys: string;
  /** The folders for the copies, and for logs. */
  readonly folder: string;
  readonly logs: string;
  readonly images: () => ServerImages;
  readonly selfTest: () => SelfTest;
  readonly onReport: (report: Omit<MachineData, 'relay'>) => void;
}

/** The databases, kept folders and volumes on this machine, and the gates to all databases. */
export class DataTier {
  readonly replaced: ReplacedExpiry;
  readonly volumeProcess: VolumeProcess;
  readonly #volumeSupport: VolumeSupport;
  readonly #context: DataContext;
  readonly #onReport: DataTierInit['onReport'];
  readonly #images: DataTierInit['images'];
  readonly #selfTest: DataTierInit['selfTest'];
  readonly #installations = new Installations();
  readonly #databaseBackups = new DatabaseBackups((name) => this.partsOf(name));
  readonly #claims: FolderClaims;
  /** By name. A gate keeps its port while its database exists or its application runs here. */
  readonly #gates = new Map<string, Gate>();
  /** By id. */
  readonly #databases = new Map<string, DatabaseCopy>();
  readonly #folders = new Map<string, KeptFolder>();
  readonly #volumes = new Map<string, ReplicatedVolume>();
  /** The ids of copies that are stopping before their removal. */
  readonly #stopping = new Set<string>();
  #order: DataMessage | undefined;
  #isReportPending = false;

  constructor({ machine, streams, keys, folder, logs, images, selfTest, onReport }: DataTierInit) {
    this.#selfTest = selfTest;
    this.#images = images;
    this.#onReport = onReport;
    this.#context = {
      backupQueue: new BackupQueue(),
      machine,
      links: new DataLinks(streams),
      stores: folder,
      log: (name, chunk) => machine.logIn(join(logs, name)).write(chunk),
      changed: () => this.#scheduleReport(),
    };
    this.#claims = new FolderClaims(this.#context, (name) => this.#allFolders.find((one) => one.name === name));

    this.volumeProcess = new VolumeProcess(this.#context, streams.childSockets, keys);
    this.#volumeSupport = new VolumeSupport(dirname(folder));

    void machine.isAlone.then(() => [folder, ...localFoldersIn(folder)].forEach(removeLeftovers));
    this.replaced = new ReplacedExpiry(folder, performance.now());
    setInterval(() => void this.replaced.count(performance.now(), this.#lackingData), replacedPollMs).unref();
  }

  /** The last order; undefined before the first one. */
  get order(): DataMessage | undefined {
    return this.#order;
  }

  get links(): DataLinks {
    return this.#context.links;
  }

  /** Mounts a volume. Returns why that fails. */
  async probeVolumes(): Promise<string | undefined> {
    await this.#volumeSupport.update();

    return this.#volumeSupport.obstacle;
  }

  onSelfTest(): void {
    this.#scheduleReport();
  }

  follow(order: DataMessage): void {
    const isFirst = this.#order === undefined;
    const isNews = order.deleted.length !== this.#order?.deleted.length;
    this.#order = order;
    this.#context.links.key = order.key;
    this.#context.links.relays = order.relays;

    const sets = [...order.databases, ...order.folders, ...order.volumes].map(({ record }) => record);
    const own = sets.filter(({ copies }) => copies.includes(order.self)).map(({ id }) => id);
    const surplus = [...order.deleted, ...sets.map(({ id }) => id)].filter((id) => !own.includes(id));

    // A converted folder keeps its id.
    for (const [kind, copies] of Object.entries({
      database: this.#databases,
      folder: this.#folders,
      volume: this.#volumes,
    })) {
      const kept = sets.flatMap((set) => (set.kind === kind && own.includes(set.id) ? set.id : []));
      for (const [id, copy] of copies) if (!kept.includes(id)) void this.#drop(copies, id, copy, surplus.includes(id));
    }

    const idle = surplus.filter((id) => !this.#stopping.has(id));
    if (isFirst || isNews) void this.#context.machine.isAlone.then(() => this.#removeCopies(idle));
    this.#followDatabases(order, own);
    this.#followFolders(
      order,
      own.filter((id) => !this.#stopping.has(id)),
    );

    this.#scheduleReport();
  }

  #followFolders({ folders, volumes, self, repository }: DataMessage, own: readonly string[]): void {
    const context = this.#context;
    const repositoryFor = ({ spec }: Pick<FolderOrder, 'spec'>): DataMessage['repository'] =>
      repository && spec?.isTemporary ? { ...repository, dueMs: undefined } : repository;

    for (const one of folders.filter(({ record }) => own.includes(record.id))) {
      if (!this.#folders.has(one.record.id)) removeFailedConversion(context.stores, one.record);

      const folder = this.#folders.get(one.record.id) ?? new KeptFolder(context, this.#claims, one, self);
      this.#folders.set(one.record.id, folder);
      folder.follow(one, repositoryFor(one));
    }

    const parts = { context, process: this.volumeProcess, claims: this.#claims };
    for (const one of volumes.filter(({ record }) => own.includes(record.id))) {
      const volume = this.#volumes.get(one.record.id) ?? new ReplicatedVolume(parts, one, self);
      this.#volumes.set(one.record.id, volume);
      volume.follow(one, repositoryFor(one));
    }
  }

  /** The names of the volumes whose copy here has no data, or cannot be opened. */
  get #lackingData(): readonly string[] {
    return [...this.#volumes.values()].flatMap(({ name, state }) => (state.lineage === '' ? name : []));
  }

  get #allFolders(): readonly (KeptFolder | ReplicatedVolume)[] {
    return [...this.#folders.values(), ...this.#volumes.values()];
  }

  #followDatabases(order: DataMessage, own: readonly string[]): void {
    const { self, databases } = order;
    for (const [name, gate] of this.#gates) if (databases.every(({ record }) => record.name !== name)) gate.follow();

    this.#databaseBackups.follow(order);
    for (const one of databases) {
      const { id, name, primary } = one.record;
      const parts = this.partsOf(name);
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

  partsOf(name: string): DatabaseParts {
    const gate = this.#gateOf(name);
    return {
      context: this.#context,
      installations: this.#installations,
      images: this.#images(),
      gate,
      places: this.#databaseBackups,
    };
  }

  /** A copy whose record is merely missing keeps its files. */
  async #drop(copies: Map<string, unknown>, id: string, copy: { stop(): Promise<void> }, mustRemove: boolean) {
    copies.delete(id);
    this.#stopping.add(id);
    await copy.stop();
    if (mustRemove) this.#removeCopies([id]);
    this.#stopping.delete(id);
  }

  #removeCopies(ids: readonly string[]): void {
    const { stores } = this.#context;
    const { databases, folders, volumes, deleted, self } = this.#order!;

    for (const { record } of databases) if (ids.includes(record.id)) retireCopy(stores, record);
    for (const { record } of volumes)
      if (ids.includes(record.id)) preserveOtherLineage(new StoreFolder(stores, record).base, record.lineage);
    preserveSurplus(
      stores,
      folders.flatMap(({ record }) => (ids.includes(record.id) ? record : [])),
      self,
    );
    removeCopies(stores, ids);
    removeCopies(localFolderIn(stores), deleted);
    void this.replaced.removeDeleted(deleted);
  }

  /** Returns the URL of a database. It waits for a new one and for new extensions, so that a migration finds them. */
  async urlOf(app: string, service: string, extensions: readonly string[] = []): Promise<string> {
    const name = dataNameOf(app, service);
    let hasSeenAttempt = false;

    for (const endMs = performance.now() + newDatabaseMsMax; performance.now() < endMs; await pause(readyPollMs)) {
      const { record, failure } = this.#order?.databases.find((one) => one.record.name === name && one.spec) ?? {};
      if (record && isReadyWith(record, extensions)) return this.#gateOf(name).url(record.owner);

      // An init script would fail in the same way each time. An earlier failure may be that of the release before.
      hasSeenAttempt ||= failure === undefined;
      if (record?.hasImage && failure && hasSeenAttempt)
        throw new Error(`the database ${service} cannot be created: ${failure}`);
    }

    throw new Error(`the database ${service} is not ready. selfman apps and selfman logs ${name} show why`);
  }

  admit(app: string, service: string, client: Socket): void {
    void this.#gateOf(dataNameOf(app, service)).accept(client, 'server');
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
    await Promise.all(this.#allFolders.map((folder) => folder.stop(lastUpdateMsMax)));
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
    void Promise.all([this.#installations.search(), this.#volumeSupport.probe()]).then(() => {
      this.#isReportPending = false;
      const { stores } = this.#context;
      const databases = Object.fromEntries([...this.#databases].map(([id, { state }]) => [id, state]));
      this.#databaseBackups.addTo(databases);
      this.#onReport({
        freeBytes: spaceOf(existsSync(stores) ? stores : dirname(stores)).free,
        majors: this.#selfTest().hasFailed('database') ? [] : this.#installations.majors,
        extensions: this.#installations.extensions,
        architecture: `${process.platform} ${process.arch}`,
        ...this.#databaseBackups.report,
        containers: this.#selfTest().containers,
        databases,
        claims: this.#claims.tokens,
        folders: Object.fromEntries([...this.#folders].map(([id, { state }]) => [id, state])),
        volumes: Object.fromEntries([...this.#volumes].map(([id, { state }]) => [id, state])),
        volumeObstacle: this.#volumeSupport.obstacle,
        ...(this.#volumeSupport.refusesPoints && { refusesPoints: true }),
        hasStrictPageLimit,
      });
    });
  }
}
