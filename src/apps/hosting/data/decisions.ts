import { beginConversion, endConversion } from './conversionRules.ts';
import { withTermUsed, yieldToSoundCopy } from './damageRules.ts';
import type { DataSpec } from './dataOrder.ts';
import type { AnySet, Folder, Replicated, Volume } from './dataRecords.ts';
import { decideAsStandby, newDatabase } from './failoverRules.ts';
import { decideFolder, newFolder } from './folderRules.ts';
import { assertFolderStep, assertReplicatedStep } from './invariants.ts';
import { decideAsPrimary } from './primaryRules.ts';
import { finishRestore } from './restoreRules.ts';
import { watchRestore } from './restoreWatch.ts';
import { fallAsleep, wakeUp } from './restRules.ts';
import type { Situation, Step } from './situation.ts';
import { decideAboutFiles, newVolume } from './volumeRules.ts';

/** Returns the first record of some data, if this peer can write it now. */
export function newRecord(
  { kind, name, postgres }: DataSpec,
  allowsVolumes: boolean,
  situation: Situation,
): AnySet | undefined {
  if (kind === 'database') return newDatabase(name, situation, postgres);

  const files = (allowsVolumes ? newVolume(name, situation) : undefined) ?? newFolder(name, situation);
  return files && { ...files, needsAcceptance: true };
}

/** Returns this peer's next change of a record. `spec` is missing if no application has the data. */
export function decide(
  set: AnySet,
  version: number,
  spec: DataSpec | undefined,
  situation: Situation,
): Step<AnySet> | undefined {
  // Both run in each pass, because a duration that a pass leaves out starts again.
  const watched = watchRestore(set, spec !== undefined, situation);
  const step = decideAboutCopies(set, version, spec, situation);

  return watched ?? step;
}

function decideAboutCopies(
  set: AnySet,
  version: number,
  spec: DataSpec | undefined,
  situation: Situation,
): Step<AnySet> | undefined {
  if (set.kind === 'folder') return beginConversion(set, situation) ?? decideCopiedFolder(set, situation);
  if (!set.copies.includes(situation.self.peer)) return undefined;
  if (set.kind === 'volume') return decideVolume(set, version, situation);

  if (spec === undefined) return undefined;
  if (set.sleep !== undefined) return wakeUp(set, spec, situation);

  return decideReplicated(set, version, situation) ?? fallAsleep(set, spec, situation);
}

function decideCopiedFolder(folder: Folder, situation: Situation): Step<Folder> | undefined {
  const step = decideFolder(folder, situation);
  if (step !== undefined) assertFolderStep(folder, step.record, situation);

  return step;
}

/** During a conversion no standby takes over, because the files come from the primary's machine. */
function decideVolume(volume: Volume, version: number, situation: Situation): Step<AnySet> | undefined {
  const { former, primary } = volume;
  if (former === undefined) return decideAboutFiles(volume, situation) ?? decideReplicated(volume, version, situation);

  const ended = endConversion(volume, situation);
  return ended ?? (primary === situation.self.peer ? decideReplicated(volume, version, situation) : undefined);
}

function decideReplicated(set: Replicated, version: number, situation: Situation): Step<Replicated> | undefined {
  const step =
    (set.kind === 'database' ? finishRestore(set, situation) : yieldToSoundCopy(set, situation)) ??
    (set.primary === situation.self.peer ? decideAsPrimary(set, version, situation) : decideAsStandby(set, situation));
  if (step === undefined) return undefined;

  assertReplicatedStep(set, step.record, version, situation);
  return withTermUsed(step);
}
