import { setTimeout as pause } from 'node:timers/promises';
import type { BackupSettings } from '../../../autopilot/index.ts';
import { FolderTimer, nextSequence } from '../../../backup/index.ts';
import { FileSink, writeBackup } from '../../../backup/writer/index.ts';
import type { PeerFetch } from '../../../httpApi/client/index.ts';
import type { StatusReport } from '../../../httpApi/index.ts';
import { asSequenced, BackupFolder, type FolderBackup } from './backupFolder.ts';
import { backupPace } from './backupPace.ts';

/** A complete backup. */
export interface RegularBackup {
  readonly file: string;
  /** When it began, in milliseconds since 1970. */
  readonly atMs: number;
  readonly tookMs: number;
  readonly keys: number;
  /** Bytes of keys and values. */
  readonly bytes: number;
  /** Sentences about missing or unsynced data. */
  readonly warnings: readonly string[];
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
  /** When the last backup that failed began, on the monotonic clock. The next one is due after the usual time. */
  failedMs: number;
}

/**
 * Writes regular backups, one at a time. The names in the folder say when the last one began, so a new manager
 * continues the schedule.
 */
export class BackupSchedule {
  readonly #host: BackupHost;
  readonly #stopping = new AbortController();
  /** Resolves when no backup is being written. */
  #saving: Promise<void> = Promise.resolve();
  #target: Target | undefined;
  /** Why the folder could not be read last time. It is reported once. */
  #unreadable = '';

  /** Checks every `intervalMs` whether a backup is due. */
  constructor(host: BackupHost, intervalMs: number) {
    this.#host = host;
    void this.#run(intervalMs);
  }

  /** Cancels the backup that is being written. Resolves when its file is removed. */
  stop(): Promise<void> {
    this.#stopping.abort();
    return this.#saving;
  }

  async #run(intervalMs: number): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      // The signal ends the pause with an error. Without `ref` it does not keep the program of an embedded peer alive.
      await pause(intervalMs, undefined, { ref: false, signal }).catch(() => undefined);
      const settings = signal.aborted ? undefined : await this.#host.settings();
      const isDue = settings !== undefined && (await this.#isDue(settings));
      if (signal.aborted) return;
      if (isDue) await (this.#saving = this.#save(settings));
    }
  }

  #targetOf(path: string): Target {
    if (this.#target?.folder.path !== path)
      this.#target = { folder: new BackupFolder(path), timer: new FolderTimer(), backups: [], failedMs: -Infinity };
    return this.#target;
  }

  async #isDue({ folder, everyMs }: BackupSettings): Promise<boolean> {
    const target = this.#targetOf(folder);
    const found = await target.folder.read(performance.now());
    if (!found.ok) {
      if (found.error !== this.#unreadable) await this.#host.onFailure(found.error);
      this.#unreadable = found.error;
      return false;
    }

    // Only a new backup ends the reported failure.
    const wasUnreadable = this.#unreadable !== '';
    if (found.value.isBusy) return false;

    this.#unreadable = '';
    target.backups = found.value.backups;

    const monotonicMs = performance.now();
    const isDue = target.timer.isDue(target.backups[0], everyMs, { nowMs: Date.now(), monotonicMs });
    return wasUnreadable || (isDue && monotonicMs - target.failedMs >= everyMs);
  }

  async #save(settings: BackupSettings): Promise<void> {
    const target = this.#targetOf(settings.folder);
    const { folder, timer, backups } = target;
    const beganMs = performance.now();

    // Names have whole seconds.
    const atMs = Math.floor(Date.now() / 1000) * 1000;
    const backup = { atMs, sequence: nextSequence(backups.map(asSequenced), atMs), runMs: timer.runMsAt(beganMs) };
    try {
      const saved = await this.#write(folder.pathAt(atMs));
      timer.onSaved(backup, beganMs);
      await folder.add(backup, settings);
      await this.#host.onSaved({ ...saved, atMs, tookMs: Math.round(performance.now() - beganMs) });
    } catch (error) {
      target.failedMs = beganMs;
      if (!this.#stopping.signal.aborted) await this.#host.onFailure((error as Error).message);
    }
  }

  async #write(file: string): Promise<Omit<RegularBackup, 'atMs' | 'tookMs'>> {
    const { signal } = this.#stopping;
    const sink = await FileSink.open(file);
    const entry = {
      status: () => {
        signal.throwIfAborted();
        return this.#host.status();
      },
      fetch: this.#host.fetch,
      onWait: () => undefined,
    };

    const pace = backupPace(signal);
    const write = (bytes: Uint8Array): Promise<void> => sink.write(bytes).then(pace);

    try {
      const { keys, bytes, warning } = await writeBackup(entry, { write }, () => undefined);
      const warnings = [warning, await sink.finish()].filter((one) => one !== undefined);
      return { file, keys, bytes, warnings };
    } catch (error) {
      await sink.abandon();
      throw error;
    }
  }
}
