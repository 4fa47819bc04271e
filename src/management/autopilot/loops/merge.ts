import type { ActionOf } from '../action.ts';
import { idleCellShare, idleKnownMs, moveRestMs, rememberedMs } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { cellIn, type Snapshot } from '../snapshot.ts';
import { ifCellIsFree, ifCellRested, ifNotFailed, ifPeersAreSteady } from './rules.ts';

type Merge = ActionOf<'merge'>;

function* mergeOptions({ cells }: Snapshot): Iterable<Merge> {
  for (const { cell, isLedHere, below } of cells) {
    if (isLedHere) yield { kind: 'merge', cell, into: below?.cell ?? '' };
  }
}

const ifSmall: Rule<Merge> = (snapshot, { cell }) => {
  const { bytes, isCounted, below } = cellIn(snapshot, cell)!;
  const most = snapshot.settings.mergeBytesMax;
  if (below === undefined) return held('noNeighbour');
  if (!isCounted) return held('uncounted');
  return bytes + below.bytes >= most ? held('large', { bytes: bytes + below.bytes, most }) : undefined;
};

/**
 * The load that a merged cell would have must stay below half of what splits it. The load of the lower cell counts if it
 * is known here; otherwise its leader checks it. A cell with load must be known for a day: it may come from a split for load.
 */
const ifCalmForADay: Rule<Merge> = (snapshot, { cell, into }) => {
  const upper = cellIn(snapshot, cell)!.load;
  const neededMs = upper.dayMax < idleCellShare ? idleKnownMs : rememberedMs;
  if (upper.knownMs < neededMs) return held('unknownPast', { knownMs: upper.knownMs, neededMs });

  const load = upper.dayMax + (cellIn(snapshot, into)?.load.dayMax ?? 0);
  const most = snapshot.settings.loadMax / 4;
  const commands = upper.commandsPerSecond + (cellIn(snapshot, into)?.load.commandsPerSecond ?? 0);
  if (load >= most) return held('loaded', { load, most });

  const commandsMax = snapshot.settings.cellCommandsMax / 2;
  return commands < commandsMax ? undefined : held('manyCommands', { commands, most: commandsMax });
};

export const mergeLoop: Loop<Merge> = {
  name: 'merge',
  axis: 'tune',
  senses: 'the size of neighbouring cells, and their highest load of the last day',
  goal: 'no more cells than needed',
  does: 'merge',
  shares: [],
  manages: [],
  options: mergeOptions,
  rules: [ifSmall, ifCalmForADay, ifPeersAreSteady, ifCellIsFree, ifCellRested(moveRestMs), ifNotFailed],
  weigh: (snapshot, { cell }) => {
    const { bytes, below, load } = cellIn(snapshot, cell)!;
    const both = bytes + below!.bytes;
    return { gain: -both, evidence: { bytes: both, load: load.dayMax }, expected: { bytes: both } };
  },
};
