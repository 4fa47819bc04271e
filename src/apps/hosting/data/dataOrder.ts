import type { BackupSettings } from '../../../management/autopilot/index.ts';
import type { RepositoryAccess } from '../../../management/backup/index.ts';
import { type App, memoryOf, type Release, releaseOf } from '../app.ts';
import { isHeldBack } from '../points/guard.ts';
import { dataKindOf, isolationOf, keeperOf, type StoredService, type WantedIsolation } from '../service/index.ts';
import type { Database, Folder, Volume } from './dataRecords.ts';

/** A database or a folder that an application wants. */
export interface DataSpec extends Pick<StoredService, 'memoryBytes' | 'postgres' | 'keepLimitBytes'> {
  readonly isolation: WantedIsolation;
  readonly kind: 'database' | 'folder';
  readonly name: string;
  /** It belongs to a preview, and gets no backups: those would outlast it. */
  readonly isTemporary?: true;
  /** Its application sleeps, and has no process left. */
  readonly isIdle?: true;
  /** An operation on its application may need the protected restore points. */
  readonly isChanging?: true;
  /** Its application is stopped for a restore. Only for a database. */
  readonly isRestoring?: true;
}

export interface DatabaseOrder {
  readonly record: Database;
  readonly version: number;
  /** Missing if no application has it any more. Then its servers stop. */
  readonly spec?: DataSpec | undefined;
  /** The size, and whether the disk of the primary is nearly full. */
  readonly bytes: number;
  readonly isFull: boolean;
  /** Missing until the primary of this term has reported. */
  readonly primaryTimeline?: number | undefined;
  /** Why the primary has failed, while it waits for its next attempt. */
  readonly failure?: string | undefined;
  /** The `segment` that its archiver reports for the repository. */
  readonly savedSegment?: string | undefined;
  /** The end of the log of the primary, and the place from which the local backups need it. */
  readonly position?: number | undefined;
  readonly localPosition?: number | undefined;
  /** The system has the feature level at which a planned move keeps unlogged tables (PG-23). */
  readonly movesUnloggedTables?: boolean;
}

export interface VolumeOrder extends Omit<FolderOrder, 'record'> {
  readonly record: Volume;
  readonly version: number;
  /** The time in which all its copies are compared once; missing: never. */
  readonly scrubEveryMs?: number | undefined;
  /** The free space on the fullest disk of another copy, if that lacks room for restore points. */
  readonly leastFreeBytes?: number | undefined;
  /** See `PointSpace`. */
  readonly keepsProtected?: boolean;
}

export interface FolderOrder {
  readonly record: Folder;
  /** This peer is about to stop. */
  readonly isLeaving: boolean;
  readonly spec?: DataSpec | undefined;
}

/** The desired state that a peer sends to its runner after each read of the records. */
export interface DataOrder {
  readonly self: string;
  readonly databases: readonly DatabaseOrder[];
  readonly volumes: readonly VolumeOrder[];
  readonly folders: readonly FolderOrder[];
  /** The ids of deleted data. */
  readonly deleted: readonly string[];
  /** The last known relays of the peers, by their names. */
  readonly relays: Readonly<Record<string, string>>;
  readonly backup?: BackupSettings | undefined;
  /** Missing without a repository, and for a few seconds after the start of a peer or of a recovery. */
  readonly repository?: RepositoryOrder | undefined;
}

export interface RepositoryOrder {
  readonly access: RepositoryAccess;
  /** The folder for the cache of restic on this machine. */
  readonly cache: string;
  /** The id of this system. */
  readonly system: string;
  /** Names the round. Data without a full backup of this round needs one. Missing: the repository is only read. */
  readonly dueMs?: number | undefined;
  /** The running time of the system, by which backups expire. */
  readonly runMs?: number | undefined;
  /** The ids of the data whose next test restore waits for the budget of downloads. */
  readonly deferred?: readonly string[] | undefined;
}

/** Whether the servers of a database should not run. They start before its record says that it wakes. */
export function isResting({ record, spec }: Pick<DatabaseOrder, 'record' | 'spec'>): boolean {
  return record.sleep?.phase === 'asleep' && spec?.isIdle === true;
}

export function dataNameOf(app: string, service: string): string {
  return `${app}.${service}`;
}

export function partsOfDataName(name: string): { readonly app: string; readonly service: string } {
  const [app = '', service = ''] = name.split('.');
  return { app, service };
}

/** Returns the release that serves, and then one that is rolled out. The settings of the later one count for data. */
export function releasesWithData(app: App): readonly Release[] {
  const { rollout } = app;
  const awaitsPoint = rollout?.guard?.isExclusive && isHeldBack(rollout);
  const coming = rollout === null || rollout.phase === 'back' || awaitsPoint ? 0 : rollout.to;
  const numbers = [...unusedReleasesWithData(app).filter((number) => number !== app.live), app.live, coming];

  return numbers.flatMap((number) => releaseOf(app, number) ?? []);
}

/** Returns the releases whose data runs only for a restore point or a restore. */
export function unusedReleasesWithData({ stops = [], rollout }: App): readonly number[] {
  const former = rollout?.guard?.stage === 'saving' ? rollout.guard.former : undefined;

  return [...stops.flatMap(({ releases = [] }) => releases), ...(former === undefined ? [] : [former.live])];
}

/** A stopped application keeps its data. */
export function dataSpecsOf(app: App): readonly DataSpec[] {
  const specs = new Map<string, DataSpec>();
  const ofPreview = app.expiresMs === undefined ? {} : ({ isTemporary: true } as const);

  const all = releasesWithData(app).flatMap(({ services }) => services.map((service) => ({ service, services })));

  for (const { service, services } of all) {
    const kind = dataKindOf(service);
    const name = dataNameOf(app.name, keeperOf(service));
    const isolation = isolationOf(service);
    const { postgres } = service;
    if (kind !== undefined)
      specs.set(`${kind} ${name}`, {
        kind,
        name,
        memoryBytes: memoryOf(app, service),
        isolation,
        postgres,
        ...keepLimitOf(keeperOf(service), services),
        ...ofPreview,
      });
  }
  return [...specs.values()];
}

/** Among services that share a volume, the lowest limit counts. */
function keepLimitOf(keeper: string, services: readonly StoredService[]): Pick<DataSpec, 'keepLimitBytes'> {
  const limits = services.filter((one) => keeperOf(one) === keeper).flatMap((one) => one.keepLimitBytes ?? []);

  return limits.length === 0 ? {} : { keepLimitBytes: Math.min(...limits) };
}
