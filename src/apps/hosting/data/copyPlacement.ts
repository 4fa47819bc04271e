import { obstacleTo } from '../containers/requirements.ts';
import { missingExtensions } from '../service/index.ts';
import type { AnySet, Database, DataPeerReport } from './dataRecords.ts';
import { copiesWanted, replaceCopyMs, roomBytesMin, volumesMax } from './limits.ts';
import { type DataHost, ifAllowed, isStaying, type Situation, type Step } from './situation.ts';

/** The copies of a database or a folder, as its primary sees them. */
export interface CopyHealth {
  readonly bytes: number;
  /** The copies that keep up, including the primary. */
  readonly healthy: readonly string[];
  /** The copies that must stay. */
  readonly pinned: readonly string[];
  isFailing(host: DataHost): boolean;
  canHold(host: DataHost): boolean;
}

/** Adds a missing copy, or removes a surplus one when enough others keep up. */
export function placeCopies<T extends AnySet>(set: T, health: CopyHealth, situation: Situation): Step<T> | undefined {
  const { hosts, hasLasted } = situation;
  const usable = set.copies.filter((peer) => isStaying(peer, situation) && !health.isFailing(hosts.get(peer)!));
  const lost = set.copies.filter((peer) => hasLasted(`lost ${peer}`, !usable.includes(peer), replaceCopyMs));

  if (usable.length < 2 || set.copies.length - lost.length < copiesWanted) {
    const able = [...hosts.values()].filter((host) => hasRoomFor(host, health.bytes) && health.canHold(host));
    const peer = bestHost(able, set.copies, situation);
    const reason = `only ${usable.length} of ${copiesWanted} copies were available`;
    if (peer === undefined) return undefined;

    return ifAllowed(
      { record: { ...set, copies: [...set.copies, peer] }, note: { change: 'copy', peer, reason } },
      situation,
    );
  }
  const removable = set.copies.filter((peer) => !health.pinned.includes(peer));
  const surplus = removable.find((peer) => !health.healthy.includes(peer)) ?? removable[0];
  if (surplus === undefined || health.healthy.filter((peer) => peer !== surplus).length < copiesWanted)
    return undefined;
  return ifAllowed({ record: { ...set, copies: set.copies.filter((peer) => peer !== surplus) } }, situation);
}

export function hasRoomFor({ isLeaving, freeBytes }: DataPeerReport, bytes: number): boolean {
  return !isLeaving && freeBytes > bytes + roomBytesMin;
}

/** Whether a peer can take a further volume. */
export function canHoldVolumes({ volumes, volumeObstacle }: DataPeerReport): boolean {
  return volumes !== undefined && volumeObstacle === undefined && Object.keys(volumes).length < volumesMax;
}

export function canRun(host: DataPeerReport, { architecture, major, extensions, hasImage }: Database): boolean {
  if (hasImage) return host.architecture === architecture && obstacleTo({}, host.containers) === undefined;

  const hasExtensions = missingExtensions(host, major, extensions).length === 0;
  return host.architecture === architecture && host.majors.includes(major) && hasExtensions;
}

/** Returns the first peer with further copies, spread as far as possible. */
export function firstCopies(first: string, able: readonly DataHost[], situation: Situation): readonly string[] {
  const copies = [first];
  while (copies.length < copiesWanted) {
    const peer = bestHost(able, copies, situation);
    if (peer === undefined) break;
    copies.push(peer);
  }
  return copies;
}

/**
 * Avoids quarantined peers, and spreads over zones, then machines. Then it prefers the peers of the application's other
 * data, and the fewest copies and primaries.
 */
export function bestHost(
  able: readonly DataHost[],
  copies: readonly string[],
  { hosts, siblings = [] }: Situation,
): string | undefined {
  const sharing = (host: DataHost, domain: 'zone' | 'machine'): number =>
    copies.filter((peer) => host[domain] !== '' && hosts.get(peer)?.[domain] === host[domain]).length;
  const loadOf = ({ databases, folders, volumes }: DataHost): number =>
    Object.values({ ...databases, ...volumes }).reduce(
      (sum, { role }) => sum + (role === 'primary' ? 2 : 1),
      Object.keys(folders).length,
    );
  const siblingsOn = ({ peer }: DataHost): number =>
    siblings.filter((set) => (copies.length === 0 ? set.primary === peer : set.copies.includes(peer))).length;
  return able
    .filter(({ peer }) => !copies.includes(peer))
    .sort(
      (a, b) =>
        Number(a.isQuarantined ?? false) - Number(b.isQuarantined ?? false) ||
        sharing(a, 'zone') - sharing(b, 'zone') ||
        sharing(a, 'machine') - sharing(b, 'machine') ||
        siblingsOn(b) - siblingsOn(a) ||
        loadOf(a) - loadOf(b) ||
        (a.peer < b.peer ? -1 : 1),
    )[0]?.peer;
}
