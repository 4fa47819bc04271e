import { TreeSync } from '../../../disk/index.ts';
import { folderSyncMs } from './limits.ts';

/**
 * KEEP-12: syncs a folder while programs write to it. The kernel alone waits for half a minute, and a machine that
 * returns soon after a power loss would replace newer copies with what it has left.
 */
export class FolderSync {
  readonly #tree: TreeSync;
  #beganMs = Number.NEGATIVE_INFINITY;
  #wasInUse = false;
  #state: 'idle' | 'syncing' = 'idle';
  /** The reason why the last sync has failed; empty after a success. */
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
    this.problem = await this.#tree.run().then(
      () => '',
      ({ message }: Error) => `its files cannot be synced: ${message}`,
    );
    this.#state = 'idle';
  }
}
