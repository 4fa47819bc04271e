import { contains, lowestKey, type Range } from '../../../foundation/base/index.ts';
import { areWithin, type Command, plainKeyOf, rangeOf } from '../../command/index.ts';

/** Whether a cell with that range holds all keys of a command (CELL-15). */
export function coversKeys(command: Command, range: Range): boolean {
  const key = plainKeyOf(command);
  if (key !== undefined) return contains(range, key);

  const { from, to } = range;
  if (command.kind === 'countCell' || command.kind === 'clearCell') return command.from === from && command.to === to;

  // A vote covers everything that the cell holds of the participants, or there is no vote.
  if (command.kind === 'prepare') return areWithin(command.pieces, command.name.participants, range);
  if (command.kind === 'scriptEffects' && command.stop === 'apart') return false;
  if (from === lowestKey && to === undefined) return true;

  const needed = rangeOf(command);
  if (needed === undefined) return true;
  return needed.from >= from && (to === undefined || (needed.to !== undefined && needed.to <= to));
}
