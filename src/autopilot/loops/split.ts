import type { ActionOf } from '../action.ts';
import { cellsMax, loadCellsMax, movedGainMin, splitRestMs } from '../limits.ts';
import type { Loop, Rule } from '../loop.ts';
import { held } from '../reasons.ts';
import { cellIn, type Sight } from '../sight.ts';
import { balanceOf, loadOf } from './balance.ts';
import { ifCellIsFree, ifCellRested, ifNotFailed, ifUnrestricted } from './rules.ts';

type Split = ActionOf<'split'>;

function* splitOptions({ cells }: Sight): Iterable<Split> {
  for (const { cell, isLedHere } of cells) {
    if (!isLedHere) continue;
    yield { kind: 'split', cell, for: 'bytes' };
    yield { kind: 'split', cell, for: 'load' };
  }
}

const ifLarge: Rule<Split> = (sight, action) => {
  if (action.for !== 'bytes') return undefined;
  const { bytes, isCounted } = cellIn(sight, action.cell)!;
  const most = sight.settings.cellBytesMax;
  if (!isCounted && bytes < most) return held('uncounted');
  return bytes < most ? held('small', { bytes, most }) : undefined;
};

function hasTooManyCommands(sight: Sight, cell: string): boolean {
  return cellIn(sight, cell)!.load.commandsPerSecond >= sight.settings.cellCommandsMax;
}

/** Several cells cost more than one, so a split for load must free an overloaded peer, or be asked for. */
const ifBusy: Rule<Split> = (sight, action) => {
  if (action.for !== 'load' || hasTooManyCommands(sight, action.cell)) return undefined;
  const load = loadOf(sight, cellIn(sight, action.cell)!.load);
  const { own, mean, isHigh } = balanceOf(sight);
  const needed = sight.settings.loadMax;
  if (own <= needed) return held('calm', { load, own, needed });
  if (!isHigh) return held('balanced', { own, mean });
  const most = (own - mean) / (1 + movedGainMin);
  return load > most ? undefined : held('movable', { load, most });
};

/** A limit of the policy holds even where a split does not lower the load. */
const ifNotUseless: Rule<Split> = (sight, action) =>
  action.for === 'load' && !hasTooManyCommands(sight, action.cell)
    ? ifUnrestricted('unhelpful')(sight, action)
    : undefined;

/** After a split the new loads must become known. The new sizes are known at once. */
const ifRested: Rule<Split> = (sight, action) =>
  action.for === 'load' ? ifCellRested(splitRestMs)(sight, action) : undefined;

const ifFewCells: Rule<Split> = (sight, action) => {
  const { loadCells } = sight.memory;
  const isLimited = action.for === 'load' && !Number.isFinite(sight.settings.cellCommandsMax);
  if (isLimited && loadCells >= loadCellsMax) return held('manyCells', { cells: loadCells, most: loadCellsMax });
  return sight.allCells >= cellsMax ? held('manyCells', { cells: sight.allCells, most: cellsMax }) : undefined;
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
  weigh: (sight, action) => {
    const { bytes, load } = cellIn(sight, action.cell)!;
    if (action.for === 'bytes') return { gain: bytes, evidence: { bytes }, expected: { bytes: bytes / 2 } };
    const measured = { load: load.fast, commandsPerSecond: load.commandsPerSecond };
    if (hasTooManyCommands(sight, action.cell))
      return { gain: load.fast, evidence: { ...measured, commandsMax: sight.settings.cellCommandsMax }, expected: {} };
    const own = loadOf(sight, sight.own);
    const evidence = { ...measured, own };
    return { gain: load.fast, evidence, expected: { own: own - load.fast / 2 } };
  },
};
