import { setTimeout as pause } from 'node:timers/promises';
import { AssertionError } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { isUnderWay, type UpgradeReport } from '../../../management/httpApi/index.ts';
import { nextStep, type OwnState, Steadiness, upgradedPeers, withoutPeers } from '../../maintenance/index.ts';
import { busyPollMs, idlePollMs } from './limits.ts';
import { observeHealth, ownProblems } from './systemObserver.ts';
import { type UpgradeParts, UpgradeSteps } from './upgradeSteps.ts';

/** Follows the record of the upgrade and the health of this peer, and takes one step at a time. */
export class UpgradeLoop {
  /** The upgrade that was under way at the last read. */
  current: UpgradeReport | undefined;
  readonly #parts: UpgradeParts;
  readonly #steps: UpgradeSteps;
  readonly #log: Log;
  #health = new Steadiness();
  /** The states of all peers, and when they last changed. */
  #progress: { readonly states: string; readonly atMs: number } | undefined;

  constructor(parts: UpgradeParts, log: Log) {
    this.#parts = parts;
    this.#steps = new UpgradeSteps(parts);
    this.#log = log;
  }

  /** Resolves after the peer has stopped. */
  async run(): Promise<void> {
    const { stopped, folder } = this.#parts;

    while (!stopped.aborted) {
      await this.#tick().catch((error: Error) => this.#onError(error));

      const isBusy = this.current !== undefined || folder.hasTrial;
      await pause(isBusy ? busyPollMs : idlePollMs, undefined, { ref: false });
    }
  }

  async #tick(): Promise<void> {
    const { admin, folder, program, stopped } = this.#parts;

    // A newer global installation has replaced the version of the last upgrade.
    if (program.running === undefined) folder.commit(undefined);

    const found = await admin.read();
    const upgrade = found.ok ? found.value : undefined;
    if (found.ok) this.current = upgrade && isUnderWay(upgrade) ? upgrade : undefined;
    if (this.current === undefined && !folder.hasTrial) return;

    const progressMs = this.#followProgress();
    const problem = await this.#observeHealth(upgrade);
    if (upgrade !== undefined) await this.#dropGonePeers(upgrade);
    if (stopped.aborted) return;

    const own = this.#ownState(progressMs);
    const step = nextStep(found.ok ? (upgrade ?? 'none') : 'unreadable', own);
    if (step.kind === 'wait' && upgrade !== undefined) await this.#steps.report(upgrade, problem);

    await this.#steps.take(step, upgrade, own.stalledMs);
  }

  async #onError(error: Error): Promise<void> {
    if (error instanceof AssertionError) throw error;

    const reason = `peer ${this.#parts.name} cannot go on: ${error.message}`;
    this.#log.note('warn', 'upgrade', () => reason);
    if (this.current !== undefined) await this.#steps.fail(this.current, reason);
  }

  /** Returns a problem that the old version did not have. Only the new version is judged. */
  async #observeHealth(upgrade: UpgradeReport | undefined): Promise<string | undefined> {
    const { name, peer, folder, program } = this.#parts;
    const { trial } = folder;
    const isNew = trial !== undefined && program.running !== trial.previous?.hash;
    if (!isNew) {
      if (trial === undefined) this.#health = new Steadiness();
      this.#health.observe(undefined, performance.now());
      return undefined;
    }

    const system = upgrade && (await observeHealth(peer));
    const problem = system?.ok
      ? (await ownProblems(name, peer, system.value)).find(({ id }) => !trial.knownProblems.includes(id))?.text
      : 'it cannot read the store';

    this.#health.observe(problem, performance.now());
    return problem;
  }

  async #dropGonePeers({ id, peers }: UpgradeReport): Promise<void> {
    const status = await this.#parts.peer.status.get();
    const members = upgradedPeers(status.peers);

    // A peer that is not in the view may just have joined.
    const isGone = (name: string): boolean =>
      status.peers.some((peer) => peer.name === name) && members.every((member) => member.name !== name);
    const gone = peers.map(({ name }) => name).filter(isGone);

    if (gone.length > 0) await this.#parts.admin.change(id, (upgrade) => withoutPeers(upgrade, gone));
  }

  #ownState(progressMs: number): OwnState {
    const { name, folder, program } = this.#parts;
    const { trial, committed } = folder;

    return {
      name,
      running: program.running,
      committed: committed?.hash,
      trial: trial && { upgradeId: trial.upgradeId, previous: trial.previous?.hash },
      failure: program.failure,
      health: this.#health,
      stalledMs: performance.now() - progressMs,
    };
  }

  /** Returns the time at which a peer last changed its state. */
  #followProgress(): number {
    const { id, phase, peers = [] } = this.current ?? {};
    const states = [id, phase, ...peers.map(({ state }) => state)].join();

    if (this.#progress?.states !== states) {
      this.#progress = { states, atMs: performance.now() };
      // Each drain and restart disturbs the other peers. That must not add up to a fault of their version.
      this.#health.forgetEndedProblems();
    }

    return this.#progress.atMs;
  }
}
