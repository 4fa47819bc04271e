import { clockSkewMsMax } from '../../foundation/base/index.ts';

/** The newest backup in a backup folder. */
export interface LastBackup {
  /** Its time on the clock of its writer, which also tells it apart from the others. */
  readonly atMs: number;
  /** The running time of its folder: the sum of the times between the backups. */
  readonly runMs?: number | undefined;
}

/** One reading of both clocks. */
export interface Clocks {
  readonly nowMs: number;
  readonly monotonicMs: number;
}

/** Measures the age of the newest backup in a backup folder. The wall clock gives only its age when it is first seen. */
export class FolderTimer {
  #last: (LastBackup & { readonly monotonicMs: number }) | undefined;

  /** Called for a backup of this process, with the monotonic time that belongs to its `atMs`. */
  onSaved(backup: LastBackup, monotonicMs: number): void {
    this.#last = { ...backup, monotonicMs };
  }

  /** An implausible date makes a backup due, but does not count as time that has passed (BACKUP-8). */
  isDue(newest: LastBackup | undefined, everyMs: number, { nowMs, monotonicMs }: Clocks): boolean {
    if (newest === undefined) return true;

    const wallAgeMs = nowMs - newest.atMs;
    const isPlausible = wallAgeMs >= -clockSkewMsMax && wallAgeMs < 2 * everyMs;
    if (this.#last?.atMs !== newest.atMs)
      this.onSaved(newest, monotonicMs - (isPlausible ? Math.max(0, wallAgeMs) : 0));

    return !isPlausible || monotonicMs - this.#last!.monotonicMs >= everyMs;
  }

  /** Returns the running time of the folder for a new backup. */
  runMsAt(monotonicMs: number): number {
    if (this.#last === undefined) return 0;
    return (this.#last.runMs ?? 0) + Math.ceil(monotonicMs - this.#last.monotonicMs);
  }
}
