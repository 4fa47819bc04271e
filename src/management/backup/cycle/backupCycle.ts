import { Backoff } from './backoff.ts';

/** The steps of one kind of backup. Each of the first three fails by rejecting. */
export interface BackupSteps<Backup> {
  /** Writes a backup, or returns the current one if that lacks only its verification. */
  save(): Promise<Backup>;
  /** Reads it as a restore would. */
  verify(backup: Backup): Promise<void>;
  /** Reports it as verified. Only this step may remove older backups, or permit that. */
  accept(backup: Backup): void | Promise<void>;
  /** Reports a failure, and must not reject. `unverified` is given if the verification has failed. */
  onFailure(problem: string, unverified: Backup | undefined): void | Promise<void>;
  /** Whether the verification must wait for the budget of downloads. */
  isDeferred?(): boolean;
}

/** Takes the backups of one part through their steps, one at a time. The owner decides when a backup is due. */
export class BackupCycle {
  readonly #backoff = new Backoff();

  /** The attempt in progress. It never rejects. */
  get running(): Promise<void> | undefined {
    return this.#backoff.running;
  }

  /** Begins an attempt, unless one runs or has just failed. Another `goal`, such as the next round, ends that pause. */
  start<Backup>(goal: string, steps: BackupSteps<Backup>, signal: AbortSignal): void {
    let unverified: Backup | undefined;

    const attempt = async (): Promise<void> => {
      const backup = await steps.save();
      if (steps.isDeferred?.()) return;

      // BACKUP-11: a backup replaces older ones only after its verification.
      unverified = backup;
      await steps.verify(backup);
      unverified = undefined;

      await steps.accept(backup);
    };

    this.#backoff.start(goal, signal, attempt, (problem) => steps.onFailure(problem, unverified));
  }

  /** Ends the pause after a failure. */
  reset(): void {
    this.#backoff.reset();
  }
}
