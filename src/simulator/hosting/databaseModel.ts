import { type DatabaseOrder, type DatabaseState, isClosing, type Restore } from '../../apps/hosting/index.ts';
import { type Disk, type PostgresHost, PostgresModel } from '../models/index.ts';
import type { BackupModel } from './backupModel.ts';
import { archiveWaitMs, restoreMsMax, restoreMsMin } from './limits.ts';

/** The files of the database on one machine. They outlive a crash. */
export interface DatabaseHost extends PostgresHost {
  /** The result of a restore, which lies beside the running copy until the record names its lineage. */
  restored: Disk | undefined;
}

interface RestoreWork {
  readonly restore: Restore;
  /** On the monotonic clock. */
  readonly dueMs: number;
  problem?: string;
}

/** Models the runner's copy of a database: PostgreSQL, its archiver and its restores. */
export class DatabaseModel {
  readonly server: PostgresModel;
  readonly #host: DatabaseHost;
  readonly #backups: BackupModel;
  #order: DatabaseOrder | undefined;
  #work: RestoreWork | undefined;
  #closedMs: number | undefined;

  constructor(host: DatabaseHost, backups: BackupModel) {
    this.server = new PostgresModel(host);
    this.#host = host;
    this.#backups = backups;
  }

  /** By the id of the database. */
  get states(): Readonly<Record<string, DatabaseState>> {
    const { state } = this.server;
    if (this.#order === undefined || state === undefined) return {};

    const { id, archiver, lineage } = this.#order.record;
    const backup = { atMs: this.#backups.beganMsOf(lineage) ?? 0, problem: '' };
    const restored = this.#outcome;

    const closedMs = this.#closedMs;
    const saved = archiver === this.#host.name && { backup, ...this.#caughtUp };

    return { [id]: { ...state, ...saved, ...(restored && { restored }), ...(closedMs && { closedMs }) } };
  }

  get #caughtUp(): Pick<DatabaseState, 'caughtUp'> {
    const { record } = this.#order!;
    const closedMs = isClosing(record) ? record.restore?.closedMs : undefined;

    return closedMs === undefined ? {} : { caughtUp: { closedMs, isSaved: true } };
  }

  get #outcome(): DatabaseState['restored'] {
    if (this.#work === undefined) return undefined;

    const { restore, problem } = this.#work;
    const { lineage } = restore;
    if (this.#host.restored?.lineage === lineage) return { lineage, problem: '' };

    return problem === undefined ? undefined : { lineage, problem };
  }

  follow(order: DatabaseOrder): void {
    const host = this.#host;
    const { lineage, restore } = order.record;
    this.#order = order;
    this.server.follow(order);
    this.#closedMs =
      isClosing(order.record) && order.record.primary === host.name ? (this.#closedMs ?? Date.now()) : undefined;

    if (host.restored?.lineage === lineage) {
      host.disk = host.restored;
      host.restored = undefined;
    }

    if (restore?.peer !== host.name || restore.outcome !== undefined) this.#work = undefined;
    else if (this.#work?.restore.lineage !== restore.lineage)
      this.#work = { restore, dueMs: host.nowMs() + host.random.between(restoreMsMin, restoreMsMax) };
  }

  step(): void {
    this.server.step();
    this.#archive();
    if (this.#work !== undefined && this.#outcome === undefined) this.#restore(this.#work);
  }

  #archive(): void {
    const { name, disk } = this.#host;
    const { role, timeline, lineage } = this.server.state ?? {};
    const isCurrent = role === 'primary' || (role === 'standby' && timeline !== 0 && !this.server.isTrap);

    if (this.#order?.record.archiver === name && isCurrent && disk !== undefined && disk.lineage === lineage)
      this.#backups.archive(disk);
  }

  #restore(work: RestoreWork): void {
    const { lineage, atMs } = work.restore;
    const lateMs = this.#host.nowMs() - work.dueMs;
    if (lateMs < 0) return;

    const log = this.#backups.read(atMs);
    if (log === 'too early') work.problem = 'its backups begin at a later time';
    else if (log !== 'incomplete') this.#host.restored = { lineage, log, timeline: 1, promotedIn: 0 };
    else if (lateMs > archiveWaitMs) work.problem = 'its backups end before that time';
  }
}
