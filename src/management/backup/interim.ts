/* Interim backups: those of a changed volume between two rounds. They have no test restore. */
import {
  interimCostFactor,
  interimHourMs,
  interimHoursKept,
  interimPauseMsMax,
  interimPauseMsMin,
  interimsKept,
} from './limits.ts';
import { currentSnapshots, type Snapshot } from './snapshot.ts';

/** BACKUP-19: returns the time from the beginning of one to that of the next. `costMs`: the processor time of the first. */
export function interimPauseMs(costMs: number): number {
  return Math.min(interimPauseMsMax, Math.max(interimPauseMsMin, interimCostFactor * costMs));
}

export function isInterim({ interim }: Pick<Snapshot, 'interim'>): boolean {
  return interim !== undefined;
}

/**
 * BACKUP-20: returns those that stay of all snapshots of a part: the newest, and the first of each hour. Those go
 * that are more than a day of running time older than the newest snapshot.
 */
export function keptInterims(own: readonly Snapshot[]): readonly Snapshot[] {
  const hourOf = (one: Snapshot): number => Math.floor((one.runMs ?? 0) / interimHourMs);
  const all = currentSnapshots(own);
  const recent = all.filter((one) => isInterim(one) && hourOf(all[0]!) - hourOf(one) <= interimHoursKept);

  const firstByHour = new Map(recent.map((one) => [hourOf(one), one]));
  return [...recent.slice(0, interimsKept), ...firstByHour.values()];
}
