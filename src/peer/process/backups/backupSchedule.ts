import { setTimeout as pause } from 'node:timers/promises';
import type { BackupSettings } from '../../../autopilot/index.ts';
import { FileSink, writeBackup } from '../../../backup/writer/index.ts';
import type { PeerFetch } from '../../../httpApi/client/index.ts';
import type { StatusReport } from '../../../httpApi/index.ts';
import { BackupFolder } from './backupFolder.ts';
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

/**
 * Writes regular backups, one at a time. The names in the folder say when the last one began, so a new manager
 * continues the schedule.
 */
export class BackupSchedule {
  readonly #host: BackupHost;
  readonly #stopping = new AbortController();
  /** Resolves when no backup is being written. */
  #saving: Promise<void> = Promise.resolve();
  /** The last backup that failed. The next one in that folder is due after the usual time. */
  #failed = { folder: '', atMs: 0 };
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

  async #isDue({ folder, everyMs }: BackupSettings): Promise<boolean> {
    const found = await new BackupFolder(folder).read();
    if (!found.ok) {
      if (found.error !== this.#unreadable) await this.#host.onFailure(found.error);
      this.#unreadable = found.error;
      return false;
    }

    // Only a new backup ends the reported failure.
    const wasUnreadable = this.#unreadable !== '';
    if (found.value.isBusy) return false;

    this.#unreadable = '';
    const nowMs = Date.now();
    // A time in the far future comes from a clock that was wrong.
    const savedMs = found.value.times.find((atMs) => atMs < nowMs + everyMs) ?? 0;
    const failedMs = this.#failed.folder === folder ? this.#failed.atMs : 0;
    return wasUnreadable || nowMs >= Math.max(savedMs, failedMs) + everyMs;
  }

  async #save({ folder, keep }: BackupSettings): Promise<void> {
    const backups = new BackupFolder(folder);
    // Names have whole seconds.
    const atMs = Math.floor(Date.now() / 1000) * 1000;
    try {
      const saved = await this.#write(backups.pathAt(atMs));
      await backups.tidy(atMs, keep);
      await this.#host.onSaved({ ...saved, atMs, tookMs: Date.now() - atMs });
    } catch (error) {
      this.#failed = { folder, atMs };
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
