import type { BackupPolicy, PolicyRecord } from '../../../autopilot/index.ts';
import { type BackupPart, expiredImages, expiredSnapshots, otherWriter } from '../../../backup/index.ts';
import { Repository, RepositoryError } from '../../../backup/repository/index.ts';
import type { SystemEntry } from '../../../backup/writer/index.ts';
import type { RepositoryOrder } from '../../../hosting/index.ts';
import { hasFinishedRound } from '../../../httpApi/index.ts';
import { systemRecords } from '../../../records/index.ts';
import type { SecretSeal } from '../hosting/secretSeal.ts';
import type { RecordStore } from '../records/recordStore.ts';
import { fingerprintOf, type Inventory, newChecks, partStates, readInventory } from './inventory.ts';
import { pruneDelayMsMax, pruneMsMax, recordsCheckMs } from './limits.ts';
import { localStore, localSystem } from './localParts.ts';
import { PartBackups } from './partBackups.ts';
import type { RepositoryRecord } from './repositoryRecord.ts';
import { RetriedTask } from './retriedTask.ts';
import type { Scratch } from './scratch.ts';
import type { SystemRepository } from './systemRepository.ts';

export interface BackupRoundsInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly records: RecordStore;
  readonly seal: SecretSeal;
  readonly entry: SystemEntry;
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
  readonly signal: AbortSignal;
  /** Returns the key and the certificate of a system with TLS. */
  authority(): string | undefined;
}

const foreignRepository =
  'it belongs to another system. Name another path in the bucket, or continue that system with selfman backups restore';

/** The jobs of one peer: it opens the repository, begins rounds, saves the records and the store, and prunes. */
export class BackupRounds {
  readonly #init: BackupRoundsInit;
  readonly #opening = new RetriedTask();
  readonly #pruning = new RetriedTask();
  readonly #system: PartBackups;
  readonly #store: PartBackups;
  #seen: { readonly atMs: number; readonly dueMs: number; readonly fingerprint: string } | undefined;

  constructor(init: BackupRoundsInit) {
    this.#init = init;
    this.#system = new PartBackups(init);
    this.#store = new PartBackups(init);
  }

  async reconcile(policy: PolicyRecord | undefined): Promise<void> {
    const { repository, peer } = this.#init;
    const { record, order } = repository;
    const settings = policy?.values.backup;
    const address = settings?.repository;
    if (settings === undefined || address === undefined) {
      await repository.update(() => ({ dueMs: undefined, problem: undefined }));
      return;
    }

    if (order?.dueMs === undefined || order.access.address !== address) {
      const onFailure = (reason: string) =>
        repository.update(() => ({ problem: `peer ${peer} cannot use the repository: ${reason}` }));
      return this.#opening.start(address, () => this.#open(address), onFailure);
    }

    // The policy has returned to this address.
    if (record?.problem !== undefined) await repository.update(() => ({ problem: undefined }));

    // A time in the future comes from a clock that was wrong.
    if (Math.abs(Date.now() - order.dueMs) >= settings.everyMs) await repository.beginRound();
    else await this.#runRound({ ...order, dueMs: order.dueMs }, settings, policy!.version);
  }

  /** A repository is created only here. One that vanishes later is a failure, such as a disk that is not mounted. */
  async #open(address: string): Promise<void> {
    const { seal, repository, signal } = this.#init;
    const record = await repository.update(() => ({}));
    if (!record.ok) throw new Error(record.error);

    const access = { address, password: seal.open(record.value.password) };
    await new Repository(access, { signal }).prepare().catch((error: Error) => {
      throw error instanceof RepositoryError && error.kind === 'wrong key' ? new Error(foreignRepository) : error;
    });

    const fresh = { problem: undefined, parts: undefined, otherWriter: undefined, pruned: { atMs: Date.now() } };
    await repository.update(() => ({ ...fresh, address: seal.seal(address), openedMs: Date.now(), dueMs: Date.now() }));
  }

  async #runRound(order: RepositoryOrder & { dueMs: number }, settings: BackupPolicy, policyVersion: number) {
    const { records, seal, authority } = this.#init;
    const { dueMs } = order;
    this.#store.follow([localStore(this.#init, String(dueMs))], order);

    if (this.#seen?.dueMs !== dueMs || performance.now() - this.#seen.atMs >= recordsCheckMs) {
      const [inventory, users] = await Promise.all([readInventory(records), records.list(systemRecords.users)]);
      if (!inventory.ok || !users.ok) return;

      const fingerprint = fingerprintOf(inventory.value, [dueMs, policyVersion, [...users.value], authority()]);
      this.#seen = { atMs: performance.now(), dueMs, fingerprint };
      await this.#storeChecks(inventory.value);
      this.#pruneIfDue(inventory.value, order, settings);
    }

    const secrets = { authority: authority(), exported: (json: string) => seal.exported(json) };
    this.#system.follow([localSystem(this.#init, secrets, this.#seen.fingerprint)], order);
  }

  async #storeChecks(inventory: Inventory): Promise<void> {
    const { repository } = this.#init;
    const checks = newChecks(inventory, repository.record);
    if (Object.keys(checks).length > 0) await repository.update(({ parts }) => ({ parts: { ...parts, ...checks } }));
  }

  /** A pruning moves data, which would break a trial restore. So it waits for the end of the round. */
  #pruneIfDue(inventory: Inventory, order: RepositoryOrder & { dueMs: number }, settings: BackupPolicy): void {
    const { repository, signal } = this.#init;
    const { atMs = 0, problem } = repository.record?.pruned ?? {};
    const parts = partStates(inventory, repository.record);
    const isDue = problem !== undefined || atMs < order.dueMs || Date.now() - atMs > pruneMsMax;
    const isRoundOver = parts.every((part) => part.problem !== undefined || hasFinishedRound(part, order.dueMs));
    if (!isDue || (!isRoundOver && Date.now() - atMs < pruneDelayMsMax)) return;

    const prune = async (): Promise<void> => {
      const restic = new Repository(order.access, { cache: order.cache, signal });
      const { snapshots, damage } = await restic.list();
      if (damage !== undefined) throw new Error(damage);

      await repository.update(() => ({ otherWriter: otherWriter(snapshots, order.system, atMs) }));

      const own = snapshots.filter(({ system }) => system === order.system);
      const images = expiredImages(own, parts, repository.record?.unusedImages ?? {}, Date.now());
      const expired = [...expiredSnapshots(snapshots, parts, { ...settings, system: order.system }), ...images.expired];
      if (expired.length > 0 && !(await restic.remove(expired.map(({ id }) => id)))) return;

      await repository.update((record) => ({
        pruned: { atMs: Date.now() },
        parts: presentStates(record, parts),
        unusedImages: images.unusedMs,
      }));
    };
    const onFailure = (reason: string) => repository.update(() => ({ pruned: { atMs, problem: reason } }));
    this.#pruning.start(String(order.dueMs), prune, onFailure);
  }
}

/** Leaves out the states of removed videos. */
function presentStates(record: RepositoryRecord, present: readonly BackupPart[]): RepositoryRecord['parts'] {
  const states = Object.entries(record.parts ?? {});
  return Object.fromEntries(states.filter(([id]) => present.some(({ data }) => data === id)));
}
