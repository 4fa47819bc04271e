import {
  type AnySet,
  awaitsStandby,
  canRun,
  copyOn,
  type Folder,
  type Replicated,
  type Volume,
  withFailover,
  withoutStandby,
  withPrimary,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { bestCopyText, type DataSnapshot } from './dataReports.ts';

export interface Promotion {
  readonly peer: string;
  /** The copy takes over at once, whatever it lacks. Then a database or a volume gets this lineage. */
  readonly mayLose: boolean;
  readonly lineage: string;
}

type Hosts = DataSnapshot['hosts'];

/** Returns the record with which a peer becomes the primary on the order of an operator. */
export function promoted(set: AnySet, promotion: Promotion, hosts: Hosts): Result<AnySet, string> {
  const { peer } = promotion;
  if (!set.copies.includes(peer) || !hosts.has(peer))
    return failure(`${peer} is no running peer with a copy. The copies are on ${set.copies.join(', ')}`);
  if (set.kind === 'volume' && isStoppedByDamage(set, hosts)) return promotedAfterDamage(set, promotion, hosts);
  if (peer === set.primary) return success(set);
  if (set.kind === 'volume' && set.former !== undefined) return failure(`${set.name} is being converted`);

  return set.kind === 'folder' ? promotedFolder(set, promotion, hosts) : promotedReplica(set, promotion, hosts);
}

/** PG-21: returns the record with which a primary goes on without a standby, on the order of an operator. */
export function leftAlone(set: AnySet, peer: string, hosts: Hosts): Result<AnySet, string> {
  const { name, primary } = set;
  if (set.kind === 'folder') return failure(`${name} is a copied folder, which has no standby`);
  if (peer !== primary) return failure(`--alone takes the primary of ${name}, which is ${primary}`);
  if (set.isAlone) return success(set);

  const own = copyOn(hosts.get(primary), set);
  if (!awaitsStandby(set, own)) return failure(`the writes of ${name} wait for no standby. See selfman apps data`);

  // VOL-13: the other copies keep their rights until this one has passed its check.
  if (hosts.get(primary)!.volumes?.[set.id]?.isUnchecked) return failure(`${name} is being checked. Try again`);

  return success(withoutStandby(set));
}

function promotedFolder(folder: Folder, { peer, mayLose }: Promotion, hosts: Hosts): Result<Folder, string> {
  const { name, id, primary, pinnedBy } = folder;
  if (hosts.get(primary)?.folders[id]?.hasData)
    return failure(`a copied folder moves only with its instance. selfman apps convert ${name} makes it a volume`);
  if (pinnedBy !== undefined)
    return failure(`no copy follows the files of ${pinnedBy}. Use selfman backups restore --folder ${name} --at 0s`);
  if (!hosts.get(peer)!.folders[id]?.hasData) return failure(`the copy on ${peer} is not complete`);

  return mayLose ? success(withFailover(folder, peer)) : failure(lossWarning(peer, primary));
}

function promotedReplica(
  set: Replicated,
  { peer, mayLose, lineage }: Promotion,
  hosts: Hosts,
): Result<Replicated, string> {
  const { primary, sync } = set;
  const isAsleep = set.kind === 'database' && set.sleep !== undefined && hosts.has(primary);
  if (isAsleep || copyOn(hosts.get(primary), set)?.role === 'primary') return moved(set, peer, hosts);
  if (copyOn(hosts.get(peer), set)?.lineage !== set.lineage) return failure(`the copy on ${peer} is not complete`);
  if (peer === sync) return success(withPrimary(set, peer));
  if (mayLose) return success({ ...withPrimary(set, peer), lineage, origin: set.lineage, lastWhole: undefined });

  const choice = hosts.has(sync) ? `Choose ${sync}, which has them all, or` : undefined;
  return failure(lossWarning(peer, primary, choice) + bestCopyText(set, hosts));
}

/** CHECK-1: the primary works, so nothing justifies a peer that has failed its self-test. */
function moved(set: Replicated, peer: string, hosts: Hosts): Result<Replicated, string> {
  if (set.kind === 'database' && !canRun(hosts.get(peer)!, set))
    return failure(`${peer} cannot run its PostgreSQL now. See: selfman machine check ${peer}`);

  return success({ ...set, preferred: peer });
}

function isStoppedByDamage({ id, primary }: Volume, hosts: Hosts): boolean {
  const own = hosts.get(primary)?.volumes?.[id];

  return own?.awaitedPeer !== undefined || (own?.isUnchecked === true && own.mountProblem !== undefined);
}

/** The operator decides between copies that differ, and may also choose the primary. */
function promotedAfterDamage(
  volume: Volume,
  { peer, mayLose, lineage }: Promotion,
  hosts: Hosts,
): Result<Volume, string> {
  const other = hosts.get(peer)?.volumes?.[volume.id];
  const origin = other?.lineage || other?.formerLineage;
  if (!origin) return failure(`the copy on ${peer} is not complete`);
  if (mayLose) return success({ ...withPrimary(volume, peer), lineage, origin, lastWhole: undefined });

  return peer === volume.sync && origin === volume.lineage
    ? success(withPrimary(volume, peer))
    : failure(`the copy on ${peer} may be damaged, or lack the last writes. To go on with it, add --lose-commits`);
}

function lossWarning(peer: string, primary: string, choice = 'To go on without them,'): string {
  return `${peer} may lack the last writes of ${primary}. ${choice} add --lose-commits`;
}
