import {
  blockAllCommits,
  namesOf,
  noPeer,
  type Replicated,
  successorOf,
  type Volume,
  withPrimary,
} from './dataRecords.ts';
import { unmountableMsMax } from './limits.ts';
import { ifAllowed, isStaying, type Situation, type Step } from './situation.ts';

/** VOL-16: a primary whose copy is unusable hands the volume to one that has all flushed writes, and no known defect. */
export function yieldToSoundCopy(volume: Volume, situation: Situation): Step<Volume> | undefined {
  const reason = reasonToYield(volume, situation);
  const peer = successorOf(volume);
  if (reason === undefined || !isStaying(peer, situation)) return undefined;

  const other = situation.hosts.get(peer)?.volumes?.[volume.id];
  const isCurrent = other?.role === 'standby' && other.term === volume.term && other.lineage === volume.lineage;
  if (!isCurrent || other.defect === 'rejected') return undefined;

  return ifAllowed({ record: withPrimary(volume, peer), note: { change: 'lead', peer, reason } }, situation);
}

function reasonToYield(
  { id, term, primary, sync, origin, former }: Volume,
  { self, hasLasted }: Situation,
): string | undefined {
  const own = self.volumes?.[id];
  if (primary !== self.peer || own?.term !== term || origin !== '' || former !== undefined) return undefined;

  if (own.lacksData) return `the image on ${primary} is missing or incomplete`;
  if (own.defect === 'rejected') return `the file system on ${primary} is damaged`;
  // A named standby takes over from a failed primary by itself.
  if (own.role === 'failed' && sync === noPeer) return `the volume on ${primary} failed: ${own.problem}`;

  const isStuck = own.isUnchecked === true && own.mountProblem !== undefined;
  return hasLasted('uncheckable', isStuck, unmountableMsMax) ? `${primary} cannot mount it` : undefined;
}

/** VOL-16: the first record under which a flush can return ends the right of the former primary. */
export function withTermUsed(step: Step<Replicated>): Step<Replicated> {
  const { record } = step;
  if (record.kind !== 'volume' || namesOf(record) === blockAllCommits) return step;

  return { ...step, record: { ...record, unusedTerm: undefined } };
}

/** Whether the copy of a volume on a peer must be made anew. */
export function hasDefect(peer: string, { id }: Replicated, { hosts }: Situation): boolean {
  return hosts.get(peer)?.volumes?.[id]?.defect !== undefined;
}
