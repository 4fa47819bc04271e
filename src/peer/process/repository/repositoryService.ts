import { setTimeout as pause } from 'node:timers/promises';
import type { BackupPolicy } from '../../../autopilot/index.ts';
import type { RepositoryAccess } from '../../../backup/index.ts';
import { Repository, RepositoryError } from '../../../backup/repository/index.ts';
import { failure, type Result, success } from '../../../base/index.ts';
import { policyMsMax } from '../limits.ts';
import type { MaintenanceTerm } from '../records/maintenanceTerm.ts';
import type { SystemPolicy } from '../records/systemPolicy.ts';
import { repositoryTickMs } from './limits.ts';
import type { RepositoryRecord } from './repositoryRecord.ts';
import { RetriedTask } from './retriedTask.ts';
import { noRepository, SystemRepository, type SystemRepositoryInit } from './systemRepository.ts';

export interface RepositoryServiceInit extends SystemRepositoryInit {
  /** The name of this peer. */
  readonly name: string;
  readonly manager: MaintenanceTerm;
  readonly policy: SystemPolicy;
}

const foreignRepository =
  'it belongs to another system. Name another path in the bucket, or continue that system with selfman restore --take-over';

/** Follows the repository on every peer. The manager also opens it, and begins each round of backups. */
export class RepositoryService {
  readonly repository: SystemRepository;
  readonly #init: RepositoryServiceInit;
  readonly #stopping = new AbortController();
  readonly #opening = new RetriedTask();

  constructor(init: RepositoryServiceInit) {
    this.#init = init;
    this.repository = new SystemRepository(init);
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Returns the address and the password. `isSaved`: they go into a recovery file. */
  async access(isSaved: boolean): Promise<Result<RepositoryAccess, string>> {
    const policy = await this.#init.policy.read(policyMsMax);
    if (!policy.ok) return policy;

    await this.repository.read();
    const address = policy.value?.values.backup?.repository ?? this.repository.order?.access.address;
    if (address === undefined) return failure(noRepository);

    const record = await this.repository.update(({ isKeySaved }) => ({ isKeySaved: isKeySaved || isSaved }));
    return record.ok ? success({ address, password: this.#init.seal.open(record.value.password) }) : record;
  }

  /** Begins a round of backups, and returns its time. */
  async beginRound(): Promise<Result<number, string>> {
    const stored = await this.repository.update(({ dueMs }) => (dueMs === undefined ? {} : { dueMs: Date.now() }));
    if (!stored.ok) return stored;

    const { dueMs, problem = noRepository } = stored.value;
    return dueMs === undefined ? failure(problem) : success(dueMs);
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      await pause(repositoryTickMs, undefined, { ref: false, signal }).catch(() => undefined);
      if (signal.aborted) return;

      const found = await this.repository.read();
      if (found.ok) await this.#reconcile(found.value);
    }
  }

  async #reconcile(record: RepositoryRecord | undefined): Promise<void> {
    const { manager, policy } = this.#init;
    const isUnused = record?.dueMs === undefined && policy.lastValues?.backup?.repository === undefined;
    if (isUnused || (await manager.acquire()) === undefined) return;

    const found = await policy.read(policyMsMax);
    if (found.ok) await this.#manage(record, found.value?.values.backup);
  }

  async #manage(record: RepositoryRecord | undefined, settings: BackupPolicy | undefined): Promise<void> {
    const address = settings?.repository;
    if (settings === undefined || address === undefined) {
      await this.repository.update(() => ({ dueMs: undefined, problem: undefined }));
      return;
    }

    const { order } = this.repository;
    if (record?.dueMs === undefined || order?.access.address !== address) {
      const onFailure = (reason: string) =>
        this.repository.update(() => ({ problem: `peer ${this.#init.name} cannot use the repository: ${reason}` }));
      return this.#opening.start(address, () => this.#open(address), onFailure);
    }

    // The policy has returned to this address.
    if (record.problem !== undefined) await this.repository.update(() => ({ problem: undefined }));

    // A time in the future comes from a clock that was wrong.
    if (Math.abs(Date.now() - record.dueMs) >= settings.everyMs) await this.beginRound();
  }

  /** A repository is created only here. One that vanishes later is a failure, such as a disk that is not mounted. */
  async #open(address: string): Promise<void> {
    const { seal } = this.#init;
    const record = await this.repository.update(() => ({}));
    if (!record.ok) throw new Error(record.error);

    const access = { address, password: seal.open(record.value.password) };
    await new Repository(access, { signal: this.#stopping.signal }).prepare().catch((error: Error) => {
      throw error instanceof RepositoryError && error.kind === 'wrong key' ? new Error(foreignRepository) : error;
    });

    const fresh = { problem: undefined, store: undefined, pruned: undefined };
    await this.repository.update(() => ({ ...fresh, address: seal.seal(address), dueMs: Date.now() }));
  }
}
