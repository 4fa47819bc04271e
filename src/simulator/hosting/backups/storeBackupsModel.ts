import { setTimeout as pause } from 'node:timers/promises';
import type { Row } from '../../../management/backup/lines/index.ts';
import type { Attempt, SavedKeys, SavedKeysQuery, StoreBackups } from '../../../peer/process/storeRestore/index.ts';
import { lastVersionAt } from '../../../store/state/index.ts';
import { stepMs, storeBackupMsMax } from '../limits.ts';
import type { Surroundings } from '../machine.ts';
import type { Caller } from '../store/storeModel.ts';

/** Models the snapshots and the change log of the store. They have each change since the start of the world. */
export class StoreBackupsModel implements StoreBackups {
  readonly #world: Surroundings;
  readonly #caller: Caller;

  constructor(world: Surroundings, caller: Caller) {
    this.#world = world;
    this.#caller = caller;
  }

  async fetch({ store, atMs, selects }: SavedKeysQuery, { signal, say }: Attempt): Promise<SavedKeys> {
    const time = new Date(atMs).toISOString();
    if (atMs > Date.now()) throw new Error(`${time} is in the future`);

    await say(`Reading the backups of ${store} up to ${time}.`);
    await this.#work(signal);

    const saved = [...this.#world.history.stateAt(atMs)].filter(([key]) => selects(key));
    const read = (): Promise<void> => this.#work(signal);

    async function* rows(): AsyncGenerator<Row> {
      await read();

      for (const [key, value] of saved)
        yield { key: Buffer.from(key, 'latin1'), value: Buffer.from(value), expiresAtMs: undefined };
    }

    return { rows, requireUndo: async () => void (await this.saveNow(signal)) };
  }

  /** It waits for the store, which has the changes. */
  async saveNow(signal: AbortSignal): Promise<number> {
    while (!this.#caller.node.isReachable || !this.#world.consensus.isAvailable)
      await pause(stepMs, undefined, { signal });

    const version = lastVersionAt(Date.now());
    await this.#work(signal);

    return version;
  }

  async #work(signal: AbortSignal): Promise<void> {
    const { random } = this.#caller.process;

    await pause(random.between(stepMs, storeBackupMsMax), undefined, { signal });
    if (random.chance(this.#world.failureShare)) throw new Error('the repository does not answer');
  }
}
