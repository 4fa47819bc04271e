import type { RepositoryState, Snapshot } from '../../../management/backup/index.ts';
import type { DisabledAccess, RestoreReport } from '../../../management/httpApi/index.ts';
import type { ContainerSupport } from '../containers/requirements.ts';
import type { Hold, HoldState, KeptPoint, Reversal } from '../points/holds.ts';
import type { LocalBackupState } from '../points/localBackups.ts';
import type { DatabaseOwner, InstalledExtensions } from '../service/index.ts';

/** The fields that databases, volumes and folders share. */
export interface DataSet {
  /** `APP.SERVICE`. */
  readonly name: string;
  /** Random. It tells the data apart from deleted data of the same name. */
  readonly id: string;
  /** Grows with each new primary. */
  readonly term: number;
  /** The peer that accepts writes. */
  readonly primary: string;
  /** The peers that have or get a copy, including the primary. */
  readonly copies: readonly string[];
  /** If no restore point can have it, the file must accept that for a release command. Older data counts as accepted. */
  readonly needsAcceptance?: true;
}

/** Data whose commits wait for a named standby. Each change checks the version of the record. */
export interface SynchronousSet extends DataSet {
  /** The named standby, which has all acknowledged commits. Empty: only the primary has them. */
  readonly sync: string;
  /** The standby that is about to be named (PG-3); empty: none. */
  readonly next: string;
  /** While none is named: the last other peer that had all acknowledged commits. A forced failover loses least there. */
  readonly lastWhole?: string | undefined;
  /** Commits wait for no standby (PG-5). */
  readonly isAlone: boolean;
  /** No standby follows, and the primary may not go on alone (PG-21). */
  readonly isStalled?: true | undefined;
  /** The last lineage that had a named standby in an earlier term. Its first copies are complete. */
  readonly mirroredLineage?: string | undefined;
  /** Names one history. A restore or a forced failover begins a new one, and the other copies are made again. */
  readonly lineage: string;
  /** Until the primary has the lineage: `new`, or the lineage that it continues. Otherwise empty. */
  readonly origin: string;
  /** A planned move is in progress: the gates hold their sessions. */
  readonly isMoving: boolean;
  /** The peer that an operator has chosen as the next primary; empty: none. */
  readonly preferred: string;
  /** The primary is down, and no standby may take over. */
  readonly isWaiting: boolean;
  readonly hold?: Hold | undefined;
  /** The restore points that it keeps, the oldest first. */
  readonly points?: readonly KeptPoint[] | undefined;
}

/** A folder on a replicated block device. Its commits are its flushes. */
export interface Volume extends SynchronousSet, Pick<Folder, 'isNew' | 'restore' | 'ancestors'> {
  readonly kind: 'volume';
  /** Its files were lost. So it never begins empty, also if their restore fails. */
  readonly wasLost?: boolean;
  /** During a conversion: the record that returns if that fails (VOL-10). */
  readonly former?: Folder | undefined;
  /** A term in which no flush can have returned yet. While it lasts, `lastWhole` has all flushed writes (VOL-16). */
  readonly unusedTerm?: number | undefined;
  readonly reversal?: Reversal;
}

/** The two ways to store the folder of a service. Their records have the same key. */
export type KeptFiles = Folder | Volume;
export type AnySet = Database | KeptFiles;

/** The kinds of data that share the rules for standbys and failovers. */
export type Replicated = Database | Volume;

/** A PostgreSQL database. */
export interface Database extends SynchronousSet {
  readonly kind: 'database';
  readonly major: number;
  readonly architecture: string;
  /** Its programs come from the image of its service, and its application has a superuser. */
  readonly hasImage?: true;
  /** It began as a copy of the volume of its service. That volume is outdated, if it still exists. */
  readonly isConverted?: true;
  /** Missing: the role and its database have the name of the application. */
  readonly owner?: DatabaseOwner | undefined;
  /** The peer that writes the backups; empty: none. */
  readonly archiver: string;
  /** The extensions of its application file that were created. Each copy needs their libraries. */
  readonly extensions?: readonly string[];
  readonly restore?: Restore;
  /** The last term whose primary had lost pages, with their file, and the standby that had them (PG-22). */
  readonly damage?: { readonly term: number; readonly path: string; readonly peer: string } | undefined;
  /** The ids of the other databases from whose backups it was restored, the last one first. */
  readonly ancestors?: readonly string[];
  /** Its servers are stopped or starting on purpose, so their silence is no failure. `bytes`: its last size. */
  readonly sleep?: { readonly phase: 'asleep' | 'waking'; readonly bytes: number } | undefined;
}

/** The last restore of a database. */
export interface Restore extends RestoreOrigin {
  /** It stays when another peer takes over. Missing below `levelFor.workflows`, where the lineage is the id. */
  readonly id?: string;
  readonly lineage: string;
  readonly peer: string;
  /** The target, in milliseconds since 1970. */
  readonly atMs: number;
  /** The target is the end of the backup instead. Earlier versions write neither this nor `source`. */
  readonly isToEnd?: boolean;
  /** The id of a restore point. Its place in the log is the target, and `atMs` only selects the backup. */
  readonly point?: string | undefined;
  readonly source?: RestoreSource;
  /** PG-20: it reads no backup, but copies the running database into this major version. */
  readonly upgradesTo?: number | undefined;
  /** No password of the backup stays. */
  readonly hasNewPasswords?: boolean;
  /** The restored copy is ready, so the primary refuses clients. `closedMs`: since when, by its clock (PG-19). */
  readonly isClosing?: true | undefined;
  readonly closedMs?: number | undefined;
  /** The backups have all commits of the replaced database, up to this time. */
  readonly undoMs?: number | undefined;
  /** The system is a rehearsal, so the original of the database may still run. */
  readonly isRehearsal?: boolean;
  /** The backup of a database that is neither this one nor an ancestor gives a copy. */
  readonly sparesOthers?: boolean;
  readonly outcome?: RestoreOutcome;
}

/** Earlier versions write none of these. The times are in milliseconds since 1970. */
export interface RestoreOrigin {
  readonly by?: string | undefined;
  readonly beganMs?: number;
  /** When a peer last worked on it (OPS-2). */
  readonly aliveMs?: number;
  /** The workflow that it is a part of. Its application is stopped, so a break discards nothing. */
  readonly workflow?: string | undefined;
  /** Its workflow lets it replace the data only when all parts have become `ready`. */
  readonly staging?: 'requested' | 'ready' | undefined;
  /** The restore before it, whose command may not have seen its end yet. */
  readonly previous?: RestoreReport | undefined;
}

/** The backups that the restore of a database may take (PG-7). */
export interface RestoreSource {
  readonly name: string;
  /** The id of the database with that name, and its lineage. Empty if the system has none. */
  readonly owners: readonly string[];
  readonly ancestors: readonly string[];
  /** The start of the id of one backup, which may be that of any database with the name. */
  readonly snapshot?: string | undefined;
  readonly hasRepository?: boolean;
  /** The local backups on the peer of the restore come `first`, or are the `only` ones. */
  readonly local?: 'first' | 'only' | undefined;
}

/** `endMs`: the time of the last commit, if the backup ends before the target. `problem` is empty after a success. */
export interface RestoreOutcome {
  readonly problem: string;
  readonly endMs?: number;
  /** Missing unless the result is a copy of a database from an image. Earlier versions write none. */
  readonly disabled?: DisabledAccess;
}

/** A folder that outlives the instances of a service. */
export interface Folder extends DataSet {
  readonly kind: 'folder';
  /** It has the volumes of containers, whose owners are kept. */
  readonly hasVolumes?: true | undefined;
  /** The database whose files its volumes have. No copy follows such a folder while it is open (CONT-6). */
  readonly pinnedBy?: string | undefined;
  /** The primary may create the folder. */
  readonly isNew: boolean;
  /** The claim of the instance that may write (KEEP-1); empty: none. */
  readonly openFor: string;
  /** The other copies that keep up. An operator loses least with these after a crash (KEEP-3). */
  readonly current: readonly string[];
  /** The last term whose primary may have lacked writes of the one before (KEEP-8). */
  readonly failoverTerm?: number;
  /** It is about to become a volume, and admits no instance. Or why the last conversion has failed. */
  readonly isConverting?: true | undefined;
  readonly conversionProblem?: string | undefined;
  readonly restore?: FolderRestore;
  /** The ids of the folders from whose backups it was restored. */
  readonly ancestors?: readonly string[];
}

/** The last restore of a folder. The folder serves while its primary is `fetching` and verifying the files. */
export interface FolderRestore extends RestoreOrigin {
  readonly id: string;
  readonly snapshot: Pick<Snapshot, 'id' | 'data' | 'toMs' | 'bytes' | 'holeBytes'>;
  /** The files come from the restore point `snapshot.id` of this volume, which has the same primary. */
  readonly pointOf?: Pick<Volume, 'name' | 'id' | 'term'> | undefined;
  readonly phase: 'fetching' | 'installing' | 'done' | 'failed';
  /** The absent primary of a copied folder, which gets that back unless the restored files are installed. */
  readonly movedFrom?: string | undefined;
  /** The original of the files may still run, so PostgreSQL in them must not act for it. */
  readonly isCopy?: boolean | undefined;
  readonly isRehearsal?: boolean | undefined;
  readonly disabled?: DisabledAccess | undefined;
  /** Why it has failed, or a defect that the files already had when they were saved. */
  readonly problem?: string | undefined;
  readonly warning?: string | undefined;
}

/** The state of a copy of a database or a volume. */
export interface CopyState {
  /** The lineage of the record if the peer has its files; otherwise empty. */
  readonly lineage: string;
  /** The term of the record that the peer follows. */
  readonly term: number;
  /** `starting` includes a server that does not respond. */
  readonly role: 'stopped' | 'copying' | 'starting' | 'standby' | 'primary' | 'failed';
  /** The timeline that a primary writes, or that a standby receives now; 0: none. That of a volume is its term. */
  readonly timeline: number;
  /** The standbys that respond to a primary. That is no proof that they follow it (PG-4). */
  readonly standbys: readonly string[];
  /** The version of the record under which the first of `namesOf` has confirmed all commits (PG-3). */
  readonly confirmed: number;
  /** A primary accepts clients (PG-6). */
  readonly isOpen: boolean;
  readonly problem: string;
  /** On a primary. */
  readonly hold?: HoldState | undefined;
  readonly figures: { readonly bytes: number };
}

export interface DatabaseState extends CopyState {
  /** The disk is nearly full, and the primary accepts only reads. */
  readonly isFull: boolean;
  /** All connections of a primary are in use. */
  readonly isCrowded?: true;
  /** On a primary: the extensions of the application file that exist, and why the next one does not. */
  readonly extensions?: readonly string[];
  readonly extensionProblem?: string;
  /** On a primary: something in the database that puts its data at risk, and that only its application can change. */
  readonly risk?: string | undefined;
  /** On a primary in a planned move: its unlogged tables are on their way. Or why that has failed a moment ago (PG-23). */
  readonly isSending?: true;
  readonly moveProblem?: string;
  /** On a standby: a file with pages that the primary has lost. */
  readonly lostByPrimary?: string;
  /** On a standby: it may have lost pages itself. */
  readonly isSuspect?: true;
  /** `major` and `owner`: the version and the database of the backup. */
  readonly restored?: RestoreOutcome & { readonly lineage: string; readonly major?: number; readonly owner?: string };
  /** On the archiver: the commits before the running restore are on their way to the backups. */
  readonly isCatchingUp?: true;
  /** On the archiver: the backups have a base of this lineage, so they will reach each later commit. */
  readonly hasBase?: true;
  /** On the archiver: the `closedMs` of that restore once it has caught up, and whether its backups have that time. */
  readonly caughtUp?: { readonly closedMs: number; readonly isSaved: boolean };
  /** On a primary: when it has closed its clients for that restore. */
  readonly closedMs?: number;
  /** While its application sleeps. On a primary: no client is connected. On the archiver: the backups need nothing. */
  readonly hasNoClients?: true;
  readonly isSaved?: true;
  /** When the last base backup ended (0: never), and why backups fail now, be it only those of the primary. */
  readonly backup?: { readonly atMs: number; readonly problem: string };
  /** On the archiver. */
  readonly repository?: RepositoryState | undefined;
  /** On the archiver, and on former ones. */
  readonly local?: LocalBackupState | undefined;
  /** On a primary: the size, the bytes of log that each standby lacks, and the end of the log. */
  readonly figures: {
    readonly bytes: number;
    readonly lag: Readonly<Record<string, number>>;
    readonly position?: number;
  };
}

/** All further fields but the first five are those of the primary. */
export interface VolumeState extends CopyState, Pick<FolderState, 'fetched' | 'repository'> {
  /** Its files are open, and are no whole copy. An empty `lineage` alone may mean that they were not read. */
  readonly lacksData?: true;
  /** The lineage of a whole copy that a forced takeover has not replaced yet. */
  readonly formerLineage?: string;
  /** Why it must be made anew: its file system has failed a check, or its open files have lost their names. */
  readonly defect?: 'rejected' | 'deleted';
  /** All its sectors have checksums. */
  readonly hasChecksums?: true;
  /** Damage within the last day that no copy could undo, with the place of its report. */
  readonly incident?: string | undefined;
  /** Its file system has not passed its check, so it changes no other copy (VOL-13). */
  readonly isUnchecked?: true;
  /** A read waits for this peer, which may have the last good version of a sector. */
  readonly awaitedPeer?: string;
  /** The copies that have fallen behind the writes. */
  readonly slowPeers?: readonly string[];
  /** The file system is mounted, and has the folder. */
  readonly hasFiles?: boolean;
  /** Why it cannot be mounted or filled. */
  readonly mountProblem?: string | undefined;
  /** The result of putting the files of a restore in place. */
  readonly installed?: Pick<FolderRestore, 'id' | 'problem'> | undefined;
  /** Files cannot grow. Without a `shortage`, the disk is nearly full. */
  readonly isFull?: boolean;
  readonly shortage?: 'disk' | 'limit' | 'size' | 'inodes' | undefined;
  /** The ids of its restore points, once it has read them, and that of the reversal before its mount. */
  readonly points?: readonly string[] | undefined;
  readonly reverted?: string | undefined;
  /** `points`: the bytes that each keeps. */
  readonly figures: {
    readonly bytes: number;
    readonly usage?: VolumeUsage | undefined;
    readonly points?: Readonly<Record<string, number>> | undefined;
  };
  /** The copies differ, and there is no majority. */
  readonly isDisputed?: true;
}

/** The space of a mounted volume. */
export interface VolumeUsage {
  readonly usedBytes: number;
  /** The part of that which files have allocated, and which takes no space on the disk yet. */
  readonly preallocatedBytes: number;
  /** What the disk of the primary has left for all its volumes. */
  readonly diskRoomBytes: number;
  readonly limitBytes?: number | undefined;
  readonly inodes: number;
  readonly freeInodes: number;
}

/** Returns the state of a copy that does not run. */
export function absentVolume(problem?: string): VolumeState {
  return {
    role: problem === undefined ? 'starting' : 'failed',
    problem: problem ?? '',
    lineage: '',
    term: 0,
    timeline: 0,
    standbys: [],
    confirmed: 0,
    isOpen: false,
    figures: { bytes: 0 },
  };
}

/** The state of a copy of a folder. */
export interface FolderState {
  readonly term: number;
  readonly hasData: boolean;
  readonly hasVolumes?: true | undefined;
  /** On the primary: a database in the folder whose files cannot be copied while it runs. */
  readonly engine?: string | undefined;
  /** On the primary: the copies that keep up well enough to take over, and those that lack writes of some age. */
  readonly linked: readonly string[];
  readonly late?: readonly string[] | undefined;
  /** On the primary: the result of fetching the files of a restore. */
  readonly fetched?: Pick<FolderRestore, 'id' | 'problem' | 'warning' | 'disabled'> | undefined;
  /** The copy had no room to preserve the files that a recent failover has replaced. */
  readonly hasDiscardedFiles?: true;
  /** On the primary: the copies that have everything, since no instance writes any more (KEEP-2). */
  readonly settled: readonly string[];
  /** On the primary: all writers have ended for a conversion. */
  readonly isAtRest?: true;
  readonly problem: string;
  /** On the one peer that backs the folder up. */
  readonly repository?: RepositoryState | undefined;
  /** `version` grows with each update of a copy. `lag`: the age of each copy in milliseconds. */
  readonly figures: {
    readonly bytes: number;
    readonly version: number;
    readonly lag: Readonly<Record<string, number>>;
    /** The same for the files that are no SQLite databases. */
    readonly fileLag?: Readonly<Record<string, number>> | undefined;
    /** A copy has all commits, and all other writes, from before these times, in milliseconds since 1970. */
    readonly coverage?: { readonly commitsMs: number; readonly filesMs: number } | undefined;
  };
}

/** The data on one machine, as its runner reports it. */
export interface MachineData {
  readonly relay: string;
  readonly freeBytes: number;
  /** The installed versions of PostgreSQL. */
  readonly majors: readonly number[];
  readonly extensions?: InstalledExtensions;
  readonly architecture: string;
  readonly containers?: ContainerSupport;
  /** Whether the backup folder of the policy exists, and answers. */
  readonly hasBackupFolder: boolean;
  /** It writes local backups, and has read those on its disk. */
  readonly hasLocalBackups?: true | undefined;
  /** Whether it has restic; missing while it knows of no repository. */
  readonly repositoryAccess?: 'ready' | 'no program';
  /** By id. */
  readonly databases: Readonly<Record<string, DatabaseState>>;
  readonly folders: Readonly<Record<string, FolderState>>;
  readonly volumes?: Readonly<Record<string, VolumeState>>;
  /** Why it cannot mount volumes, as a predicate. */
  readonly volumeObstacle?: string | undefined;
  /** Its file system allows no file as long as an image with restore points. */
  readonly refusesPoints?: true;
  /** Whether its kernel keeps a writer from running ahead of the copies of a volume. */
  readonly hasStrictPageLimit?: boolean;
  /** By the name of a folder: a random value for the instance that uses it or waits for it. */
  readonly claims: Readonly<Record<string, string>>;
}

export interface DataPeerReport extends MachineData {
  readonly kind: 'peer';
  readonly peer: string;
  readonly isLeaving: boolean;
}

/** `deleted`: peers remove their copies with this id. `survey`: peers report although there is no data yet. */
export type DataRecord =
  | Replicated
  | Folder
  | DataPeerReport
  | { readonly kind: 'deleted'; readonly id: string; readonly name: string }
  | { readonly kind: 'survey' };

/** Returns the report with zeros for the numbers that change all the time. */
export function withoutFigures<Report extends MachineData>(report: Report): Report {
  const cleared = <State>(states: Readonly<Record<string, State>>, figures: object): Record<string, State> =>
    Object.fromEntries(Object.entries(states).map(([id, state]) => [id, { ...state, figures }]));
  return {
    ...report,
    freeBytes: 0,
    databases: cleared(report.databases, { bytes: 0, lag: {} }),
    folders: cleared(report.folders, { bytes: 0, version: 0, lag: {} }),
    ...(report.volumes && { volumes: cleared(report.volumes, { bytes: 0 }) }),
  };
}

export function isDataSet(record: DataRecord): record is AnySet {
  return record.kind === 'database' || record.kind === 'volume' || record.kind === 'folder';
}

/** To applications, backups and clients a volume is a folder. */
export function servedKindOf({ kind }: Pick<AnySet, 'kind'>): 'database' | 'folder' {
  return kind === 'database' ? kind : 'folder';
}

/** Returns the id of a record within its family. */
export function idOfRecord(record: DataRecord): string {
  if (record.kind === 'survey') return record.kind;
  if (isDataSet(record)) return idOfSet(servedKindOf(record), record.name);

  return `${record.kind}/${record.kind === 'peer' ? record.peer : record.id}`;
}

export function idOfSet(kind: 'database' | 'folder', name: string): string {
  return `${kind}/${name}`;
}

/** The stored value of `sync`, `next`, `preferred` and `archiver` while no peer has that role. */
export const noPeer = '';

/** A list with a standby that does not exist, so that all commits wait (PG-5). */
export const blockAllCommits: readonly string[] = [noPeer];

export function copyOn(machine: MachineData | undefined, { kind, id }: Replicated): CopyState | undefined {
  return kind === 'database' ? machine?.databases[id] : machine?.volumes?.[id];
}

/** Returns what a machine reports about the backups of some data in the repository. */
export function backupStateOn({ databases, folders, volumes }: MachineData, id: string): RepositoryState | undefined {
  return (databases[id] ?? folders[id] ?? volumes?.[id])?.repository;
}

/** PG-19: whether a restored copy is about to replace the database. */
export function isClosing({ restore }: Database): boolean {
  return restore?.isClosing === true && restore.outcome === undefined;
}

/** PG-22: whether a damaged primary is handing over to the standby that has its lost pages. */
export function isYielding(set: Replicated): boolean {
  return set.kind === 'database' && set.damage?.term === set.term && set.damage.peer === set.preferred;
}

/** Whether the sessions of clients wait for the next primary. */
export function holdsSessions(database: Database): boolean {
  return database.isMoving || isYielding(database);
}

export function hasNamedStandby({ sync }: Database): boolean {
  return sync !== noPeer;
}

/**
 * Returns the standbys for which each commit waits (PG-3). The next standby comes first, so that the change moves the
 * priority of both.
 */
export function namesOf({ sync, next, isAlone }: Replicated): readonly string[] {
  const names = [next, sync].filter((name) => name !== noPeer);
  return names.length > 0 || isAlone ? names : blockAllCommits;
}

/** Whether a database has accepted clients at some time. */
export function hasOpened({ term, sync, isAlone }: Replicated): boolean {
  return term > 1 || sync !== noPeer || isAlone;
}

export function isReadyWith(database: Database, extensions: readonly string[]): boolean {
  return hasOpened(database) && extensions.every((name) => database.extensions?.includes(name));
}

/** Returns the record for the next primary. Its commits wait until it has a standby or goes on alone. */
export function withPrimary<T extends Replicated>(set: T, primary: string): T {
  const reset = { sync: noPeer, next: noPeer, isAlone: false, isMoving: false, isWaiting: false, preferred: noPeer };
  const term = set.term + 1;

  return {
    ...set,
    ...reset,
    ...(set.kind === 'volume' && { unusedTerm: term }),
    term,
    primary,
    lastWhole: set.primary,
    isStalled: undefined,
    mirroredLineage: set.sync === noPeer ? set.mirroredLineage : set.lineage,
  };
}

/** PG-3: returns the record with which commits wait for no standby. The named one loses its right to take over. */
export function withoutStandby<T extends Replicated>(set: T): T {
  const lastWhole = set.sync === noPeer ? set.lastWhole : set.sync;

  return { ...set, sync: noPeer, next: noPeer, isAlone: true, isStalled: undefined, lastWhole };
}

/** PG-21: whether commits wait until a standby catches up. `own`: the state of the primary. */
export function awaitsStandby({ isStalled, isAlone, sync }: Replicated, own: CopyState | undefined): boolean {
  return isStalled === true && !isAlone && own?.role === 'primary' && !own.standbys.includes(sync);
}

/** Returns the other peer that has all acknowledged commits; `noPeer` if there is none. */
export function successorOf(set: Replicated): string {
  const isUnused = set.kind === 'volume' && set.unusedTerm === set.term && namesOf(set) === blockAllCommits;

  return isUnused && set.lastWhole !== set.primary ? (set.lastWhole ?? noPeer) : set.sync;
}

/** Whether a peer has the only copy that may continue a database or a folder. `isAlive` judges other peers. */
export function isOnlyCopy(set: AnySet, peer: string, isAlive: (peer: string) => boolean): boolean {
  const whole = [set.primary, ...(set.kind === 'folder' ? set.current : [set.sync])];
  return whole.includes(peer) && !whole.some((other) => other !== peer && isAlive(other));
}

declare module '../../../store/records/index.ts' {
  interface RecordValues {
    data: DataRecord;
    dataStates: DataPeerReport;
  }
}
