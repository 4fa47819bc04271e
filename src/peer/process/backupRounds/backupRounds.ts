import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { levelFor } from '../../../foundation/base/index.ts';
import type { BackupPolicy, PolicyRecord } from '../../../management/autopilot/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import { countTrials, isPruningDue, isRoundDue, nextRound, RunClock } from '../../../management/backup/index.ts';
import { RepositoryError } from '../../../management/backup/repository/index.ts';
import { hasFinishedRound } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { Origin } from '../../backupFiles/index.ts';
import { ChangeUploads, type ChangeUploadsInit } from '../changeLog/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import type { RecordStore } from '../core/recordStore.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { asClause, deferredIn, recordsCheckMs } from '../repository/index.ts';
import { ChangeTrials, triedChanges } from './changeTrials.ts';
import { fingerprintOf, type Inventory, newStates, partStates, readInventory } from './inventory.ts';
import { localStore, localSystem } from './localParts.ts';
import { PartBackups } from './partBackups.ts';
import { Probes } from './probes.ts';
import { Protection } from './protection.ts';
import { prune } from './pruning.ts';

export interface BackupRoundsInit extends ChangeUploadsInit {
  readonly records: RecordStore;
  readonly seal: SecretSeal;
  /** Returns the key and the certificate of a system with TLS. */
  authority(): string | undefined;
}

const foreignRepository =
  'it belongs to another system. Name another path in the bucket, or continue that system with selfman backups restore';

/** The jobs of one peer: it opens the repository, begins rounds, saves the records and the store, and prunes. */
export class BackupRounds {
  readonly changes: ChangeUploads;
  readonly #init: BackupRoundsInit;
  readonly #opening = new Backoff();
  readonly #pruning = new Backoff();
  readonly #clock = new RunClock();
  readonly #system: PartBackups;
  readonly #store: PartBackups;
  readonly #probes: Probes;
  readonly #protection: Protection;
  readonly #changeTrials: ChangeTrials;
  /** The last check of the records has found a job that holds the pruning up. */
  #wasBusy = false;
  #seen: { readonly atMs: number; readonly dueMs: number; readonly fingerprint: string } | undefined;

  constructor(init: BackupRoundsInit) {
    this.#init = init;
    this.changes = new ChangeUploads(init);
    this.#system = new PartBackups(init);
    this.#store = new PartBackups(init);
    this.#probes = new Probes(init);
    this.#protection = new Protection(init);
    this.#changeTrials = new ChangeTrials(init);
  }

  async reconcile(policy: PolicyRecord | undefined): Promise<void> {
    const { root, repository, peer, signal } = this.#init;
    const { record, order } = repository;
    const settings = policy?.values.backup;
    const address = settings?.repository;
    if (settings === undefined || address === undefined) {
      await repository.update(() => ({ dueMs: undefined, problem: undefined }));
      return;
    }

    if (order?.dueMs === undefined || order.access.address !== address) {
      const onFailure = (reason: string) =>
        repository.update(() => ({ problem: `peer ${peer} cannot use the repository: ${asClause(reason)}` }));
      return this.#opening.start(address, signal, () => this.#open(address), onFailure);
    }

    // The policy has returned to this address.
    if (record?.problem !== undefined) await repository.update(() => ({ problem: undefined }));

    if ((await root.state()).versions.level >= levelFor.repositoryProbes) this.#probes.follow(order);

    await this.#advanceClock(settings);
    if (isRoundDue(repository.record!, settings.everyMs, Date.now()))
      await repository.update((stored) => (stored.dueMs === order.dueMs ? nextRound(stored, Date.now()) : {}));
    else await this.#runRound({ ...order, dueMs: order.dueMs }, settings, policy!.version);
  }

  /** A former manager that still runs must not count the same time again. */
  async #advanceClock({ everyMs }: BackupPolicy): Promise<void> {
    const { repository } = this.#init;
    const before = repository.record?.runMs ?? 0;
    const runMs = this.#clock.advance(before, performance.now(), everyMs);
    if (runMs === undefined) return;

    await repository.update((stored) => ((stored.runMs ?? 0) === before ? { runMs } : {}));

    // The next step is measured from here, and not from the next tick.
    this.#clock.advance(repository.record?.runMs ?? 0, performance.now(), everyMs);
  }

  /** A repository is created only here. One that vanishes later is a failure, such as a disk that is not mounted. */
  async #open(address: string): Promise<void> {
    const { seal, repository, signal } = this.#init;
    const record = await repository.update(() => ({}));
    if (!record.ok) throw new Error(record.error);

    const access = { address, password: seal.open(record.value.password) };
    await repository
      .open({ access }, signal)
      .prepare()
      .catch((error: Error) => {
        throw error instanceof RepositoryError && error.kind === 'wrong key' ? new Error(foreignRepository) : error;
      });

    const fresh = {
      problem: undefined,
      parts: undefined,
      changes: undefined,
      changesTrial: undefined,
      otherWriter: undefined,
      trials: undefined,
      expired: undefined,
      isRehearsal: undefined,
      bucketAt: undefined,
      protection: undefined,
      probe: undefined,
    };
    await repository.update((stored) => {
      const round = nextRound(stored, Date.now());
      const pruned = { atMs: round.dueMs, round: round.dueMs, runMs: stored.runMs };
      return { ...fresh, ...round, pruned, address: seal.seal(address), openedMs: round.dueMs };
    });
  }

  async #runRound(order: RepositoryOrder & { dueMs: number }, settings: BackupPolicy, policyVersion: number) {
    const { records, seal, authority } = this.#init;
    const { dueMs } = order;
    await this.#saveStore(order);

    const hasJobEnded = this.#wasBusy && !this.#isBusy;
    if (this.#seen?.dueMs !== dueMs || hasJobEnded || performance.now() - this.#seen.atMs >= recordsCheckMs) {
      const [inventory, users, functions, sources] = await Promise.all([
        readInventory(records),
        records.list(systemRecords.users),
        records.list(systemRecords.functions),
        records.list(systemRecords.sources),
      ]);
      if (!inventory.ok || !users.ok || !functions.ok || !sources.ok) return;

      const followed = [...sources.value.values()].map(({ revision }) => revision);
      const others = [dueMs, policyVersion, [...users.value], [...functions.value], followed, authority()];
      const fingerprint = fingerprintOf(inventory.value, others);
      this.#seen = { atMs: performance.now(), dueMs, fingerprint };
      await this.#storeStates(inventory.value);
      await this.#countTrials(inventory.value, settings);
      this.#maintain(inventory.value, order, settings);
    }

    const secrets = { authority: authority(), exported: (json: string) => seal.exported(json) };
    this.#system.follow([localSystem(this.#init, secrets, this.#seen.fingerprint)], order);
  }

  async #saveStore(order: RepositoryOrder & { dueMs: number }): Promise<void> {
    const { root, repository } = this.#init;
    if (await reachesLevel(root, levelFor.changeLog)) await this.changes.reconcile(order);

    const chain = repository.record?.changes?.chain;
    const onBegin = (sequence: number) => this.changes.onBaseBegin(sequence);
    const log =
      chain === undefined
        ? undefined
        : { chain, onBegin, onBase: (origin: Origin) => this.changes.onBase(chain, origin) };
    this.#store.follow([localStore(this.#init, order.dueMs, log)], order);
  }

  async #storeStates(inventory: Inventory): Promise<void> {
    const { repository } = this.#init;
    const states = newStates(inventory, repository.record);
    if (Object.keys(states).length > 0) await repository.update(({ parts }) => ({ parts: { ...parts, ...states } }));
  }

  async #countTrials(inventory: Inventory, { trialBytes }: BackupPolicy): Promise<void> {
    const { repository } = this.#init;
    const { trials: before = {}, runMs = 0 } = repository.record ?? {};

    const parts = [...partStates(inventory, repository.record), ...triedChanges(repository.record?.changesTrial)];
    const trials = countTrials(before, parts, runMs, trialBytes);
    if (JSON.stringify(trials) !== JSON.stringify(before)) await repository.update(() => ({ trials }));
  }

  get #isBusy(): boolean {
    return this.#protection.isRunning || this.#changeTrials.isRunning;
  }

  /** A pruning removes files that the other jobs have listed, so it runs alone. */
  #maintain(inventory: Inventory, order: RepositoryOrder & { dueMs: number }, settings: BackupPolicy): void {
    const { repository, signal } = this.#init;
    if (this.#pruning.running !== undefined) return;

    const record = repository.record!;
    const parts = partStates(inventory, record);
    const isRoundOver = parts.every((part) => part.problem !== undefined || hasFinishedRound(part, order.dueMs));
    const isRoundWhole = parts.every((part) => hasFinishedRound(part, order.dueMs));

    this.#protection.follow(order, settings.protectMs, isRoundWhole);
    if (isRoundOver) this.#changeTrials.follow({ ...order, deferred: deferredIn(record) });

    this.#wasBusy = this.#isBusy;
    if (this.#isBusy || !isPruningDue(record, record.pruned ?? {}, isRoundOver)) return;

    const onFailure = (problem: string) =>
      repository.update(({ pruned }) => ({ pruned: { atMs: 0, ...pruned, problem: asClause(problem) } }));
    this.#pruning.start(
      String(order.dueMs),
      signal,
      () => prune({ repository, order, parts, settings, signal }),
      onFailure,
    );
  }
}
