import { randomBytes } from 'node:crypto';
import { join } from 'node:path';
import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { nextRound, type RepositoryAccess } from '../../../management/backup/index.ts';
import type { RepositoryOptions, SnapshotStore } from '../../../management/backup/repository/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { passwordBytes } from './limits.ts';
import { deferredIn, type RepositoryRecord } from './repositoryRecord.ts';

export interface SystemRepositoryInit {
  readonly records: RecordStore;
  readonly seal: SecretSeal;
  /** The folder for caches and scratch files. */
  readonly folder: string;
  systemId(): string;
  open(access: RepositoryAccess, options: RepositoryOptions): SnapshotStore;
}

export const noRepository =
  'the system has no repository. Set backup.repository in the policy, and check selfman status';

/** The record of the repository, as this peer reads and changes it. */
export class SystemRepository {
  /** As of the last read; undefined without a repository. */
  order: RepositoryOrder | undefined;
  record: RepositoryRecord | undefined;
  #listing: ReturnType<SystemRepository['list']> | undefined;
  readonly #init: SystemRepositoryInit;

  constructor(init: SystemRepositoryInit) {
    this.#init = init;
  }

  async read(): Promise<Result<RepositoryRecord | undefined, string>> {
    const found = await this.#init.records.get(systemRecords.repository);
    if (found.ok) this.#follow(found.value);
    return found;
  }

  /** Changes some fields. The first change creates the password. */
  async update(
    change: (record: RepositoryRecord) => Partial<RepositoryRecord>,
  ): Promise<Result<RepositoryRecord, string>> {
    const { records, seal } = this.#init;
    const first = { password: seal.seal(randomBytes(passwordBytes).toString('hex')) };
    const stored = await records.transact(async (tx) => {
      const before = (await tx.get(systemRecords.repository)) ?? first;
      const record = { ...before, ...change(before) };
      tx.put(systemRecords.repository, record);
      return record;
    });

    if (stored.ok) this.#follow(stored.value);
    return stored;
  }

  /** Begins a round of backups for an operator, and returns its time. */
  async beginRound(): Promise<Result<number, string>> {
    const stored = await this.update((record) => {
      const round = nextRound(record, Date.now());
      // The operator may have removed the cause. The round begins with a probe.
      const probe = record.probe && { answeredMs: record.probe.answeredMs };

      return record.dueMs === undefined ? {} : { ...round, requestedRound: round.dueMs, probe };
    });
    if (!stored.ok) return stored;

    const { dueMs, problem = noRepository } = stored.value;
    return dueMs === undefined ? failure(problem) : success(dueMs);
  }

  /** Whether a record is about the repository at an address. */
  isAt(record: RepositoryRecord, address: string): boolean {
    const { seal } = this.#init;
    return record.address !== undefined && seal.canOpen(record.address) && seal.open(record.address) === address;
  }

  /** Without `cache` restic has none. The signal ends all its work. */
  open(
    { access, cache }: { readonly access: RepositoryAccess; readonly cache?: string },
    signal?: AbortSignal,
  ): SnapshotStore {
    return this.#init.open(access, { cache, signal });
  }

  /** Runs restic on this machine. Concurrent callers share one run. */
  async list(): Promise<Result<Awaited<ReturnType<SnapshotStore['list']>>, string>> {
    const found = await this.read();
    if (!found.ok) return found;
    if (this.order === undefined) return failure(found.value?.problem ?? noRepository);

    this.#listing ??= this.open(this.order)
      .list()
      .then(success, ({ message }: Error) => failure(message))
      .finally(() => {
        this.#listing = undefined;
      });
    return this.#listing;
  }

  #follow(record: RepositoryRecord | undefined): void {
    const { seal, folder, systemId } = this.#init;
    this.record = record;
    if (record?.address === undefined || systemId() === '') {
      this.order = undefined;
      return;
    }

    // During a rotation the new key may arrive after the record.
    if (!seal.canOpen(record.address) || !seal.canOpen(record.password)) return;

    const { bucketAt } = record;
    const access = { address: seal.open(record.address), password: seal.open(record.password), bucketAt };
    const round = { dueMs: record.dueMs, runMs: record.runMs, deferred: deferredIn(record) };
    this.order = { access, cache: join(folder, 'cache'), system: systemId(), ...round };
  }
}
