import { newestFirst } from './sequence.ts';

/** `system` has the records of the system, with the releases of applications. `store` has the keys of users, and `changes` their change log. */
const snapshotKinds = ['system', 'store', 'changes', 'database', 'folder', 'video', 'image'] as const;

/** Describes a snapshot in a repository. No text has a comma or a space. Times are in milliseconds since 1970. */
export interface SnapshotLabel {
  /** The id of the system that wrote it. */
  readonly system: string;
  readonly kind: (typeof snapshotKinds)[number];
  /** `APP.SERVICE`, the name of a video, or else the kind. */
  readonly name: string;
  /** The id of the data, which tells it apart from other data of that name. */
  readonly data: string;
  /** Names one full backup. The newest snapshot of a series supersedes the others. */
  readonly series: string;
  /** The first and the last time to which it can be restored. They differ only for a database and for changes. */
  readonly fromMs: number;
  readonly toMs: number;
  /** The size of its files. */
  readonly bytes: number;
  /** The part of `bytes` that lies in holes of sparse files, and takes no room after a sparse restore. */
  readonly holeBytes?: number | undefined;
  /** For a volume: it has all files that were synced before this time. */
  readonly wholeMs?: number | undefined;
  /** The version of PostgreSQL. */
  readonly major?: number;
  /** The last segment in the log of a database. */
  readonly segment?: string | undefined;
  /** The series whose log it continues. It has no base backup, and is restored together with that series. */
  readonly continues?: string | undefined;
  /** See `Sequenced`. Earlier versions write neither these two fields nor the next three. */
  readonly sequence?: number | undefined;
  readonly seriesSequence?: number | undefined;
  /** The `dueMs` of the round in which its series began. */
  readonly round?: number | undefined;
  /** The running time of its system when its series began. */
  readonly runMs?: number | undefined;
  /** The transaction of the mark at `toMs`. */
  readonly markXid?: number | undefined;
  /** The change log of the store that it belongs to, or that continues it. After a gap another one begins. */
  readonly chain?: number | undefined;
  /** The number of its files with changes. */
  readonly pieces?: number | undefined;
  /** 1 for a backup of a volume between two rounds. It has no `round`. */
  readonly interim?: number | undefined;
}

/** A part of a system that has snapshots of its own. */
export type BackupPart = Pick<SnapshotLabel, 'kind' | 'name' | 'data'>;

export const systemPart: BackupPart = { kind: 'system', name: 'system', data: 'system' };
export const storePart: BackupPart = { kind: 'store', name: 'store', data: 'store' };
export const changesPart: BackupPart = { kind: 'changes', name: 'store-changes', data: 'changes' };

/** Each snapshot can be restored without any other, unless it `continues` a series or has changes. */
export interface Snapshot extends SnapshotLabel {
  /** 64 hexadecimal digits. Users name it by a prefix. */
  readonly id: string;
}

/** How the backups of one part of a system to its repository are going. */
export interface RepositoryState {
  /** When the last full backup began; missing: there is none. */
  readonly fullMs?: number | undefined;
  /** The repository has all that was written before this time. */
  readonly savedMs?: number | undefined;
  /** The same as of the last upload. `savedMs` goes on without a request while nothing changes. */
  readonly uploadedMs?: number | undefined;
  /** These three describe the last snapshot. Earlier versions report none of them. */
  readonly sequence?: number | undefined;
  readonly round?: number | undefined;
  readonly bytes?: number | undefined;
  /** For a database: the segment of the log at which a restarted archiver continues. Earlier versions report none. */
  readonly segment?: string | undefined;
  /** The files of the last backup are from different moments. */
  readonly isSpread?: boolean;
  /** Why the last attempt has failed. */
  readonly problem?: string | undefined;
  /** The last test restore. It has succeeded unless it has a problem. */
  readonly check?: TrialOutcome | undefined;
}

export interface TrialOutcome {
  readonly atMs: number;
  readonly series: string;
  readonly problem?: string;
  /** The running time of the system; only for a part that a peer saves itself. */
  readonly runMs?: number | undefined;
}

const optionalNumbers = [
  'sequence',
  'seriesSequence',
  'round',
  'runMs',
  'markXid',
  'chain',
  'pieces',
  'interim',
  'holeBytes',
  'wholeMs',
] as const;

/** The tag of all snapshots in format 1. Others in the same repository are left alone. */
export const formatTag = 'selfman=1';

/** Returns a label as tags of restic, such as `kind=folder`. */
export function tagsOf(label: SnapshotLabel): string[] {
  const { system, kind, name, data, series, fromMs, toMs, bytes, major, segment, continues } = label;
  const fields = Object.entries({ system, kind, name, data, series, fromMs, toMs, bytes, major, segment, continues });
  const all = [...fields, ...optionalNumbers.map((field) => [field, label[field]] as const)];
  return [formatTag, ...all.flatMap(([field, value]) => (value === undefined ? [] : `${field}=${value}`))];
}

/** Returns undefined for the tags of a foreign snapshot. */
export function labelIn(tags: readonly string[]): SnapshotLabel | undefined {
  const textOf = (field: string): string | undefined =>
    tags.find((tag) => tag.startsWith(`${field}=`))?.slice(field.length + 1);

  const kind = snapshotKinds.find((one) => one === textOf('kind'));
  const [system, name, data, series] = ['system', 'name', 'data', 'series'].map(textOf);
  if (!tags.includes(formatTag) || !kind || !system || !name || !data || !series) return undefined;

  const numbers = { fromMs: Number(textOf('fromMs')), toMs: Number(textOf('toMs')), bytes: Number(textOf('bytes')) };
  if (!Object.values(numbers).every(Number.isFinite)) return undefined;

  const major = Number(textOf('major'));
  const [segment, continues] = ['segment', 'continues'].map(textOf);
  const ofDatabase = { ...(major > 0 && { major }), ...(segment && { segment }), ...(continues && { continues }) };

  const optional = optionalNumbers.map((field) => [field, Number(textOf(field))] as const);
  const present = Object.fromEntries(optional.filter(([, value]) => Number.isSafeInteger(value)));
  return { system, kind, name, data, series, ...numbers, ...ofDatabase, ...present };
}

/** Returns the snapshots that no other supersedes, the newest first. */
export function currentSnapshots(snapshots: readonly Snapshot[]): Snapshot[] {
  const bySeries = new Map<string, Snapshot>();
  for (const snapshot of [...snapshots].sort(newestFirst)) {
    const key = `${snapshot.system} ${snapshot.kind} ${snapshot.data} ${snapshot.series}`;
    if (!bySeries.has(key)) bySeries.set(key, snapshot);
  }
  return [...bySeries.values()];
}

/** Returns the snapshots that a system has made of a part, in their order. */
export function snapshotsOf(snapshots: readonly Snapshot[], system: string, { kind, data }: BackupPart): Snapshot[] {
  return snapshots.filter((one) => one.system === system && one.kind === kind && one.data === data);
}

/** Returns when the full backup of a series began. Its name is that time, for a database after its lineage. */
export function beginningOf(series: string): number {
  const [first, second = first] = series.split('-');
  return Number(second);
}
