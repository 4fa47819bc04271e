import type { UpgradePeer, UpgradeReport, UpgradeState } from '../../management/httpApi/index.ts';
import { provenMs, stalledMsMax, steadyMs } from './limits.ts';
import type { Steadiness } from './steadiness.ts';
import { entryOf } from './upgradeRecord.ts';

/** The facts about an upgrade that only a peer itself knows. */
export interface OwnState {
  readonly name: string;
  /** The hash of the package that runs; undefined for the global installation. */
  readonly running: string | undefined;
  /** The same for the package that the next start would run. */
  readonly committed: string | undefined;
  /** From the installation until the peer has seen the end of the upgrade. `previous`: the package to return to. */
  readonly trial: { readonly upgradeId: string; readonly previous: string | undefined } | undefined;
  /** How the version that ran before this one has failed. */
  readonly failure: string | undefined;
  readonly health: Pick<Steadiness, 'steadyMs' | 'lastingProblem'>;
  /** How long no peer has changed its state. */
  readonly stalledMs: number;
}

export type UpgradeStep =
  | { readonly kind: 'wait' }
  | { readonly kind: 'mark'; readonly state: UpgradeState }
  | { readonly kind: 'fail'; readonly reason: string }
  /** Installs the package, begins the trial, and marks `installed`. */
  | { readonly kind: 'install' }
  /** Drains, marks `restarting`, and runs the new version without committing it. */
  | { readonly kind: 'restart' }
  /** Commits the running version, and marks `confirmed`. */
  | { readonly kind: 'confirm' }
  /** Commits the previous version and runs it. It drains first, unless it has a `problem` that may prevent that. */
  | { readonly kind: 'revert'; readonly problem?: string }
  /** Ends the trial, so that the feature level may rise. */
  | { readonly kind: 'finish' };

const wait: UpgradeStep = { kind: 'wait' };

/** Returns the next step of one peer. No peer manages an upgrade: each follows the record. */
export function nextStep(upgrade: UpgradeReport | 'none' | 'unreadable', own: OwnState): UpgradeStep {
  const { trial, running, committed, health } = own;

  if (upgrade === 'unreadable') {
    // UP-7: after this peer has committed, the upgrade may be done and the feature level higher.
    const mayRevert = trial !== undefined && running !== committed;
    return mayRevert && health.lastingProblem ? { kind: 'revert', problem: health.lastingProblem } : wait;
  }

  if (upgrade === 'none' || upgrade.phase === 'done') return trial === undefined ? wait : { kind: 'finish' };
  if (trial !== undefined && trial.upgradeId !== upgrade.id) return { kind: 'finish' };

  return upgrade.phase === 'running' ? stepForward(upgrade, own) : stepBack(upgrade, own);
}

function stepForward(upgrade: UpgradeReport, own: OwnState): UpgradeStep {
  const entry = entryOf(upgrade, own.name);
  if (entry === undefined) return { kind: 'mark', state: 'waiting' };
  if (own.stalledMs > stalledMsMax) return { kind: 'fail', reason: stallText(upgrade) };

  if (entry.state === 'waiting') return { kind: 'install' };
  if (own.trial === undefined) return { kind: 'fail', reason: `peer ${own.name} has lost its installation` };
  if (entry.state !== 'installed') return stepOnTrial(upgrade, entry, own);

  // UP-4: every peer has the package before the first one stops, and they restart in turn.
  const isInstalled = upgrade.peers.every(({ state }) => state !== 'waiting');
  const isNext = upgrade.peers.find((peer) => !isHealthy(peer)) === entry;
  if (!isInstalled || !isNext) return wait;

  return own.running === upgrade.hash ? { kind: 'mark', state: 'healthy' } : { kind: 'restart' };
}

function stepOnTrial({ hash, peers }: UpgradeReport, entry: UpgradePeer, own: OwnState): UpgradeStep {
  const { name, running, health, failure = 'it was stopped before the end of the upgrade' } = own;

  const problem = running === hash ? health.lastingProblem : failure;
  if (problem !== undefined) return { kind: 'fail', reason: `the new version failed on peer ${name}: ${problem}` };

  if (entry.state === 'restarting')
    return health.steadyMs >= (entry === peers[0] ? provenMs : steadyMs) ? { kind: 'mark', state: 'healthy' } : wait;

  const mayConfirm = entry.state === 'healthy' && peers.every(isHealthy) && health.steadyMs >= provenMs;
  return mayConfirm ? { kind: 'confirm' } : wait;
}

function stepBack(upgrade: UpgradeReport, { name, trial, running, health }: OwnState): UpgradeStep {
  const entry = entryOf(upgrade, name);

  if (trial !== undefined && running !== trial.previous) {
    // It does not wait for its turn, because the others cannot drain while it is broken.
    if (health.lastingProblem !== undefined) return { kind: 'revert', problem: health.lastingProblem };

    const isNext = upgrade.peers.findLast(({ state }) => state !== 'reverted') === entry;
    return isNext ? { kind: 'revert' } : wait;
  }

  if (entry !== undefined && entry.state !== 'reverted') return { kind: 'mark', state: 'reverted' };
  return upgrade.phase === 'failed' && trial !== undefined ? { kind: 'finish' } : wait;
}

function isHealthy({ state }: UpgradePeer): boolean {
  return state === 'healthy' || state === 'confirmed';
}

function stallText({ peers }: UpgradeReport): string {
  const { name, obstacle = 'it does not answer' } =
    peers.find(({ state }) => state === 'waiting') ??
    peers.find((peer) => !isHealthy(peer)) ??
    peers.find(({ state }) => state !== 'confirmed')!;

  return `peer ${name} made no progress for ${stalledMsMax / 60_000} minutes: ${obstacle}`;
}
