import {
  type DatabaseOrder,
  type DatabaseState,
  type DataOrder,
  isClosing,
  type MachineData,
  type RepositoryOrder,
  sourceOfRestore,
} from '../../../hosting/index.ts';
import { findProgram } from '../../machine/index.ts';
import { BackupFolder } from '../chains/backupFolder.ts';
import { noCopy } from '../copyPhase.ts';
import type { DatabaseParts } from '../postgresHome.ts';
import type { ArchiveOrder } from './archiver.ts';
import { FolderArchiver } from './folderArchiver.ts';
import { RepositoryArchiver, type WritableRepository } from './repositoryArchiver.ts';

/** Archivers by the id of their database. `job` names all that an archiver cannot change while it runs. */
type Archivers<Archiver> = Map<string, { readonly job: string; readonly archiver: Archiver }>;

/** The places of backups as this machine sees them, and the archivers that it runs. */
export class DatabaseBackups {
  folder: BackupFolder | undefined;
  repository: RepositoryOrder | undefined;
  readonly #partsOf: (name: string) => DatabaseParts;
  readonly #toFolder: Archivers<FolderArchiver> = new Map();
  readonly #toRepository: Archivers<RepositoryArchiver> = new Map();
  /** The ids of the databases with this archiver whose applications sleep. */
  #idle: readonly string[] = [];
  /** By id: since when a database with this archiver refuses clients for a restore (PG-19). */
  #closed: ReadonlyMap<string, number> = new Map();

  constructor(partsOf: (name: string) => DatabaseParts) {
    this.#partsOf = partsOf;
  }

  get report(): Pick<MachineData, 'hasBackupFolder' | 'repositoryAccess'> {
    return {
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

    for (const id of new Set([...this.#toFolder.keys(), ...this.#toRepository.keys()]))
      if (this.#archiversOf(id).some(({ fromMs }) => Number.isFinite(fromMs))) add(id, { hasBase: true }, false);

    for (const id of this.#idle) {
      if (this.#archiversOf(id).every(({ isSaved }) => isSaved)) add(id, { isSaved: true }, false);
    }

    for (const [id, closedMs] of this.#closed) {
      const archivers = this.#archiversOf(id);
      const isSaved = archivers.some(({ state, fromMs }) => !state.problem && fromMs <= closedMs);
      if (!archivers.some(({ isCatchingUp }) => isCatchingUp)) add(id, { caughtUp: { closedMs, isSaved } }, false);
    }
  }

  #archiversOf(id: string): readonly (FolderArchiver | RepositoryArchiver)[] {
    return [this.#toFolder, this.#toRepository].flatMap((all) => all.get(id)?.archiver ?? []);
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
        const closedMs = record.archiver === self && isClosing(record) ? record.restore?.closedMs : undefined;
        return closedMs === undefined ? [] : [[record.id, closedMs]];
      }),
    );

    if (backup === undefined) stopAll(this.#toFolder);
    else this.#followFolder(orders, backup);

    if (repository?.dueMs === undefined) stopAll(this.#toRepository);
    else this.#followRepository(orders, { ...repository, dueMs: repository.dueMs });
  }

  stop(): void {
    stopAll(this.#toFolder);
    stopAll(this.#toRepository);
    this.folder?.close();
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
