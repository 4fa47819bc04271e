import {
  blockAllCommits,
  type Database,
  isYielding,
  namesOf,
  noPeer,
  type Replicated,
  successorOf,
  type Volume,
  withPrimary,
} from './dataRecords.ts';
import { unmountableMsMax, yieldRetryMs } from './limits.ts';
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

/**
 * PG-22: a primary that has lost pages stops its writes, which would overwrite them on the standbys too. It then moves
 * as planned, so it loses no commit, and a false alarm costs only that move. `followers`: the standbys that it could name.
 */
export function yieldToSoundStandby(
  database: Database,
  followers: readonly string[],
  situation: Situation,
): Step<Database> | undefined {
  const { id, term, primary, sync, preferred, damage } = database;
  const sound = followers.flatMap((peer) => {
    const state = situation.hosts.get(peer)!.databases[id]!;

    return state.term === term && state.lostByPrimary && !state.isSuspect ? { peer, path: state.lostByPrimary } : [];
  });

  if (isYielding(database))
    return sound.some(({ peer }) => peer === preferred) ? undefined : { record: { ...database, preferred: noPeer } };

  const heir = sound.find(({ peer }) => peer === sync) ?? sound[0];
  const isDue = situation.hasLasted('damaged', heir !== undefined, damage?.term === term ? yieldRetryMs : 0);
  if (heir === undefined || !isDue) return undefined;

  const advice = { change: 'lead', peer: heir.peer, reason: lostPagesText(primary, heir.path) } as const;
  const record = { ...database, preferred: heir.peer, damage: { term, ...heir } };
  return situation.mayHeal(database, advice) ? { record } : undefined;
}

export function lostPagesText(peer: string, path: string): string {
  return `${peer} has lost pages of its file ${path}`;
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
