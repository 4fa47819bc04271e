import { TreeSync } from '../../../foundation/disk/index.ts';
import { diskErrorKeptMs, folderSyncMs } from './limits.ts';

/**
 * KEEP-12: syncs a folder while programs write to it. The kernel alone waits for half a minute, and a machine that
 * returns soon after a power loss would replace newer copies with what it has left.
 */
export class FolderSync {
  readonly #tree: TreeSync;
  #beganMs = Number.NEGATIVE_INFINITY;
  #wasInUse = false;
  #state: 'idle' | 'syncing' = 'idle';
  #diskErrorMs = Number.NEGATIVE_INFINITY;
  /** The reason why a sync has failed; empty after a success. */
  problem = '';

  constructor(path: string) {
    this.#tree = new TreeSync(path);
  }

  /** Begins a sync if one is due. One more follows after the last program has ended. */
  tick(isInUse: boolean): void {
    this.#wasInUse ||= isInUse;
    if (!this.#wasInUse || this.#state === 'syncing' || performance.now() - this.#beganMs < folderSyncMs) return;

    this.#wasInUse = isInUse;
    this.#beganMs = performance.now();
    void this.#sync();
  }

  async #sync(): Promise<void> {
    this.#state = 'syncing';
    try {
      await this.#tree.run();
      if (performance.now() - this.#diskErrorMs >= diskErrorKeptMs) this.problem = '';
    } catch (error) {
      const { code, message } = error as NodeJS.ErrnoException;
      if (code === 'EIO') this.#diskErrorMs = performance.now();
      this.problem = `its files cannot be synced: ${message}`;
    }
    this.#state = 'idle';
  }
}
