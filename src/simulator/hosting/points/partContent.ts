/** Reads the writes of `shop` from the disks of its primaries, and from the history of its store. */
import type { PointPart } from '../../../apps/hosting/index.ts';
import { databaseName, storeName, volumeName } from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { writesIn } from '../store/storeWrites.ts';
import { VolumeContent } from './volumeContent.ts';
import type { AppWrite } from './writeJournal.ts';

export function presentWrites(world: HostingWorld, kind: PointPart['kind']): readonly AppWrite[] {
  const { writes } = world.ledger;
  if (kind === 'store') return writes.among(writesIn(storeName, world.history.stateAt(Date.now())));

  return writes.among(kind === 'folder' ? volumeOf(world).files : logOf(world, kind));
}

/** Returns undefined if the part does not have the point with that id. */
export function writesOfPoint(world: HostingWorld, id: string, part: PointPart): readonly AppWrite[] | undefined {
  const entries = entriesOfPoint(world, id, part);

  return entries && world.ledger.writes.among(entries);
}

function entriesOfPoint(world: HostingWorld, id: string, part: PointPart): Iterable<number> | undefined {
  if (part.kind === 'store') return writesIn(storeName, world.history.stateAtVersion(part.version));
  if (part.kind === 'folder') return volumeOf(world).points.get(id);

  const log = logOf(world, 'database');
  const end = log.findIndex((entry) => world.ledger.marks.get(entry) === id);
  return end < 0 ? undefined : log.slice(0, end);
}

function volumeOf(world: HostingWorld): VolumeContent {
  return new VolumeContent(logOf(world, 'folder'), world.ledger.volumeChanges);
}

/** A restored database may still lie beside the former one. */
function logOf(world: HostingWorld, kind: 'folder' | 'database'): readonly number[] {
  const { id, primary, lineage } = kind === 'folder' ? world.volume(volumeName)! : world.database(databaseName)!;
  const { disk, restored } = world.machines.find(({ name }) => name === primary)!.logs.get(id)!;

  return [disk, restored].find((one) => one?.lineage === lineage)!.log;
}

/** Whether the volume, or a backup of the database, still has a point. */
export function hasPoint(world: HostingWorld, kind: 'folder' | 'database', id: string): boolean {
  if (kind === 'folder') return volumeOf(world).points.has(id);

  return world.backupPlaces.some((place) => typeof place.readPoint(databaseName, id) !== 'string');
}
