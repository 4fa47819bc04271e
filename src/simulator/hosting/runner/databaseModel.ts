import {
  baseDelayMsOf,
  type Database,
  type DatabaseOrder,
  type DatabaseState,
  isClosing,
  isResting,
  type Restore,
} from '../../../apps/hosting/index.ts';
import { type Disk, type PostgresHost, PostgresModel } from '../../models/index.ts';
import { postgresMajor } from '../applications.ts';
import type { BackupModel } from '../backups/backupModel.ts';
import type { ChainModel } from '../backups/chainModel.ts';
import type { Clocks } from '../clocks.ts';
import { archiveWaitMs, localBaseShare, restoreMsMax, restoreMsMin } from '../limits.ts';
import type { Surroundings } from '../machine.ts';
import { DatabaseHoldModel } from '../points/databaseHoldModel.ts';

/** The files of a database or a volume on one machine. They outlive a crash. */
export interface DatabaseFiles extends PostgresHost {
  /** The result of a restore, which lies beside the running copy until the record names its lineage. */
  restored: Disk | undefined;
  /** The ids of the points in its local backups. */
  readonly localPoints: Set<string>;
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
  readonly hold: DatabaseHoldModel;
  readonly #host: DatabaseFiles;
  /** Undefined in a world without off-site backups. */
  readonly #backups: BackupModel | undefined;
  readonly #local: ChainModel;
  readonly #uploadMs: () => number;
  readonly #clocks: Clocks;
  #order: DatabaseOrder | undefined;
  #work: RestoreWork | undefined;
  #closedMs: number | undefined;
  #caughtUp: DatabaseState['caughtUp'];
  /** The lineage whose first backup is on its way, and its start on the monotonic clock. */
  #upload: { readonly lineage: string; readonly beganMs: number } | undefined;

  constructor(host: DatabaseFiles, local: ChainModel, { backups, hasBackups, ledger, clocks }: Surroundings) {
    this.server = new PostgresModel(host);
    this.hold = new DatabaseHoldModel(this.server, ledger);
    this.#host = host;
    this.#backups = hasBackups ? backups : undefined;
    this.#local = local;
    this.#uploadMs = () => backups.uploadMs;
    this.#clocks = clocks;
  }

  get record(): Database | undefined {
    return this.#order?.record;
  }

  get state(): DatabaseState | undefined {
    const { state } = this.server;
    if (this.#order === undefined || state === undefined) return undefined;

    const { archiver, lineage } = this.#order.record;
    const beganMs = this.#backups?.beganMsOf(lineage);
    const backup = this.#backups && { backup: { atMs: beganMs ?? 0, problem: '' } };
    const base = beganMs !== undefined && ({ hasBase: true } as const);
    const hold = this.hold.stateFor(this.#ledRecord);
    const restored = this.#outcome;

    const closedMs = this.#closedMs;
    const caughtUp = this.#caughtUp;
    const saved = archiver === this.#host.name && { ...backup, ...base, ...(caughtUp && { caughtUp }) };
    const idle = this.#order.spec?.isIdle && ({ hasNoClients: true, isSaved: true } as const);

    const local = this.#localStateOf(this.#order);
    return { ...state, ...saved, ...idle, ...(restored && { restored }), ...(closedMs && { closedMs }), hold, local };
  }

  #localStateOf({ record: { name, archiver, lineage }, spec }: DatabaseOrder): DatabaseState['local'] {
    const isArchiver = archiver === this.#host.name && spec !== undefined && !spec.isTemporary;
    const spans = this.#local.spansOf(name, isArchiver ? lineage : undefined);
    if (!isArchiver && spans.length === 0) return undefined;

    const fromMs = isArchiver ? this.#local.beganMsOf(lineage) : undefined;
    const current = fromMs === undefined ? undefined : { lineage, fromMs };
    return { spans, points: [...this.#host.localPoints], current };
  }

  /** The record, while this copy is its open primary. */
  get #ledRecord(): Database | undefined {
    return this.server.isOpen ? this.record : undefined;
  }

  get #outcome(): DatabaseState['restored'] {
    if (this.#work === undefined) return undefined;

    const { restore, problem } = this.#work;
    const { lineage } = restore;
    if (this.#host.restored?.lineage === lineage) return { lineage, problem: '', ...majorAfter(restore) };

    return problem === undefined ? undefined : { lineage, problem };
  }

  follow(order: DatabaseOrder): void {
    const host = this.#host;
    const { lineage, restore } = order.record;
    this.#order = order;
    this.server.follow(order);
    this.hold.follow(this.#ledRecord);

    const isClosed = isClosing(order.record) && order.record.primary === host.name;
    this.#closedMs = isClosed ? (this.#closedMs ?? Date.now()) : undefined;

    if (host.restored?.lineage === lineage) {
      host.disk = host.restored;
      host.restored = undefined;
    }

    if (restore?.peer !== host.name || restore.outcome !== undefined) this.#work = undefined;
    else if (this.#work?.restore.lineage !== restore.lineage)
      this.#work = { restore, dueMs: host.nowMs() + host.random.between(restoreMsMin, restoreMsMax) };
  }

  step(): void {
    if (this.#order?.spec === undefined || isResting(this.#order)) return this.server.stop();

    this.server.step();
    this.hold.step();
    this.#archive(this.#order);
    if (this.#work !== undefined && this.#outcome === undefined) this.#restore(this.#work);
  }

  #archive({ record, spec }: DatabaseOrder): void {
    const { name, disk } = this.#host;
    if (record.archiver !== name || disk?.lineage !== record.lineage) return;

    const closedMs = isClosing(record) ? record.restore!.closedMs : undefined;
    if (spec?.isTemporary) {
      this.#caughtUp = closedMs === undefined ? undefined : { closedMs, isSaved: false };
      return;
    }

    const { role, timeline } = this.server.state!;
    if (role !== 'primary' && (role !== 'standby' || timeline === 0 || this.server.isTrap)) return;

    const nowMs = this.#clocks.wallMsOf(record.primary);
    const places = [this.#local, this.#backups].flatMap((place) => place ?? []);
    const ready = places.filter((place) => this.#hasBaseIn(place, record, nowMs));
    for (const place of ready) place.archive(record.name, disk, nowMs);

    const { id, phase } = record.hold ?? {};
    if (phase === 'releasing' && typeof this.#local.readPoint(record.name, id!) !== 'string')
      this.#host.localPoints.add(id!);
    if (closedMs === undefined || this.#host.reach(record.primary)?.position !== disk.log.length) return;

    for (const place of ready) place.close(record.lineage, closedMs);
    const undoers = record.restore!.workflow === undefined ? [places.at(-1)!] : places;
    const isSaved = undoers.some((place) => (place.beganMsOf(record.lineage) ?? Number.POSITIVE_INFINITY) <= closedMs);
    if (ready.length > 0) this.#caughtUp = { closedMs, isSaved };
  }

  /** A local base backup is faster than an upload. */
  #hasBaseIn(place: ChainModel, record: Database, nowMs: number): boolean {
    const { lineage } = record;
    if (place.beganMsOf(lineage) !== undefined) return true;
    if (this.#upload?.lineage !== lineage) this.#upload = { lineage, beganMs: this.#host.nowMs() };

    const neededMs = this.#uploadMs() * (place === this.#local ? localBaseShare : 1);
    return this.#host.nowMs() - this.#upload.beganMs >= neededMs && baseDelayMsOf(record, nowMs) <= 0;
  }

  #restore(work: RestoreWork): void {
    const { lineage, atMs, isToEnd, point, source } = work.restore;
    const lateMs = this.#host.nowMs() - work.dueMs;
    if (lateMs < 0) return;
    if (work.restore.upgradesTo !== undefined) return this.#upgrade(lineage);

    const { name, local } = source!;
    const readFrom = (place: ChainModel) =>
      point === undefined ? place.read(name, isToEnd ? undefined : atMs) : place.readPoint(name, point);
    const own = local && readFrom(this.#local);
    const log = local === 'only' || typeof own === 'object' ? own! : readFrom(this.#backups!);
    if (log === 'too early') work.problem = 'its backups begin at a later time';
    else if (log !== 'incomplete') this.#host.restored = { lineage, log, timeline: 1, promotedIn: 0 };
    else if (lateMs > archiveWaitMs) work.problem = 'its backups end before that time';
  }

  /** It copies what the primary has, once that answers. */
  #upgrade(lineage: string): void {
    const { primary, term } = this.#order!.record;
    const log = this.#host.reach(primary)?.logOf(term);

    if (log !== undefined) this.#host.restored = { lineage, log: [...log], timeline: 1, promotedIn: 0 };
  }
}

/** A restore in this world reads the backup of the first version. */
function majorAfter({ upgradesTo = postgresMajor }: Restore): { readonly major: number } {
  return { major: upgradesTo };
}
