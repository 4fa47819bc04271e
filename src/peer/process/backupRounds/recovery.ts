import type { FileSource } from '../../../apps/hosting/index.ts';
import { isDataSet } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { RepositoryAccess } from '../../../management/backup/index.ts';
import { Repository } from '../../../management/backup/repository/index.ts';
import type { RecoveryPhase } from '../../../management/httpApi/index.ts';
import { checkVideoFolder, moveVideoFolder } from '../../../video/server/index.ts';
import { hashOfAddress, noRepository } from '../repository/index.ts';
import type { BackupRoundsInit } from './backupRounds.ts';
import { readInventory } from './inventory.ts';

type RecoveryInit = Pick<BackupRoundsInit, 'records' | 'seal' | 'repository' | 'scratch' | 'signal'>;

const advice = 'Start a new system with empty folders for it';

/** The steps of `selfman backups restore` that only a peer can take. */
export class Recovery {
  readonly #init: RecoveryInit;

  constructor(init: RecoveryInit) {
    this.#init = init;
  }

  /** Fails unless the system is new, or was interrupted in this same recovery. */
  async check(id: string): Promise<Result<RecoveryPhase, string>> {
    const [found, inventory] = await Promise.all([this.#init.repository.read(), readInventory(this.#init.records)]);
    if (!found.ok) return found;
    if (!inventory.ok) return inventory;

    const { recovery, dueMs } = found.value ?? {};
    const { apps, data, streams } = inventory.value;
    if (recovery?.id === id && recovery.hasData) return success('serving');
    if (dueMs !== undefined) return failure(`this system has backups of its own. ${advice}`);
    if (apps.some(({ isStopped }) => !isStopped)) return failure(`this system runs applications. ${advice}`);
    if (recovery?.id === id) return success('interrupted');
    if (recovery !== undefined) return failure(`this system has a part of another backup. ${advice}`);

    const hasData = apps.length + streams.length > 0 || data.some(isDataSet);
    return hasData ? failure(`this system has applications or videos. ${advice}`) : success('new');
  }

  /** Lets the peers read a repository. They write to it only when the policy names it (BACKUP-2). */
  async begin(
    id: string,
    { address, password }: RepositoryAccess,
    hasData: boolean,
  ): Promise<Result<RecoveryPhase, string>> {
    const { repository, seal } = this.#init;
    const checked = await this.check(id);
    if (!checked.ok) return checked;

    const recovery = { id, hasData: hasData || checked.value === 'serving' };
    const sealed = { address: seal.seal(address), password: seal.seal(password) };
    const stored = await repository.update(() => ({
      ...sealed,
      recovery,
      savedAddress: hashOfAddress(address),
      problem: undefined,
    }));
    return stored.ok ? checked : stored;
  }

  async end(): Promise<Result<true, string>> {
    const stored = await this.#init.repository.update(() => ({ recovery: undefined }));
    return stored.ok ? success(true) : stored;
  }

  /** Writes the verified files of a video into a folder. Throws otherwise. */
  async fetchVideo(snapshot: string, folder: string, { index, bytes }: FileSource): Promise<void> {
    const { repository, scratch, signal } = this.#init;
    await repository.read();
    const { order } = repository;
    if (order === undefined) throw new Error(noRepository);

    await scratch.use(bytes, async (directory) => {
      await new Repository(order.access, { signal }).restore(snapshot, directory);
      await checkVideoFolder(directory, index);
      await moveVideoFolder(directory, folder);
    });
  }
}
