import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import { locationOf, type RepositoryAccess } from '../../../management/backup/index.ts';
import { type BackupPartReport, neverChanges, type RepositoryReport } from '../../../management/httpApi/index.ts';
import { LogProgress, type RangeProgress } from '../../../store/state/index.ts';
import { frameOfChunk } from '../../backupFiles/index.ts';
import { LocalStores } from '../changeLog/index.ts';
import { policyMsMax } from '../core/limits.ts';
import type { MaintenanceTerm, SystemPolicy } from '../records/index.ts';
import {
  type ChangesRecord,
  closedVersionOf,
  hashOfAddress,
  noRepository,
  repositoryTickMs,
  Scratch,
  SystemRepository,
  type SystemRepositoryInit,
  unfinishedIn,
} from '../repository/index.ts';
import type { SavedImage } from '../runtime/index.ts';
import { AllStoreBackups, type StoreBackups } from '../storeRestore/index.ts';
import type { StoredVideo } from '../video/index.ts';
import { BackupRounds, type BackupRoundsInit } from './backupRounds.ts';
import { type PartReport, partStates, readInventory } from './inventory.ts';
import { localImage, localVideo } from './localParts.ts';
import { PartBackups } from './partBackups.ts';
import { withProbe } from './probes.ts';
import { protectionIn } from './protection.ts';
import { backlogIn } from './pruning.ts';
import { Recovery } from './recovery.ts';

export interface RepositoryServiceInit
  extends SystemRepositoryInit,
    Pick<BackupRoundsInit, 'peer' | 'entry' | 'authority' | 'root' | 'spool' | 'log'> {
  readonly manager: MaintenanceTerm;
  hasStores(): boolean;
  readonly policy: SystemPolicy;
  storedVideos(): readonly StoredVideo[];
  savedImages(): readonly SavedImage[];
}

/** The backups to the repository, as one peer takes part in them and shows them to operators. */
export class RepositoryService {
  readonly repository: SystemRepository;
  readonly recovery: Recovery;
  readonly storeBackups: StoreBackups;
  readonly localStores: LocalStores;
  readonly scratch: Scratch;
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
    this.scratch = scratch;
    this.localStores = new LocalStores({ ...parts, folder: join(init.folder, 'local') });
    this.storeBackups = new AllStoreBackups({ ...parts, local: this.localStores });
    this.recovery = new Recovery(parts);
    this.#rounds = new BackupRounds(parts);
    this.#storedParts = new PartBackups(parts);
    void this.#run();
  }

  stop(): void {
    this.#stopping.abort();
  }

  /** Reads the records, and begins or ends the recording of changes as they say. Returns whether they were read. */
  async followRecord(): Promise<boolean> {
    const { spool } = this.#init;
    const [found, hasReadLocal] = await Promise.all([this.repository.read(), this.localStores.read()]);
    if (!found.ok || !hasReadLocal || this.#stopping.signal.aborted) return false;

    const { dueMs, changes } = found.value ?? {};
    const uploads = dueMs !== undefined && changes !== undefined;
    if (uploads || this.localStores.record !== undefined) spool.start();
    else spool.discard();

    spool.trim(Math.min(uploads ? closedVersionOf(changes) : Number.POSITIVE_INFINITY, this.localStores.savedVersion));
    return true;
  }

  /** Yields the changes that this peer has after some places, as frames. */
  async *changesAfter(ranges: readonly RangeProgress[]): AsyncGenerator<Uint8Array> {
    for await (const chunk of this.#init.spool.chunksAfter(new LogProgress(ranges))) yield frameOfChunk(chunk);
  }

  /** Returns the address and the password. `isSaved`: they go into a recovery file. */
  async access(isSaved: boolean): Promise<Result<RepositoryAccess, string>> {
    const policy = await this.#init.policy.read(policyMsMax);
    if (!policy.ok) return policy;

    await this.repository.read();
    const address = policy.value?.values.backup?.repository ?? this.repository.order?.access.address;
    if (address === undefined) return failure(noRepository);

    const record = await this.repository.update(() => (isSaved ? { savedAddress: hashOfAddress(address) } : {}));
    if (!record.ok) return record;

    const bucketAt = this.repository.isAt(record.value, address) ? record.value.bucketAt : undefined;
    return success({ address, password: this.#init.seal.open(record.value.password), bucketAt });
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
    const probe = isOpen ? record.probe : undefined;
    return success({
      name: locationOf(settings.repository)!.name,
      everyMs: settings.everyMs,
      dueMs: isOpen ? record.dueMs : undefined,
      isKeySaved: record?.savedAddress === hashOfAddress(settings.repository),
      problem: record?.problem ?? probe?.problem ?? (pruning && `old backups cannot be removed: ${pruning}`),
      otherWriter: isOpen ? record.otherWriter : undefined,
      backlog: isOpen ? backlogIn(record) : undefined,
      protection: protectionIn(isOpen ? record : undefined, settings.protectMs),
      changesCheck: isOpen ? record.changesTrial?.check : undefined,
      partialStores: unfinishedIn(record).map(({ store }) => store),
      parts: isOpen
        ? partStates(inventory.value, record).map((part) =>
            withLag(withProbe(withChanges(part, record.changes), probe)),
          )
        : [],
    });
  }

  async #run(): Promise<void> {
    const { signal } = this.#stopping;
    for (;;) {
      await pause(repositoryTickMs, undefined, { ref: false, signal }).catch(() => undefined);
      if (signal.aborted) return;

      if (await this.followRecord()) await this.#reconcile();
    }
  }

  /** Runs after the start, and after each pruning. The backups themselves report a repository that fails. */
  #tidyIfDue(): void {
    const { order, record } = this.repository;
    const prunedMs = record?.pruned?.atMs;
    if (order?.dueMs === undefined || prunedMs === this.#tidiedMs || !existsSync(order.cache)) return;

    const tidy = async (): Promise<void> => {
      await this.repository.open(order, this.#stopping.signal).tidy();
      this.#tidiedMs = prunedMs;
    };
    this.#tidying.start(String(prunedMs), this.#stopping.signal, tidy);
  }

  async #reconcile(): Promise<void> {
    const { manager, policy, storedVideos, savedImages } = this.#init;
    await this.localStores.reconcile();

    const { order } = this.repository;
    if (order?.dueMs !== undefined)
      this.#storedParts.follow([...storedVideos().map(localVideo), ...savedImages().map(localImage)], order);

    this.#tidyIfDue();

    const isUnused = order?.dueMs === undefined && policy.lastValues?.backup?.repository === undefined;
    if (isUnused || (await manager.acquire()) === undefined) return this.#rounds.changes.release();

    const found = await policy.read(policyMsMax);
    if (found.ok) await this.#rounds.reconcile(found.value);
  }
}

function withChanges(part: PartReport, changes: ChangesRecord | undefined): PartReport & BackupPartReport {
  if (part.kind !== 'store' || changes === undefined) return part;

  const problem = part.problem ?? changes.problem;
  if (changes.savedMs === undefined) return { ...part, problem };

  const savedMs = Math.max(changes.savedMs, part.savedMs ?? 0);
  return { ...part, problem, savedMs, uploadedMs: changes.uploadedMs, isContinuous: true };
}

/** The other parts are saved when they change, so their age is no lag. */
function withLag(part: BackupPartReport): BackupPartReport {
  const { kind, savedMs } = part;
  if (savedMs === undefined || kind === 'system' || neverChanges(kind)) return part;

  return { ...part, lagMs: Math.max(0, Date.now() - savedMs) };
}
