/** Which parts of a restore point can no longer be restored. */

import { type App, releaseOf } from '../app.ts';
import type { AnySet, MachineData } from '../data/dataRecords.ts';
import type { Data } from '../rollout/leftData.ts';
import { type LocalStoreRecord, type PeerPresence, storeBasesWith } from './localBackups.ts';
import { dataOf, setOf } from './pointData.ts';
import type { PointPart, RestorePoint, Uncovered } from './restorePoint.ts';

/** The records that say where the parts of points are. */
export interface PointPlaces {
  readonly app: App;
  readonly sets: readonly AnySet[];
  /** The reports of the peers, by their names. */
  readonly reports: ReadonlyMap<string, MachineData>;
  readonly localStores: LocalStoreRecord | undefined;
  readonly peers: PeerPresence;
}

export interface LostPart extends Uncovered {
  /** It returns with a peer that is absent. */
  readonly isAway?: true;
  /** An operator has deleted or converted its data. */
  readonly isIntended?: true;
}

type Loss = Omit<LostPart, keyof Data>;

/** Returns the parts that are gone, and without which the point cannot be restored. Its release uses them. */
export function lostPartsOf(point: RestorePoint, places: PointPlaces): readonly LostPart[] {
  const used = usedDataOf(point, places.app).map(({ name }) => name);

  return gonePartsOf(point, places).filter(({ name }) => point.otherReleases === undefined || used.includes(name));
}

export function gonePartsOf(point: RestorePoint, places: PointPlaces): readonly LostPart[] {
  return point.parts.flatMap((part) => {
    const loss = lossOf(part, point, places);
    return loss === undefined ? [] : { kind: part.kind, name: part.name, ...loss };
  });
}

/** Returns why the local backup of a part cannot be read now; undefined if it can. */
export function localLossOf(part: PointPart, point: string, places: PointPlaces): Loss | undefined {
  const { peers, reports, localStores } = places;
  if (part.kind === 'folder' || part.local === undefined) return { reason: 'it has no local backup' };

  const holders = part.kind === 'store' ? storeBasesWith(localStores, part.version).map(({ peer }) => peer) : [];
  const peer = holders.find((one) => peers.get(one)) ?? part.local.peer;
  if (!peers.has(peer)) return { reason: `its local backup was on ${peer}, which has left` };
  if (!peers.get(peer)) return { reason: `its local backup is on ${peer}, which does not answer`, isAway: true };

  // A runner that has just started has not read its disk yet.
  const report = reports.get(peer);
  const isKept =
    part.kind === 'store'
      ? holders.includes(peer)
      : !report?.hasLocalBackups || report.databases[part.data]?.local?.points.includes(point);
  return isKept ? undefined : { reason: `${peer} had no room for its local backup, or has lost that` };
}

function usedDataOf({ release }: RestorePoint, app: App): readonly Data[] {
  return releaseOf(app, release.number) === undefined ? [] : dataOf(app, release.number);
}

function lossOf(part: PointPart, point: RestorePoint, places: PointPlaces): Loss | undefined {
  const set = setOf(part, places.sets);
  if (part.kind !== 'store' && set?.id !== part.data) return { reason: 'it was deleted', isIntended: true };
  if (part.kind !== 'folder') return part.local?.isOnly ? localLossOf(part, point.id, places) : undefined;
  if (set?.kind !== 'volume') return undefined;

  if (usedDataOf(point, places.app).some(({ kind, name }) => kind === 'database' && name === part.name))
    return { reason: 'it has become a managed database', isIntended: true };

  const { term, points } = places.reports.get(set.primary)?.volumes?.[set.id] ?? {};
  const isRemoved = term === set.term && points?.includes(point.id) === false;
  return isRemoved ? { reason: 'its volume had no room for it, or was replaced' } : undefined;
}
