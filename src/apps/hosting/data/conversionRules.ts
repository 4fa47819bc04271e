/** VOL-10: a copied folder becomes a volume. Its files stay as they are until the volume has a verified copy of them. */
import type { Folder, KeptFiles, Volume } from './dataRecords.ts';
import { holderAbsentMs } from './limits.ts';
import { isStaying, type Situation, type Step } from './situation.ts';
import { emptyVolume } from './volumeRules.ts';

/** The conversion begins when the writers have ended, and the copies that may take over have everything. */
export function beginConversion(folder: Folder, situation: Situation): Step<Volume> | undefined {
  const { self } = situation;
  const own = self.folders[folder.id];
  if (!folder.isConverting || folder.primary !== self.peer || own?.term !== folder.term) return undefined;

  const current = folder.current.filter((peer) => isStaying(peer, situation));
  if (!own.hasData || !own.isAtRest || !current.every((peer) => own.settled.includes(peer))) return undefined;

  const volume = emptyVolume({ ...folder, term: folder.term + 1 }, situation.newId());
  return { record: { ...volume, ancestors: folder.ancestors ?? [], former: { ...folder, current } } };
}

/** Ends a conversion with the volume, or with the former folder. */
export function endConversion(volume: Volume, situation: Situation): Step<KeptFiles> | undefined {
  const { self } = situation;
  const { primary: peer, term } = volume;
  const own = self.volumes?.[volume.id];

  if (peer === self.peer && own?.term === term && own.hasFiles) {
    const note = { change: 'lead', peer, reason: 'an operator converted its folder' } as const;
    return { record: { ...volume, isNew: false, former: undefined }, note };
  }

  const conversionProblem = problemOf(volume, situation);
  if (conversionProblem === undefined) return undefined;

  return {
    record: withFailedConversion(volume, conversionProblem),
    note: { change: 'hold', peer, reason: `its conversion has failed: ${conversionProblem}` },
  };
}

/** Returns the folder as it was before its conversion. */
export function withFailedConversion(set: KeptFiles, conversionProblem: string): Folder {
  const folder = set.kind === 'folder' ? set : { ...set.former!, term: set.term + 1, openFor: '' };

  return { ...folder, isConverting: undefined, conversionProblem };
}

function problemOf({ id, primary }: Volume, { self, hosts, hasLasted }: Situation): string | undefined {
  if (hasLasted('absent', !hosts.has(primary), holderAbsentMs)) return `${primary} does not answer any more`;
  if (primary !== self.peer) return undefined;
  if (self.isLeaving) return `${primary} stops or is drained`;

  const own = self.volumes?.[id];
  return own?.role === 'failed' ? own.problem : own?.mountProblem;
}
