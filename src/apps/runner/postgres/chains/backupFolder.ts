import { setTimeout as pause } from 'node:timers/promises';
import { backupFolderPollMs, backupFolderSilentMs } from '../limits.ts';
import type { ChainFiles } from './chainFiles.ts';
import { FileProcess } from './fileProcess.ts';

/** The backup folder of the policy. It may be on a disk that hangs, so only child processes touch it (PG-10). */
export class BackupFolder {
  readonly path: string;
  state: 'unknown' | 'ready' | 'missing' | 'silent' = 'unknown';
  readonly #closing = new AbortController();
  readonly #process = new FileProcess(this.#closing.signal);
  /** Ends the work in the folder when that stops answering. */
  #work = new AbortController();

  constructor(path: string) {
    this.path = path;
    void this.#watch();
  }

  /** Calls wait as long as the disk does. */
  get files(): ChainFiles {
    return this.#process.files;
  }

  /** Returns a signal that ends when the folder stops answering. */
  get whileAnswering(): AbortSignal {
    return this.#work.signal;
  }

  close(): void {
    this.#closing.abort(new Error(`${this.path} is no longer the backup folder`));
    this.#work.abort(this.#closing.signal.reason);
  }

  /** One probe at a time, so nothing piles up behind a disk that hangs. */
  async #watch(): Promise<void> {
    while (!this.#closing.signal.aborted) {
      const late = setTimeout(() => this.#onSilence(), backupFolderSilentMs);
      const names = await this.files.readdir(this.path).catch(() => undefined);
      clearTimeout(late);

      if (this.state === 'silent') this.#work = new AbortController();
      this.state = names === undefined ? 'missing' : 'ready';
      await pause(backupFolderPollMs, undefined, { ref: false });
    }
  }

  #onSilence(): void {
    this.state = 'silent';
    this.#work.abort(new Error(`the folder ${this.path} does not answer`));
  }
}
