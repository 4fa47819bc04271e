import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Snapshot } from '../../../../management/backup/index.ts';
import type { Repository } from '../../../../management/backup/repository/index.ts';
import type { DataSet } from '../../../hosting/index.ts';
import { filesName } from '../../copier/index.ts';
import { type DataContext, diskReserveBytes, StoreFolder } from '../../data/index.ts';
import { belongsToContainers, handOver, type Owner, remove, spaceOf } from '../../machine/index.ts';
import { type CopierRequest, runCopier, startCopier } from '../copierProcess.ts';

const sparseAdvice = 'Some are sparse, and this restic fills their holes. Install restic 0.15 or later';

/**
 * A further copy of a folder on this machine, which restic reads or writes with the rights of the peer. It has a user
 * of its own, so the application cannot put links into it meanwhile.
 */
export class Workspace {
  readonly folder: StoreFolder;
  readonly files: string;
  readonly #context: DataContext;
  readonly #user: string;

  constructor(context: DataContext, purpose: 'mirror' | 'check' | 'restore', { name, id }: DataSet) {
    this.#context = context;
    this.#user = `${name}.${purpose}`;
    this.folder = new StoreFolder(context.stores, { name: `.${purpose}-${name}`, id });
    this.files = join(this.folder.own, filesName);
  }

  /** Replaces its files by those of a snapshot, which restic compares with their checksums. */
  async download(repository: Repository, snapshot: Pick<Snapshot, 'id' | 'bytes' | 'holeBytes'>): Promise<void> {
    const { id, bytes, holeBytes = 0 } = snapshot;
    await this.remove();
    await this.folder.prepare(undefined);

    const isSparse = await repository.keepsHolesOf(snapshot);
    const lackingBytes = bytes - (isSparse ? holeBytes : 0) + diskReserveBytes - spaceOf(this.folder.base).free;
    if (lackingBytes > 0) {
      const advice = holeBytes > 0 && !isSparse ? `. ${sparseAdvice}` : '';
      throw new Error(`the disk needs ${Math.ceil(lackingBytes / 2 ** 20)} MB more for the restored files${advice}`);
    }

    await repository.restoreFolder(snapshot, this.folder.own);
    if (!existsSync(this.files)) throw new Error(`the backup ${id} has no folder "${filesName}"`);

    // The files have the user that they had on another machine.
    if (process.getuid?.() === 0) await handOver(this.files, 0);
  }

  /** Runs the copier on it. Rejects with its problem. */
  async run(
    role: 'receive' | 'check',
    isolation: Owner['isolation'],
    signal: AbortSignal,
    link?: CopierRequest['link'],
  ): Promise<void> {
    const { machine } = this.#context;
    const { folder } = this;
    const owner: Owner = { app: this.#user, isolation: belongsToContainers(this.files) ? 'container' : isolation };
    await folder.prepare(machine.uidOf(owner));

    await runCopier((onStatus) => {
      const group = startCopier(machine, { owner, folder, words: [role, folder.own], link, onStatus });
      group.lowerPriority();
      return group;
    }, signal);
  }

  remove(): Promise<void> {
    return remove(this.folder.base);
  }
}
