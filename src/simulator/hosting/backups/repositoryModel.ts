import { success } from '../../../foundation/base/index.ts';
import { SystemRepository } from '../../../peer/process/repository/index.ts';
import type { BackupModel } from './backupModel.ts';

/** The real record of the repository, with the snapshots of the model in place of those of restic. */
export class RepositoryModel extends SystemRepository {
  readonly #backups: BackupModel;

  constructor(init: ConstructorParameters<typeof SystemRepository>[0], backups: BackupModel) {
    super(init);
    this.#backups = backups;
  }

  override async list(): ReturnType<SystemRepository['list']> {
    return success({ snapshots: [...this.#backups.snapshots], damage: undefined });
  }
}
