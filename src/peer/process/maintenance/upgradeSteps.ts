import { must } from '../../../foundation/base/index.ts';
import type { UpgradeReport, UpgradeState } from '../../../management/httpApi/index.ts';
import type { ProgramFolder } from '../../folder/index.ts';
import {
  entryOf,
  type Obstacle,
  troubledServices,
  type UpgradeStep,
  withFailure,
  withObstacle,
  withState,
} from '../../maintenance/index.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { Drain, DrainOutcome } from './drain.ts';
import { busyPollMs, revertPatienceMs } from './limits.ts';
import type { PackageStore } from './packageStore.ts';
import { observeHealth, ownProblems, type SystemAccess } from './systemObserver.ts';
import type { UpgradeAdmin } from './upgradeAdmin.ts';

/** The process of a peer that can continue with another version. */
export interface ProgramHost {
  /** The hash of the package that runs; undefined for the global installation. */
  readonly running?: string | undefined;
  readonly globalVersion: string;
  /** How the version that ran before this one has failed. */
  readonly failure?: string | undefined;
  /** Stops the peer, and starts it from another package. */
  restart(hash: string | undefined, failure?: string): void;
}

export interface UpgradeParts {
  readonly name: string;
  readonly peer: SystemAccess;
  readonly program: ProgramHost;
  readonly folder: ProgramFolder;
  readonly admin: UpgradeAdmin;
  readonly packages: PackageStore;
  readonly drain: Drain;
  /** Aborts when the peer stops. */
  readonly stopped: AbortSignal;
}

/** Carries out the steps of this peer. Each writes to the disk before the record, and can be repeated after a crash. */
export class UpgradeSteps {
  readonly #parts: UpgradeParts;

  constructor(parts: UpgradeParts) {
    this.#parts = parts;
  }

  /** `upgrade` is missing if there is no readable record. Rejects if the disk fails. */
  async take(step: UpgradeStep, upgrade: UpgradeReport | undefined, stalledMs: number): Promise<unknown> {
    const known = (): UpgradeReport => must(upgrade, 'this step follows from a record');

    switch (step.kind) {
      case 'wait':
        return undefined;
      case 'mark':
        return this.#mark(known(), step.state);
      case 'fail':
        return this.fail(known(), step.reason);
      case 'install':
        return this.#install(known());
      case 'restart':
        return this.#restart(known());
      case 'confirm':
        return this.#confirm(known());
      case 'revert':
        return step.problem === undefined ? this.#drainAndRevert(known(), stalledMs) : this.#revert(step.problem);
      case 'finish':
        return this.#finish();
    }
  }

  async fail({ id }: UpgradeReport, reason: string): Promise<void> {
    const { admin, stopped } = this.#parts;
    if (!stopped.aborted) await admin.change(id, (upgrade) => withFailure(upgrade, reason));
  }

  /** Tells operators what this peer waits for. Returns the current record. */
  report({ id }: UpgradeReport, obstacle: string | undefined): Promise<UpgradeReport | undefined> {
    return this.#parts.admin.change(id, (upgrade) => withObstacle(upgrade, this.#parts.name, obstacle));
  }

  /** Returns whether the record has that state now. */
  async #mark({ id }: UpgradeReport, state: UpgradeState): Promise<boolean> {
    const { admin, name } = this.#parts;
    const after = await admin.change(id, (upgrade) => withState(upgrade, name, state));

    return after !== undefined && entryOf(after, name)?.state === state;
  }

  async #install(upgrade: UpgradeReport): Promise<unknown> {
    const { name, folder, packages, program, stopped } = this.#parts;
    folder.create();
    folder.setTrial({ upgradeId: upgrade.id, previous: folder.committed, knownProblems: [] });

    const cancel = new AbortController();
    const installing = packages.install(upgrade, program.running, AbortSignal.any([stopped, cancel.signal]));
    const installed = await this.#watch(upgrade, installing, () => cancel.abort());

    if (!installed.ok) return this.fail(upgrade, `peer ${name} cannot install the package: ${installed.error}`);
    return this.#mark(upgrade, 'installed');
  }

  async #restart(upgrade: UpgradeReport): Promise<unknown> {
    const { name, peer, folder, program, drain } = this.#parts;
    const before = await observeHealth(peer);
    if (!before.ok) return undefined;

    const known = [...(await ownProblems(name, peer, before.value)), ...before.value.health.conditions].map(
      ({ id }) => id,
    );
    folder.setTrial({ ...folder.trial!, knownProblems: [...known, ...troubledServices(before.value)] });

    const outcome = await this.#drain(upgrade, upgrade.allowsDowntime ? ['lasting'] : []);
    if (outcome.kind === 'refused') return this.report(upgrade, outcome.reason);
    if (outcome.kind === 'undone')
      return this.fail(upgrade, `peer ${name} cannot hand over its work: ${outcome.reason}`);

    return (await this.#mark(upgrade, 'restarting')) ? program.restart(upgrade.hash) : drain.undo();
  }

  async #confirm(upgrade: UpgradeReport): Promise<unknown> {
    const { folder, program } = this.#parts;
    folder.commit({ hash: upgrade.hash, version: upgrade.version, globalVersion: program.globalVersion });

    return this.#mark(upgrade, 'confirmed');
  }

  /** The way back may interrupt a service that cannot move, but it never takes the majority of a cell that could keep it. */
  async #drainAndRevert(upgrade: UpgradeReport, stalledMs: number): Promise<unknown> {
    const { folder } = this.#parts;
    folder.commit(folder.trial!.previous);

    const usual = upgrade.allowsDowntime ? (['lasting'] as const) : [];
    const outcome = await this.#drain(upgrade, stalledMs > revertPatienceMs ? ['lasting', 'passing'] : usual);
    if (outcome.kind === 'drained') return this.#revert();

    const system = outcome.kind === 'undone' ? await observeHealth(this.#parts.peer) : undefined;
    const hasAllMembers = system?.ok && system.value.health.conditions.every(({ kind }) => kind !== 'cell-copies');
    return hasAllMembers ? this.#revert() : this.report(upgrade, outcome.reason);
  }

  #revert(problem?: string): void {
    const { folder, program, stopped } = this.#parts;
    if (stopped.aborted) return;

    const { previous } = folder.trial!;
    folder.commit(previous);
    program.restart(previous?.hash, problem);
  }

  async #finish(): Promise<void> {
    const { folder, program } = this.#parts;

    await folder.keepOnly(program.running, folder.committed?.hash);
    folder.setTrial(undefined);
  }

  #drain(upgrade: UpgradeReport, accepted: readonly Obstacle['kind'][]): Promise<DrainOutcome> {
    const { drain } = this.#parts;
    return this.#watch(
      upgrade,
      drain.run(accepted),
      () => drain.undo(),
      () => drain.progress,
    );
  }

  /** Waits for a long step and reports its progress. Cancels it when the upgrade leaves its phase. */
  async #watch<T extends object>(
    upgrade: UpgradeReport,
    step: Promise<T>,
    cancel: () => unknown,
    progress?: () => string | undefined,
  ): Promise<T> {
    while (!this.#parts.stopped.aborted && (await withTimeLimit(step, busyPollMs)) === undefined) {
      const current = await this.report(upgrade, progress?.());
      if (current !== undefined && current.phase !== upgrade.phase) await cancel();
    }

    return step;
  }
}
