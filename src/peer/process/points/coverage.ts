/** Which data of an application a point can have. */
import {
  type AnySet,
  type App,
  type Data,
  type DataPeerReport,
  dataSpecsOf,
  noPeer,
  type Replicated,
  releaseOf,
  servedKindOf,
  storesIn,
} from '../../../apps/hosting/index.ts';
import { hasBase, type RepositoryRecord } from '../repository/index.ts';

/** The reports of the peers, by their names. */
export type Reports = ReadonlyMap<string, DataPeerReport>;

/** `isPassing`: it may soon be covered. `reason` is a clause. */
export interface Obstacle {
  readonly reason: string;
  readonly isPassing?: true;
}

const withoutBackups = { reason: 'it has no backups. Name a backup.repository in the policy' };

export function dataOf(app: App, release: number): readonly Data[] {
  const alone = { ...app, live: release, rollout: null, stops: undefined };
  const specs = dataSpecsOf(alone).map(({ kind, name }) => ({ kind, name }));
  const stores = storesIn(app.name, releaseOf(app, release)!).map((name) => ({ kind: 'store', name }) as const);

  return [...specs, ...stores];
}

/** Returns the release that fits the present data: the live one, or a first one that has not become live. */
export function presentReleaseOf({ live, rollout }: App): number {
  return live === 0 ? rollout!.to : live;
}

export function isAmong(all: readonly Data[], { kind, name }: Data): boolean {
  return all.some((one) => one.kind === kind && one.name === name);
}

export function setOf({ kind, name }: Data, sets: readonly AnySet[]): AnySet | undefined {
  return sets.find((set) => servedKindOf(set) === kind && set.name === name);
}

export function storeObstacleOf(repository: RepositoryRecord | undefined): Obstacle | undefined {
  if (repository?.dueMs === undefined) return withoutBackups;
  if (repository.changes?.problem !== undefined) return { reason: 'its backups fail. selfman backups shows why' };

  return hasBase(repository) ? undefined : { reason: 'its first backup is not complete', isPassing: true };
}

/** Returns why a set takes no part, whatever its peers report. */
export function obstacleOf(
  set: AnySet | undefined,
  app: App,
  repository: RepositoryRecord | undefined,
  reports: Reports,
): Obstacle | undefined {
  if (set === undefined || (set.kind !== 'database' && set.isNew)) return { reason: 'it has no data yet' };
  if (set.kind === 'folder')
    return { reason: `it is a copied folder. To make it a volume: selfman apps convert ${set.name}` };
  if (set.isWaiting) return { reason: `its primary ${set.primary} is down` };
  if (set.kind === 'volume') return undefined;
  if (app.expiresMs !== undefined) return { reason: 'a preview has no backups' };

  // The archiver keeps its role when the policy ends the backups.
  const lacksFolder = set.archiver === noPeer || reports.get(set.archiver)?.hasBackupFolder === false;
  return lacksFolder && repository?.dueMs === undefined ? withoutBackups : undefined;
}

export function holdStateOf({ kind, id, primary, term, hold }: Replicated, reports: Reports) {
  const report = reports.get(primary);
  const copy = kind === 'volume' ? report?.volumes?.[id] : report?.databases[id];

  return copy?.term === term && copy.hold?.id === hold?.id ? copy.hold : undefined;
}

/** Returns why a set is not ready to be held. */
export function delayOf(set: Replicated, reports: Reports): Obstacle | undefined {
  const state = holdStateOf(set, reports);
  if (state?.stage === 'broken') return { reason: state.problem ?? 'its primary has failed' };

  const obstacle = set.kind === 'volume' ? volumeObstacleOf(set, reports) : backupObstacleOf(set, reports);
  return (
    obstacle ??
    (state === undefined ? { reason: `its primary ${set.primary} is not ready`, isPassing: true } : undefined)
  );
}

function volumeObstacleOf({ id, primary, copies }: Replicated, reports: Reports): Obstacle | undefined {
  const unable = copies.find((peer) => reports.get(peer)?.refusesPoints);
  if (unable !== undefined) return { reason: `the file system of ${unable} allows no sparse file of 9 TiB` };

  const problem = reports.get(primary)?.volumes?.[id]?.mountProblem;
  return problem === undefined ? undefined : { reason: `it cannot be mounted: ${problem}` };
}

function backupObstacleOf(set: Replicated & { readonly kind: 'database' }, reports: Reports): Obstacle | undefined {
  const { hasBase: isSaved, repository, backup } = reports.get(set.archiver)?.databases[set.id] ?? {};
  const places = [repository, backup].flatMap((place) => place ?? []);
  if (places.length > 0 && places.every(({ problem }) => problem))
    return { reason: 'its backups fail. selfman backups shows why' };

  return isSaved ? undefined : { reason: 'its first backup is not complete', isPassing: true };
}
