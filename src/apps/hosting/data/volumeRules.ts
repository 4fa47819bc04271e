import { endReversal } from '../points/holds.ts';
import { canHoldVolumes, firstCopies, hasRoomFor } from './copyPlacement.ts';
import { type DataPeerReport, type DataSet, noPeer, type Volume } from './dataRecords.ts';
import { withNewLineage } from './failoverRules.ts';
import { advanceVolumeRestore } from './folderRestore.ts';
import { claimantOf } from './folderRules.ts';
import { claimPatienceMs } from './limits.ts';
import { isStaying, type Situation, type Step } from './situation.ts';

/** Whether a new folder on `first` becomes a volume: that peer can mount it, and so can a standby if there is any other peer. */
export function wantsVolume(first: DataPeerReport, hosts: readonly DataPeerReport[]): boolean {
  return canHoldVolumes(first) && hosts.filter(canHoldVolumes).length >= Math.min(2, hosts.length);
}

export function emptyVolume(set: DataSet, lineage: string): Volume {
  return { kind: 'volume', ...withNewLineage(set, lineage), isNew: true };
}

/** Returns the record of a new volume, on the peer whose instance waits for it. */
export function newVolume(name: string, situation: Situation): Volume | undefined {
  const { self, hosts, newId } = situation;
  if (self.claims[name] === undefined || !wantsVolume(self, [...hosts.values()])) return undefined;

  const able = [...hosts.values()].filter((host) => hasRoomFor(host, 0) && canHoldVolumes(host));
  const copies = firstCopies(self.peer, able, situation);
  return emptyVolume({ name, id: newId(), term: 1, primary: self.peer, copies }, newId());
}

/** The decisions of a primary that a database does not have. */
export function decideAboutFiles(volume: Volume, situation: Situation): Step<Volume> | undefined {
  const { self } = situation;
  const own = self.volumes?.[volume.id];
  if (volume.primary !== self.peer || own?.term !== volume.term || volume.isMoving) return undefined;

  if (volume.isNew && own.hasFiles) return { record: { ...volume, isNew: false } };
  return (
    endReversal(volume, own) ?? advanceVolumeRestore(volume, own) ?? followClaim(volume, own.figures.bytes, situation)
  );
}

/** The instance cannot run on the primary, so the volume moves to it. */
function followClaim(volume: Volume, bytes: number, situation: Situation): Step<Volume> | undefined {
  const { name, copies, preferred } = volume;
  const { self, hosts, hasLasted } = situation;
  const peer = claimantOf(volume, situation);
  if (peer === undefined || self.claims[name] !== undefined || !isStaying(peer, situation)) return undefined;

  const isDue = hasLasted(`claim ${peer}`, true, self.isQuarantined ? 0 : claimPatienceMs);
  if (!isDue || preferred !== noPeer) return undefined;
  if (copies.includes(peer)) return { record: { ...volume, preferred: peer } };

  const withCopy = { ...volume, preferred: peer, copies: [...copies, peer] };
  const host = hosts.get(peer)!;
  return canHoldVolumes(host) && hasRoomFor(host, bytes) ? { record: withCopy } : undefined;
}
