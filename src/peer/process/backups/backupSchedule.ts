import { setTimeout as pause } from 'node:timers/promises';
import type { BackupSettings } from '../../../management/autopilot/index.ts';
import { Backoff, BackupCycle, type BackupSteps } from '../../../management/backup/cycle/index.ts';
import { FolderTimer, nextSequence } from '../../../management/backup/index.ts';
import type { SystemEntry } from '../../../management/backup/writer/index.ts';
import type { PeerFetch } from '../../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../../management/httpApi/index.ts';
import { BackupDraft, type WrittenBackup } from './backupDraft.ts';
import { asSequenced, BackupFolder, type FolderBackup } from './backupFolder.ts';

/** A complete backup. */
export interface RegularBackup extends WrittenBackup {
  /** When it began, in milliseconds since 1970. */
  readonly atMs: number;
  readonly tookMs: number;
}

/** The interface by which the schedule reaches its peer. */
export interface BackupHost {
  /** Returns the backup settings of the policy if this peer is the manager. */
  settings(): Promise<BackupSettings | undefined>;
  status(): Promise<StatusReport>;
  /** Sends requests to other peers, which lead other cells. */
  readonly fetch: PeerFetch;
  onSaved(saved: RegularBackup): Promise<void>;
  /** Called with a sentence. */
  onFailure(reason: string): Promise<void>;
}

/** The schedule of one folder. */
interface Target {
  readonly folder: BackupFolder;
  readonly timer: FolderTimer;
  backups: readonly FolderBackup[];
  /** The folder was unreadable. Only a new backup ends that reported failure. */
  isOwed: boolean;
  /** A verified backup that has its name, until the older ones are removed and it is reported. */
  unrecorded?: { readonly backup: FolderBackup; readonly saved: RegularBackup } | undefined;
}

/**
 * Writes regular backups, one at a time. The names in the folder say when the last one began, so a new manager
 * continues the schedule.
 */
export class BackupSchedule {
  readonly #host: BackupHost;
  readonly #stopping = new AbortController();
  readonly #cycle = new BackupCycle();
  readonly #recording = new Backoff();
  #target: Target | undefined;
  /** Why the folder could not be read last time. It is reported once. */
  #unreadable: string | undefined;

  /** Checks every `intervalMs` whether a backup is due. */
  constructor(host: BackupHost, intervalMs: number) {
    this.#host = host;
    void this.#run(intervalMs);
  }

  /** Cancels the backup that is being written. Resolves when its file is removed. */
  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#cycle.running;
  }

  async #run(intervalMs: number): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      // The signal ends the pause with an error. Without `ref` it does not keep the program of an embedded peer alive.
      await pause(intervalMs, undefined, { ref: false, signal }).catch(() => undefined);
      const settings = signal.aborted ? undefined : await this.#host.settings();
      const isDue = settings !== undefined && (await this.#isDue(settings));
      if (signal.aborted) return;
      if (isDue) await this.#runCycle(settings);
      else if (settings !== undefined) await this.#recordAgain(settings);
    }
  }

  #targetOf(path: string): Target {
    if (this.#target?.folder.path !== path)
      this.#target = { folder: new BackupFolder(path), timer: new FolderTimer(), backups: [], isOwed: false };
    return this.#target;
  }

  async #isDue({ folder, everyMs }: BackupSettings): Promise<boolean> {
    const target = this.#targetOf(folder);
    const found = await target.folder.read(performance.now());
    if (!found.ok) {
      if (found.error !== this.#unreadable) await this.#host.onFailure(found.error);
      this.#unreadable = found.error;
      this.#cycle.reset();
      return false;
    }

    target.backups = found.value.backups;
    if (found.value.isBusy) return false;

    target.isOwed ||= this.#unreadable !== undefined;
    this.#unreadable = undefined;

    const clocks = { nowMs: Date.now(), monotonicMs: performance.now() };
    return target.timer.isDue(target.backups[0], everyMs, clocks) || target.isOwed;
  }

  async #runCycle(settings: BackupSettings): Promise<void> {
    // Each interval is a new goal, so the pause after a failure never outlasts a short one.
    const interval = Math.floor(performance.now() / settings.everyMs);

    this.#cycle.start(`${interval} ${settings.folder}`, this.#stepsOf(settings), this.#stopping.signal);
    await this.#cycle.running;
  }

  #stepsOf(settings: BackupSettings): BackupSteps<BackupDraft> {
    const { signal } = this.#stopping;
    const target = this.#targetOf(settings.folder);
    const { folder, timer, backups } = target;
    const beganMs = performance.now();

    // Names have whole seconds.
    const atMs = Math.floor(Date.now() / 1000) * 1000;
    const backup = { atMs, sequence: nextSequence(backups.map(asSequenced), atMs), runMs: timer.runMsAt(beganMs) };

    return {
      save: () => BackupDraft.write(folder.pathAt(atMs), this.#entry, signal),
      verify: (draft) => draft.verify(signal),
      accept: async (draft) => {
        const written = await draft.publish();
        timer.onSaved(backup, beganMs);
        target.isOwed = false;

        const saved = { ...written, atMs, tookMs: Math.round(performance.now() - beganMs) };
        target.unrecorded = { backup, saved };
        await this.#record(target, settings);
      },
      onFailure: (problem) => this.#host.onFailure(problem),
    };
  }

  async #record(target: Target, settings: BackupSettings): Promise<void> {
    const { backup, saved } = target.unrecorded!;
    await target.folder.add(backup, settings);
    await this.#host.onSaved(saved);
    target.unrecorded = undefined;
  }

  /** Repeats only the last step, because each new backup would add a file that nothing removes. */
  async #recordAgain(settings: BackupSettings): Promise<void> {
    const target = this.#targetOf(settings.folder);
    const { unrecorded, backups } = target;
    if (unrecorded === undefined || this.#unreadable !== undefined) return;

    // Its file may be gone, or another manager may have written a newer one.
    if (backups[0]?.atMs !== unrecorded.backup.atMs) return;

    await this.#recording.attempt(this.#stopping.signal, () => this.#record(target, settings));
  }

  get #entry(): SystemEntry {
    return {
      status: () => {
        this.#stopping.signal.throwIfAborted();
        return this.#host.status();
      },
      fetch: this.#host.fetch,
      onWait: () => undefined,
    };
  }
}
