import type { ActionOf } from '../action.ts';
import { cellsMax, loadCellsMax, movedGainMin, splitRestMs } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { cellIn, type Snapshot } from '../snapshot.ts';
import { balanceOf, loadOf } from './balance.ts';
import { ifCellIsFree, ifCellRested, ifNotFailed, ifUnrestricted } from './rules.ts';

type Split = ActionOf<'split'>;

function* splitOptions({ cells }: Snapshot): Iterable<Split> {
  for (const { cell, isLedHere } of cells) {
    if (!isLedHere) continue;
    yield { kind: 'split', cell, for: 'bytes' };
    yield { kind: 'split', cell, for: 'load' };
  }
}

const ifLarge: Rule<Split> = (snapshot, action) => {
  if (action.for !== 'bytes') return undefined;
  const { bytes, isCounted } = cellIn(snapshot, action.cell)!;
  const most = snapshot.settings.cellBytesMax;
  if (!isCounted && bytes < most) return held('uncounted');
  return bytes < most ? held('small', { bytes, most }) : undefined;
};

function hasTooManyCommands(snapshot: Snapshot, cell: string): boolean {
  return cellIn(snapshot, cell)!.load.commandsPerSecond >= snapshot.settings.cellCommandsMax;
}

/** Several cells cost more than one, so a split for load must free an overloaded peer, or be asked for. */
const ifBusy: Rule<Split> = (snapshot, action) => {
  if (action.for !== 'load' || hasTooManyCommands(snapshot, action.cell)) return undefined;

  const load = loadOf(snapshot, cellIn(snapshot, action.cell)!.load);
  const { own, mean, isHigh } = balanceOf(snapshot);
  const needed = snapshot.settings.loadMax;
  if (own <= needed) return held('calm', { load, own, needed });
  if (!isHigh) return held('balanced', { own, mean });

  const most = (own - mean) / (1 + movedGainMin);
  return load > most ? undefined : held('movable', { load, most });
};

/** A limit of the policy holds even where a split does not lower the load. */
const ifNotUseless: Rule<Split> = (snapshot, action) =>
  action.for === 'load' && !hasTooManyCommands(snapshot, action.cell)
    ? ifUnrestricted('unhelpful')(snapshot, action)
    : undefined;

/** After a split the new loads must become known. The new sizes are known at once. */
const ifRested: Rule<Split> = (snapshot, action) =>
  action.for === 'load' ? ifCellRested(splitRestMs)(snapshot, action) : undefined;

const ifFewCells: Rule<Split> = (snapshot, action) => {
  const { loadCells } = snapshot.memory;
  const isLimited = action.for === 'load' && !Number.isFinite(snapshot.settings.cellCommandsMax);
  if (isLimited && loadCells >= loadCellsMax) return held('manyCells', { cells: loadCells, most: loadCellsMax });
  return snapshot.allCells >= cellsMax ? held('manyCells', { cells: snapshot.allCells, most: cellsMax }) : undefined;
};

export const splitLoop: Loop<Split> = {
  name: 'split',
  axis: 'tune',
  senses: 'the size and the load of the cells that this peer leads',
  goal: 'each cell is small enough to be copied in seconds, and none overloads its peer',
  does: 'split',
  shares: [],
  manages: [],
  options: splitOptions,
  rules: [ifLarge, ifBusy, ifCellIsFree, ifRested, ifFewCells, ifNotFailed, ifNotUseless],
  weigh: (snapshot, action) => {
    const { bytes, load } = cellIn(snapshot, action.cell)!;
    if (action.for === 'bytes') return { gain: bytes, evidence: { bytes }, expected: { bytes: bytes / 2 } };

    const measured = { load: load.fast, commandsPerSecond: load.commandsPerSecond };
    if (hasTooManyCommands(snapshot, action.cell))
      return {
        gain: load.fast,
        evidence: { ...measured, commandsMax: snapshot.settings.cellCommandsMax },
        expected: {},
      };

    const own = loadOf(snapshot, snapshot.own);
    const evidence = { ...measured, own };
    return { gain: load.fast, evidence, expected: { own: own - load.fast / 2 } };
  },
};
