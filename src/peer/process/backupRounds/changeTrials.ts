import type { RepositoryOrder } from '../../../apps/hosting/index.ts';
import { Backoff } from '../../../management/backup/cycle/index.ts';
import {
  changesAfter,
  changesPart,
  currentSnapshots,
  endOfStore,
  type Snapshot,
  snapshotsOf,
  storePart,
} from '../../../management/backup/index.ts';
import type { SnapshotStore } from '../../../management/backup/repository/index.ts';
import { checkStoreFiles, fetchStore, StoreRefusal } from '../../backupFiles/index.ts';
import {
  asClause,
  backupPace,
  type ChangesTrial,
  closedVersionOf,
  hasBase,
  newChain,
  type Scratch,
  type SystemRepository,
} from '../repository/index.ts';

interface ChangeTrialsInit {
  /** The name of this peer. */
  readonly peer: string;
  readonly repository: SystemRepository;
  readonly scratch: Scratch;
  readonly signal: AbortSignal;
}

type RoundOrder = RepositoryOrder & { readonly dueMs: number };

/** The job of the manager that restores the change log of the store as a test, once in each round (LOG-5). */
export class ChangeTrials {
  readonly #init: ChangeTrialsInit;
  readonly #backoff = new Backoff();
  /** The state of the log in which it had no changes after a backup. The next upload ends that. */
  #emptyState: string | undefined;

  constructor(init: ChangeTrialsInit) {
    this.#init = init;
  }

  get isRunning(): boolean {
    return this.#backoff.running !== undefined;
  }

  /** Called when the round is over. */
  follow(order: RoundOrder): void {
    const { repository, signal } = this.#init;
    const { record } = repository;
    const isDone = record?.changesTrial?.round === order.dueMs || order.deferred?.includes(changesPart.data);
    if (isDone || !hasBase(record) || record!.changes!.problem !== undefined) return;

    const { chain } = record!.changes!;
    const state = `${chain} ${closedVersionOf(record!.changes)}`;
    if (state === this.#emptyState) return;

    const attempt = async (): Promise<void> => {
      if (!(await this.#run(order, chain))) this.#emptyState = state;
    };
    const onFailure = (reason: string) => this.#update(order, { check: this.#outcomeOf(order, reason) });
    this.#backoff.start(`${order.dueMs} ${chain}`, signal, attempt, onFailure);
  }

  /** Returns whether there were changes to restore. */
  async #run(order: RoundOrder, chain: number): Promise<boolean> {
    const { repository, signal } = this.#init;
    const restic = repository.open(order, signal);
    const used = snapshotsToTry((await restic.list()).snapshots, order.system, chain);
    const verdict = used.length === 0 ? 'nothing' : await this.#replay(restic, used);
    if (verdict === 'nothing') return false;

    const damage = verdict === 'passed' ? undefined : verdict.damage;
    if (damage !== undefined) await this.#onDamage(restic, used, chain);

    const bytes = currentSnapshots(used).reduce((sum, one) => sum + one.bytes, 0);
    await this.#update(order, { round: order.dueMs, bytes, check: this.#outcomeOf(order, damage) });
    return true;
  }

  /** `used`: a backup of the store, and then its changes. */
  #replay(repository: SnapshotStore, used: readonly Snapshot[]) {
    const { scratch, signal } = this.#init;
    const base = used[0]!;
    const pace = backupPace(signal);
    const beforeWrite = (bytes: number): Promise<void> => scratch.requireRoom(bytes).then(pace);
    const query = { repository, snapshots: used, system: base.system, atMs: endOfStore(used, base), beforeWrite };

    return scratch.use(base.bytes, async (folder): Promise<'passed' | 'nothing' | { readonly damage: string }> => {
      try {
        const { directory, damage } = await fetchStore({ ...query, scratch: folder, selects: () => true });
        await checkStoreFiles(directory);
        return damage === undefined ? 'passed' : { damage: damage.text };
      } catch (error) {
        if (!(error instanceof StoreRefusal)) throw error;
        return error.damage === undefined ? 'nothing' : { damage: error.damage.text };
      }
    });
  }

  /** No later time of the chain may be restorable, so the whole store is saved again. */
  async #onDamage(restic: SnapshotStore, used: readonly Snapshot[], chain: number): Promise<void> {
    const left = new Set((await restic.list()).snapshots.map(({ id }) => id));
    if (used.some(({ id }) => !left.has(id))) throw new Error('another program has removed its snapshots meanwhile');

    await this.#init.repository.update(({ changes }) =>
      changes?.chain === chain ? { changes: newChain(changes) } : {},
    );
  }

  #outcomeOf({ dueMs }: RoundOrder, reason: string | undefined): ChangesTrial['check'] {
    const problem = reason === undefined ? {} : { problem: `on peer ${this.#init.peer}, ${asClause(reason)}` };

    return { atMs: Date.now(), series: String(dueMs), ...problem };
  }

  #update({ access }: RoundOrder, change: ChangesTrial): Promise<unknown> {
    const { repository } = this.#init;

    return repository.update((record) =>
      repository.isAt(record, access.address) ? { changesTrial: { ...record.changesTrial, ...change } } : {},
    );
  }
}

/**
 * Returns a backup of the store and all changes of its chain; nothing if it has none. The one before the newest comes
 * first, because its changes are those of the last interval.
 */
function snapshotsToTry(all: readonly Snapshot[], system: string, chain: number): readonly Snapshot[] {
  const [newest, previous] = currentSnapshots(snapshotsOf(all, system, storePart)).filter((one) => one.chain === chain);
  const base = [previous, newest].find((one) => one !== undefined && endOfStore(all, one) > one.toMs);
  if (base === undefined) return [];

  const series = new Set(changesAfter(all, base).map((one) => one.series));
  return [base, ...snapshotsOf(all, system, changesPart).filter((one) => series.has(one.series))];
}

/** Returns the change log as a part whose test restores the budget counts. */
export function triedChanges(trial: ChangesTrial | undefined) {
  if (trial?.check === undefined) return [];

  const { check, bytes } = trial;
  const round = Number(check.series);
  return [{ ...changesPart, check, bytes, round, fullMs: round }];
}
