import type { FileSource } from '../../../apps/hosting/index.ts';
import { isDataSet, removalOf } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import type { RepositoryAccess } from '../../../management/backup/index.ts';
import type { RecoveryPhase } from '../../../management/httpApi/index.ts';
import { checkVideoFolder, moveVideoFolder } from '../../../video/server/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { hashOfAddress, noRepository } from '../repository/index.ts';
import type { BackupRoundsInit } from './backupRounds.ts';
import { readInventory } from './inventory.ts';

interface RecoveryInit extends Pick<BackupRoundsInit, 'records' | 'seal' | 'repository' | 'signal'> {
  readonly scratch: Pick<BackupRoundsInit['scratch'], 'use'>;
}

/** `id` names the snapshots of the recovery. `isRehearsal`: the original system may still run. */
export interface RecoveryRequest extends RepositoryAccess {
  readonly id: string;
  readonly isRehearsal?: boolean | undefined;
}

export const newSystemAdvice = 'Start a new system with empty folders for it';

/** Returns the fields that let the peers read a repository. They write to it only when the policy names it (BACKUP-2). */
export function withRecovery(
  { id, address, password, bucketAt, isRehearsal }: RecoveryRequest,
  hasData: boolean,
  seal: SecretSeal,
) {
  return {
    address: seal.seal(address),
    password: seal.seal(password),
    bucketAt,
    recovery: { id, hasData },
    isRehearsal: isRehearsal || undefined,
    savedAddress: hashOfAddress(address),
    problem: undefined,
  };
}

/** The state of a recovery in the record of the repository. */
export class Recovery {
  readonly #init: RecoveryInit;

  constructor(init: RecoveryInit) {
    this.#init = init;
  }

  /** Fails unless the system is new, or was interrupted in this same recovery. */
  async check({
    id,
    isRehearsal,
  }: Pick<RecoveryRequest, 'id' | 'isRehearsal'>): Promise<Result<RecoveryPhase, string>> {
    const [found, inventory] = await Promise.all([this.#init.repository.read(), readInventory(this.#init.records)]);
    if (!found.ok) return found;
    if (!inventory.ok) return inventory;

    const { recovery, dueMs } = found.value ?? {};
    const { data, streams } = inventory.value;
    const apps = inventory.value.apps.filter((app) => removalOf(app) === undefined);

    // A takeover restores the data of a rehearsal again, because that has lost its subscriptions and jobs.
    const endsRehearsal = found.value?.isRehearsal === true && isRehearsal === false;
    if (recovery?.id === id && recovery.hasData && !endsRehearsal) return success('serving');
    if (dueMs !== undefined) return failure(`this system has backups of its own. ${newSystemAdvice}`);
    if (apps.some(({ isStopped }) => !isStopped)) return failure(`this system runs applications. ${newSystemAdvice}`);
    if (recovery?.id === id) return success('interrupted');
    if (recovery !== undefined) return failure(`this system has a part of another backup. ${newSystemAdvice}`);

    const hasData = apps.length + streams.length > 0 || data.some(isDataSet);
    return hasData ? failure(`this system has applications or videos. ${newSystemAdvice}`) : success('new');
  }

  /** For the command of an earlier version, which takes the other steps itself. */
  async begin(request: RecoveryRequest, hasData: boolean): Promise<Result<RecoveryPhase, string>> {
    const { repository, seal } = this.#init;
    const checked = await this.check(request);
    if (!checked.ok) return checked;

    const stored = await repository.update(() => withRecovery(request, hasData || checked.value === 'serving', seal));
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
      await this.#init.repository.open({ access: order.access }, signal).restore(snapshot, directory);
      await checkVideoFolder(directory, index);
      await moveVideoFolder(directory, folder);
    });
  }
}
