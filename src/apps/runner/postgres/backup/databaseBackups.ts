import { existsSync } from 'node:fs';
import {
  type DatabaseOrder,
  type DatabaseState,
  type DataOrder,
  isClosing,
  type MachineData,
  type RepositoryOrder,
  type Restore,
  sourceOfRestore,
} from '../../../hosting/index.ts';
import { findProgram } from '../../machine/index.ts';
import { BackupFolder } from '../chains/backupFolder.ts';
import { noCopy } from '../copyPhase.ts';
import { LocalArchiver } from '../local/localArchiver.ts';
import { LocalChains, localFolderOf } from '../local/localChains.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import type { ArchiveOrder } from './archiver.ts';
import { FolderArchiver } from './folderArchiver.ts';
import { RepositoryArchiver, type WritableRepository } from './repositoryArchiver.ts';

/** Archivers by the id of their database. `job` names all that an archiver cannot change while it runs. */
type Archivers<Archiver> = Map<string, { readonly job: string; readonly archiver: Archiver }>;

type AnyArchiver = FolderArchiver | RepositoryArchiver | LocalArchiver;

/** The places of backups as this machine sees them, and the archivers that it runs. */
export class DatabaseBackups {
  folder: BackupFolder | undefined;
  repository: RepositoryOrder | undefined;
  readonly #partsOf: (name: string) => DatabaseParts;
  readonly #toFolder: Archivers<FolderArchiver> = new Map();
  readonly #toRepository: Archivers<RepositoryArchiver> = new Map();
  readonly #toDisk: Archivers<LocalArchiver> = new Map();
  /** By id. Undefined before the first order. */
  #chains: Map<string, LocalChains> | undefined;
  /** The ids of the databases with this archiver whose applications sleep. */
  #idle: readonly string[] = [];
  /** By id: the restores for which a database with this archiver refuses clients (PG-19). */
  #closed: ReadonlyMap<string, Restore> = new Map();

  constructor(partsOf: (name: string) => DatabaseParts) {
    this.#partsOf = partsOf;
  }

  get report(): Pick<MachineData, 'hasBackupFolder' | 'hasLocalBackups' | 'repositoryAccess'> {
    return {
      hasLocalBackups: this.#chains?.values().every(({ all }) => all !== undefined) || undefined,
      hasBackupFolder: this.folder?.state === 'ready',
      ...(this.repository && { repositoryAccess: findProgram('restic') === undefined ? 'no program' : 'ready' }),
    };
  }

  /** Adds the state of the archivers to that of this peer's copies, by id. */
  addTo(states: Record<string, DatabaseState>): void {
    const add = (id: string, fields: Partial<DatabaseState>, isCatchingUp: boolean): void => {
      states[id] = { ...(states[id] ?? noCopy), ...fields, ...(isCatchingUp && { isCatchingUp }) };
    };

    for (const [id, { archiver }] of this.#toFolder) add(id, { backup: archiver.state }, archiver.isCatchingUp);
    for (const [id, { archiver }] of this.#toRepository) add(id, { repository: archiver.state }, archiver.isCatchingUp);

    for (const [id, chains] of this.#chains ?? []) {
      const archiver = this.#toDisk.get(id)?.archiver;
      if (archiver !== undefined || chains.all?.length)
        add(
          id,
          { local: { ...chains.stateWith(archiver?.fromMs), ...archiver?.state } },
          archiver?.isCatchingUp ?? false,
        );
    }

    for (const id of new Set([...this.#toFolder.keys(), ...this.#toRepository.keys()]))
      if (this.#offSiteOf(id).some(({ fromMs }) => Number.isFinite(fromMs))) add(id, { hasBase: true }, false);

    for (const id of this.#idle) {
      if (this.#archiversOf(id).every(({ isSaved }) => isSaved)) add(id, { isSaved: true }, false);
    }

    for (const [id, restore] of this.#closed) {
      const closedMs = restore.closedMs!;
      const isSaved = this.#undoersOf(id, restore).some(({ state, fromMs }) => !state.problem && fromMs <= closedMs);
      if (!this.#archiversOf(id).some(({ isCatchingUp }) => isCatchingUp))
        add(id, { caughtUp: { closedMs, isSaved } }, false);
    }
  }

  #offSiteOf(id: string): readonly AnyArchiver[] {
    return [this.#toFolder, this.#toRepository].flatMap((all) => all.get(id)?.archiver ?? []);
  }

  #archiversOf(id: string): readonly AnyArchiver[] {
    return [this.#toFolder, this.#toRepository, this.#toDisk].flatMap((all) => all.get(id)?.archiver ?? []);
  }

  /** Returns those whose backups would undo a restore. The restore of one part reads the local ones only without others. */
  #undoersOf(id: string, { workflow }: Restore): readonly AnyArchiver[] {
    const offSite = this.#offSiteOf(id);

    return workflow === undefined && offSite.length > 0 ? offSite : this.#archiversOf(id);
  }

  follow({ self, databases, backup, repository }: DataOrder): void {
    this.repository = repository;

    const path = databases.length > 0 ? backup?.folder : undefined;
    if (path !== this.folder?.path) {
      this.folder?.close();
      this.folder = path === undefined ? undefined : new BackupFolder(path);
    }

    const orders = databases
      .filter(({ record, spec }) => record.archiver === self && spec !== undefined && !spec.isTemporary)
      .map((order) => ({ ...order, wantedMs: wantedMsOf(order, databases) }));

    this.#idle = orders.flatMap(({ record, spec }) => (spec?.isIdle ? record.id : []));
    this.#closed = new Map(
      databases.flatMap(({ record }) => {
        const isClosed = record.archiver === self && isClosing(record) && record.restore!.closedMs !== undefined;
        return isClosed ? [[record.id, record.restore!]] : [];
      }),
    );

    this.#followLocal(orders, databases, self);

    if (backup === undefined) stopAll(this.#toFolder);
    else this.#followFolder(orders, backup);

    if (repository?.dueMs === undefined) stopAll(this.#toRepository);
    else this.#followRepository(orders, { ...repository, dueMs: repository.dueMs });
  }

  stop(): void {
    stopAll(this.#toFolder);
    stopAll(this.#toRepository);
    stopAll(this.#toDisk);
    this.folder?.close();
  }

  #followLocal(orders: readonly ArchiveOrder[], databases: readonly DatabaseOrder[], self: string): void {
    const known = this.#chains;
    const all = new Map<string, LocalChains>();
    this.#chains = all;

    for (const { record } of databases) {
      const { context } = this.#partsOf(record.name);
      const open = () => new LocalChains(context, record, !existsSync(localFolderOf(context.stores, record)));
      all.set(record.id, known?.get(record.id) ?? open());
    }

    const start = (order: ArchiveOrder) =>
      new LocalArchiver(this.#partsOf(order.record.name), order, all.get(order.record.id)!);
    reconcile(this.#toDisk, orders, {}, start);
    for (const order of orders) this.#toDisk.get(order.record.id)!.archiver.follow(order);

    // A restore may read any chain.
    for (const order of databases)
      if (!Number.isFinite(wantedMsOf(order, databases))) all.get(order.record.id)!.tidy(order, self);
  }

  #followFolder(orders: readonly ArchiveOrder[], settings: NonNullable<DataOrder['backup']>): void {
    const start = (order: ArchiveOrder) =>
      new FolderArchiver(this.#partsOf(order.record.name), order, this.folder!, settings);

    reconcile(this.#toFolder, orders, settings, start);
    for (const order of orders) this.#toFolder.get(order.record.id)!.archiver.follow(order);
  }

  #followRepository(orders: readonly ArchiveOrder[], target: WritableRepository): void {
    const start = (order: ArchiveOrder) => new RepositoryArchiver(this.#partsOf(order.record.name), order, target);

    reconcile(this.#toRepository, orders, target.access, start);
    for (const order of orders) this.#toRepository.get(order.record.id)!.archiver.follow(order, target);
  }
}

/** Leaves one archiver for each order. Another lineage or destination gets a new one. */
function reconcile<Archiver extends { stop(): void }>(
  archivers: Archivers<Archiver>,
  orders: readonly ArchiveOrder[],
  destination: object,
  start: (order: ArchiveOrder) => Archiver,
): void {
  const jobOf = ({ record }: ArchiveOrder): string => JSON.stringify([record.id, record.lineage, destination]);
  const jobs = orders.map(jobOf);

  for (const [id, { job, archiver }] of archivers) {
    if (jobs.includes(job)) continue;
    archiver.stop();
    archivers.delete(id);
  }

  for (const order of orders)
    if (!archivers.has(order.record.id)) archivers.set(order.record.id, { job: jobOf(order), archiver: start(order) });
}

function stopAll(archivers: Archivers<{ stop(): void }>): void {
  for (const { archiver } of archivers.values()) archiver.stop();
  archivers.clear();
}

/** A restore needs the last commits of the database that it reads, and for an undo those of the one that it replaces. */
function wantedMsOf({ record: { name } }: DatabaseOrder, all: readonly DatabaseOrder[]): number {
  const times = all.flatMap(({ record }) => {
    const { restore } = record;
    if (restore === undefined || restore.outcome !== undefined) return [];
    if (record.name === name && restore.closedMs !== undefined) return restore.closedMs;

    return [record.name, sourceOfRestore(record).name].includes(name) ? (restore.beganMs ?? restore.atMs) : [];
  });
  return Math.max(...times);
}
