import {
  type AnySet,
  canHoldVolumes,
  copiesWanted,
  type DataPeerReport,
  dataNameOf,
  type Folder,
  hasRoomForCopy,
  isRestoring,
  volumesMax,
} from '../../../apps/hosting/index.ts';
import { keeperOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { DataSnapshot } from './dataReports.ts';

export const volumeLevelProblem = 'volumes need the same new version on all peers. Upgrade them first';

/** Says which peers cannot mount volumes, and why; undefined if all can. */
function obstaclesOf(hosts: readonly DataPeerReport[]): string | undefined {
  const obstacleOf = ({ volumes, volumeObstacle }: DataPeerReport): string =>
    volumes === undefined ? 'has an older version' : (volumeObstacle ?? `has ${volumesMax} volumes`);

  const unable = hosts.filter((host) => !canHoldVolumes(host)).slice(0, copiesWanted);
  return unable.map((host) => `${host.peer} ${obstacleOf(host)}`).join('; ') || undefined;
}

/** Returns the warning of `deploy` about new folders; undefined if they keep all promises of volumes. */
export function newFolderWarning(hosts: readonly DataPeerReport[], hasLevel: boolean): string | undefined {
  const obstacles = hasLevel ? obstaclesOf(hosts) : 'the upgrade of the peers is not complete';
  if (obstacles === undefined) return kernelWarning(hosts);

  const risk =
    'After a crash they wait for their server. Going on with a copy loses the last writes, and can damage any database but SQLite.';
  return `Not all peers can mount replicated volumes: ${obstacles}. So new folders may be copied file by file. ${risk}`;
}

/** Returns the warnings of `deploy` about limits that have no effect. */
export function keepLimitWarnings(
  app: string,
  services: readonly StoredService[],
  sets: readonly AnySet[],
): readonly string[] {
  const isCopied = (service: StoredService): boolean =>
    sets.some(({ kind, name }) => kind === 'folder' && name === dataNameOf(app, keeperOf(service)));

  return services
    .filter((one) => one.keepLimitBytes !== undefined && (one.keep === undefined || isCopied(one)))
    .map(({ name }) => `The keep_limit of ${name} has no effect, because that service has no replicated volume.`);
}

function kernelWarning(hosts: readonly DataPeerReport[]): string | undefined {
  const peers = hosts.flatMap(({ peer, hasStrictPageLimit }) => (hasStrictPageLimit === false ? peer : []));
  if (peers.length === 0) return undefined;

  return [
    `The kernel of ${peers.join(', ')} is older than Linux 6.2.`,
    'Synced writes to volumes are safe, but a crash during a burst can lose more than 3 s of the others.',
    'On Debian 12, install linux-image-6.12-amd64 (or -arm64) and reboot.',
  ].join(' ');
}

/** Returns the record with which the conversion of a copied folder begins. */
export function converting(set: AnySet, { hosts }: DataSnapshot): Result<Folder, string> {
  const { name, id, primary, copies } = set;
  if (set.kind !== 'folder') return failure(`${name} is ${set.kind === 'volume' ? 'a volume already' : 'a database'}`);
  if (isRestoring(set)) return failure(`${name} is being restored`);

  const absent = copies.find((peer) => !hosts.has(peer));
  if (absent !== undefined) return failure(`${absent}, which has a copy of ${name}, does not answer`);

  const holders = copies.map((peer) => hosts.get(peer)!);
  const obstacles = obstaclesOf(holders);
  if (obstacles !== undefined) return failure(`not all peers with a copy can mount volumes: ${obstacles}`);

  const own = hosts.get(primary)!.folders[id];
  if (!own?.hasData) return failure(`${primary} does not have the files of ${name}`);

  const short = holders.find((host) => !hasRoomForCopy(host, own.figures.bytes));
  if (short?.isLeaving) return failure(`${short.peer} stops or is drained`);
  if (short !== undefined) return failure(`${short.peer} needs room for a second copy of ${name}, and 1 GB more`);

  return success({ ...set, isConverting: true, conversionProblem: undefined });
}
