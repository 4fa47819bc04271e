/** Which data of an application a point can have. */
import {
  type AnySet,
  type App,
  copyOn,
  type Database,
  type DataPeerReport,
  hasOpened,
  type LocalBackupState,
  noPeer,
  type PeerPresence,
  type PointPlaces,
  type Replicated,
} from '../../../apps/hosting/index.ts';
import { hasBase, type RepositoryRecord } from '../repository/index.ts';

/** The reports of the peers, by their names. */
export type Reports = ReadonlyMap<string, DataPeerReport>;

/** `reason` is a clause. */
export interface Obstacle {
  readonly reason: string;
  /**
   * `progressing`: it ends with work that is under way. `passing`: it may end soon. `empty`: there is nothing to lose.
   * `permanent`: no point can ever have this data. Missing: it needs an operator.
   */
  readonly kind?: 'progressing' | 'passing' | 'empty' | 'permanent';
}

/** The records that say which backups there are. */
export interface BackupPlaces extends Pick<PointPlaces, 'app' | 'localStores' | 'peers'> {
  readonly reports: Reports;
  readonly repository: RepositoryRecord | undefined;
}

/** For each place of backups: why it will not get the present state of some data; undefined if it will. */
export interface BackupObstacles {
  readonly local: Obstacle | undefined;
  readonly offSite: Obstacle | undefined;
}

const withoutBase = { reason: 'its first backup is not complete', kind: 'progressing' } as const;
const failing = { reason: 'its backups fail. selfman backups shows why' };
const none = { reason: 'it has no backups' };
const ofPreview = { reason: 'a preview has no backups', kind: 'permanent' } as const;

/** One place is enough. Without any, the one that will be ready first counts. */
export function backupObstacleOf({ local, offSite }: BackupObstacles): Obstacle | undefined {
  if (local === undefined || offSite === undefined) return undefined;

  return offSite.kind === 'progressing' && local.kind !== 'progressing' ? offSite : local;
}

export function storeObstaclesOf({ app, repository, localStores, peers }: BackupPlaces): BackupObstacles {
  const { archiver = noPeer, current, problem, lacksRoom } = localStores ?? {};
  const state = { problem, lacksRoom, isCurrent: current !== undefined };
  const local = app.expiresMs === undefined ? localObstacleOf(archiver, state, peers) : ofPreview;

  if (repository?.dueMs === undefined) return { local, offSite: none };
  if (repository.changes?.problem !== undefined) return { local, offSite: failing };
  return { local, offSite: hasBase(repository) ? undefined : withoutBase };
}

export function databaseObstaclesOf({ id, archiver, lineage }: Database, places: BackupPlaces): BackupObstacles {
  const { hasBase: isSaved, repository, backup, local: own } = places.reports.get(archiver)?.databases[id] ?? {};
  const local = localObstacleOf(archiver, own && { ...own, isCurrent: own.current?.lineage === lineage }, places.peers);

  const others = [repository, backup].flatMap((place) => place ?? []);
  if (others.length === 0 || !places.peers.get(archiver)) return { local, offSite: none };
  if (others.every(({ problem }) => problem)) return { local, offSite: failing };
  return { local, offSite: isSaved ? undefined : withoutBase };
}

function localObstacleOf(
  archiver: string,
  state: (Pick<LocalBackupState, 'problem' | 'lacksRoom'> & { readonly isCurrent: boolean }) | undefined,
  peers: PeerPresence,
): Obstacle | undefined {
  if (archiver !== noPeer && !peers.get(archiver))
    return { reason: `${archiver}, which writes its backups, does not answer`, kind: 'passing' };
  if (archiver === noPeer || state === undefined) return { reason: 'no peer writes its backups yet', kind: 'passing' };

  // Another peer may take over.
  if (state.problem !== undefined)
    return { reason: `its local backup on ${archiver} fails: ${state.problem}`, kind: 'passing' };
  return state.isCurrent ? undefined : withoutBase;
}

/** Returns why a set takes no part, whatever its peers report. */
export function obstacleOf(set: AnySet | undefined, app: App): Obstacle | undefined {
  if (set === undefined || (set.kind === 'database' ? !hasOpened(set) : set.isNew))
    return { reason: 'it has no data yet', kind: 'empty' };
  if (set.kind === 'folder')
    return {
      reason: `it is a copied folder. To make it a volume: selfman apps convert ${set.name}`,
      kind: 'permanent',
    };
  if (set.isWaiting) return { reason: `its primary ${set.primary} is down`, kind: 'passing' };

  return set.kind === 'database' && app.expiresMs !== undefined ? ofPreview : undefined;
}

/** Returns why the present data of a set is out of reach, so that a restore need not wait for a point with it. */
export function lossOf(set: AnySet | undefined, { reports, peers }: BackupPlaces): string | undefined {
  if (set === undefined || set.kind === 'folder') return undefined;

  const { primary, sync, term } = set;
  const isAway = (peer: string): boolean => !peers.get(peer);
  if (set.isWaiting || [primary, sync].every(isAway)) return `its primary ${primary} is down`;

  const state = copyOn(reports.get(primary), set);
  const ofVolume = set.kind === 'volume' ? reports.get(primary)?.volumes?.[set.id] : undefined;
  const problem = ofVolume?.mountProblem ?? (state?.role === 'failed' ? state.problem : undefined);
  return state?.term === term && problem !== undefined ? `it fails on ${primary}: ${problem}` : undefined;
}

export function holdStateOf({ kind, id, primary, term, hold }: Replicated, reports: Reports) {
  const report = reports.get(primary);
  const copy = kind === 'volume' ? report?.volumes?.[id] : report?.databases[id];

  return copy?.term === term && copy.hold?.id === hold?.id ? copy.hold : undefined;
}

/** Returns why a set is not ready to be held. */
export function delayOf(set: Replicated, places: BackupPlaces): Obstacle | undefined {
  const state = holdStateOf(set, places.reports);
  const loss = lossOf(set, places);
  if (loss !== undefined) return { reason: loss, kind: 'passing' };

  const unable = set.kind === 'volume' && set.copies.find((peer) => places.reports.get(peer)?.refusesPoints);
  if (unable) return { reason: `the file system of ${unable} allows no sparse file of 9 TiB`, kind: 'permanent' };
  if (state === undefined) return { reason: `its primary ${set.primary} is not ready`, kind: 'passing' };

  return set.kind === 'database' ? backupObstacleOf(databaseObstaclesOf(set, places)) : undefined;
}
