import type { Answer, Command, SimpleAnswer, Work } from '../../command/index.ts';
import { executeWrite } from '../commands/writes.ts';
import type { StateData } from '../stateData.ts';
import { checkReservations, holdersIn } from './reservationCommands.ts';

type Transaction = Command & { readonly kind: 'transaction' };

/**
 * Executes all commands if every check holds. They have one position in the log, so a partial result is never visible.
 */
export function executeTransaction(data: StateData, work: Transaction): Answer {
  if (!checksHold(data, work)) return { kind: 'conflict' };
  data.holders = holdersIn(work);
  const answers: SimpleAnswer[] = [];
  for (const one of work.commands) answers.push(executeWrite(data, one));
  return { kind: 'executed', answers, version: data.version };
}

/** Whether everything that was read is unchanged, and all required reservations are still held. */
export function checksHold(data: StateData, work: Work): boolean {
  for (const { key, version } of work.checks) if ((data.live(key)?.version ?? 0) !== version) return false;
  if (!checkReservations(data, work)) return false;
  for (const range of work.ranges) if (!rangeHolds(data, range)) return false;
  return true;
}

/**
 * Every write has a higher version than all before. So if a range has no newer key and as many keys as before, it has
 * exactly the same keys: none was added, so none can have been removed either.
 */
function rangeHolds(data: StateData, range: Work['ranges'][number]): boolean {
  let count = 0;
  for (const [, item] of data.liveItems(range, false)) {
    // Collections are skipped, as in the original read.
    if (!item.isPlain) continue;
    count++;
    if (count > range.count || item.version > range.newestVersion) return false;
  }
  return count === range.count;
}
