import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { Backoff } from '../../../backup/cycle/index.ts';
import { locationOf, type RepositoryAccess } from '../../../backup/index.ts';
import { Repository } from '../../../backup/repository/index.ts';
import { failure, type Result, success } from '../../../base/index.ts';
import type { RepositoryReport } from '../../../httpApi/index.ts';
import type { SavedImage } from '../hosting/hostRunner.ts';
import { policyMsMax } from '../limits.ts';
import type { MaintenanceTerm } from '../records/maintenanceTerm.ts';
import type { SystemPolicy } from '../records/systemPolicy.ts';
import type { StoredVideo } from '../video/hostedStreams.ts';
import { BackupRounds, type BackupRoundsInit } from './backupRounds.ts';
import { partStates, readInventory } from './inventory.ts';
import { repositoryTickMs } from './limits.ts';
import { localImage, localVideo } from './localParts.ts';
import { PartBackups } from './partBackups.ts';
import { backlogIn } from './pruning.ts';
import { Recovery } from './recovery.ts';
import { hashOfAddress } from './repositoryRecord.ts';
import { Scratch } from './scratch.ts';
import { noRepository, SystemRepository, type SystemRepositoryInit } from './systemRepository.ts';

export interface RepositoryServiceInit
  extends SystemRepositoryInit,
    Pick<BackupRoundsInit, 'peer' | 'entry' | 'authority'> {
  readonly manager: MaintenanceTerm;
  readonly policy: SystemPolicy;
  storedVideos(): readonly StoredVideo[];
  savedImages(): readonly SavedImage[];
}

/** The backups to the repository, as one peer takes part in them and shows them to operators. */
export class RepositoryService {
  readonly repository: SystemRepository;
  readonly recovery: Recovery;
  readonly #init: RepositoryServiceInit;
  readonly #stopping = new AbortController();
  readonly #rounds: BackupRounds;
  readonly #storedParts: PartBackups;
  readonly #tidying = new Backoff();
  /** The time of the last pruning after which this peer has tidied up. */
  #tidiedMs: number | undefined;

  constructor(init: RepositoryServiceInit) {
    this.#init = init;
    this.repository = new SystemRepository(init);

    const scratch = new Scratch(join(init.folder, 'scratch'));
    const parts = { ...init, repository: this.repository, scratch, signal: this.#stopping.signal };
    this.recovery = new Recovery(parts);
    this.#rounds = new BackupRounds(parts);
    this.#storedParts = new PartBackups(parts);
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

    const record = await this.repository.update(() => (isSaved ? { savedAddress: hashOfAddress(address) } : {}));
    return record.ok ? success({ address, password: this.#init.seal.open(record.value.password) }) : record;
  }

  /** Returns null if the policy names no repository. */
  async report(): Promise<Result<RepositoryReport | null, string>> {
    const policy = await this.#init.policy.read(policyMsMax);
    if (!policy.ok) return policy;

    const settings = policy.value?.values.backup;
    if (settings?.repository === undefined) return success(null);

    const [found, inventory] = await Promise.all([this.repository.read(), readInventory(this.#init.records)]);
    if (!found.ok) return found;
    if (!inventory.ok) return inventory;

    const record = found.value;
    const isOpen = record?.dueMs !== undefined && this.repository.isAt(record, settings.repository);
    const pruning = isOpen ? record.pruned?.problem : undefined;
    return success({
      name: locationOf(settings.repository)!.name,
      everyMs: settings.everyMs,
      dueMs: isOpen ? record.dueMs : undefined,
      isKeySaved: record?.savedAddress === hashOfAddress(settings.repository),
      problem: record?.problem ?? (pruning && `old backups cannot be removed: ${pruning}`),
      otherWriter: isOpen ? record.otherWriter : undefined,
      backlog: isOpen ? backlogIn(record) : undefined,
      parts: isOpen ? partStates(inventory.value, record) : [],
    });
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      await pause(repositoryTickMs, undefined, { ref: false, signal }).catch(() => undefined);
      if (signal.aborted) return;

      const found = await this.repository.read();
      if (found.ok) await this.#reconcile();
    }
  }

  /** Runs after the start, and after each pruning. The backups themselves report a repository that fails. */
  #tidyIfDue(): void {
    const { order, record } = this.repository;
    const prunedMs = record?.pruned?.atMs;
    if (order?.dueMs === undefined || prunedMs === this.#tidiedMs || !existsSync(order.cache)) return;

    const tidy = async (): Promise<void> => {
      await new Repository(order.access, { cache: order.cache, signal: this.#stopping.signal }).tidy();
      this.#tidiedMs = prunedMs;
    };
    this.#tidying.start(String(prunedMs), this.#stopping.signal, tidy);
  }

  async #reconcile(): Promise<void> {
    const { manager, policy, storedVideos, savedImages } = this.#init;
    const { order } = this.repository;
    if (order?.dueMs !== undefined)
      this.#storedParts.follow([...storedVideos().map(localVideo), ...savedImages().map(localImage)], order);

    this.#tidyIfDue();

    const isUnused = order?.dueMs === undefined && policy.lastValues?.backup?.repository === undefined;
    if (isUnused || (await manager.acquire()) === undefined) return;

    const found = await policy.read(policyMsMax);
    if (found.ok) await this.#rounds.reconcile(found.value);
  }
}
