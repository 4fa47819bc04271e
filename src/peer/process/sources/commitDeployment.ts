import {
  type Attempt,
  dueTargetsOf,
  environmentOfPull,
  isPull,
  previewLifeMs,
  type Source,
  type Target,
  targetsOf,
  withAttempt,
  withNextTry,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { outcomeIsOpen, type PlanOptions, shortHashOf } from '../../../management/httpApi/index.ts';
import { type RecordStore, unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { DeployOptions, HostedApps } from '../hosting/index.ts';
import { needsSecret } from '../secrets/index.ts';
import { Turn } from '../workflows/index.ts';
import { DeploymentLog } from './deploymentLog.ts';
import { buildMsMax, valueNamesMax } from './limits.ts';
import { branchRights, type Planned, type ProjectPlanner, problemLineOf } from './projectPlanner.ts';
import { changeSource, type SourceState } from './sourceRecords.ts';

export interface DeploymentParts {
  readonly root: Root;
  readonly apps: Pick<HostedApps, 'deployInTurn'>;
  readonly planner: ProjectPlanner;
  readonly seal: SecretSeal;
  /** Aborts when the peer stops. */
  readonly stopping: AbortSignal;
}

/** The problems after which another try may succeed. Their messages advise one. */
const transientProblem = /\b(try|deploy) again\b(?! to)|the runner of this peer/i;

/**
 * One try to deploy the head of a target. It takes its turn like any deployment, but before the checkout. So a rollback,
 * a stop or a later deployment cancels all of it, and the turn tells the manager whether this peer still works on it.
 */
export class CommitDeployment {
  readonly #parts: DeploymentParts;
  readonly #name: string;
  readonly #target: Target;
  readonly #turn: Turn;
  readonly #timeout = AbortSignal.timeout(buildMsMax);

  constructor(parts: DeploymentParts, source: Source, target: Target) {
    this.#parts = parts;
    this.#name = source.main.app;
    this.#target = target;
    this.#turn = new Turn(parts.root, {
      app: target.app,
      kind: 'deployment',
      by: requesterOf(target),
      step: 'building',
    });
  }

  /** `fenced`: the records of the manager. Only the beginning needs them. */
  async run(fenced: RecordStore): Promise<void> {
    await this.#turn.during(async () => {
      const source = await this.#begin(fenced);
      if (source === undefined) return failure('its commit is no longer wanted');

      const log = new DeploymentLog(this.#parts.root.records, this.#name, this.#turn.id);
      return this.#deploy(source, log).finally(() => log.close());
    });
  }

  /** Returns undefined if the target is no longer due. */
  async #begin(fenced: RecordStore): Promise<Source | undefined> {
    const { app, head } = this.#target;

    const done = await changeSource(fenced, this.#name, ({ source, states }) => {
      const target = dueTargetsOf(source, states).find((one) => one.app === app && one.head === head);
      const start = { app: states.get(app)?.app, turn: this.#turn.id, nowMs: Date.now() };

      return target === undefined ? source : withNextTry(source, target, start);
    });

    const source = done.ok ? done.value?.source : undefined;
    return source && this.#attemptIn(source) && source;
  }

  async #deploy(source: Source, log: DeploymentLog): Promise<Result<unknown, string>> {
    const { apps, stopping } = this.#parts;
    const { app, branch, head } = this.#target;
    const left = AbortSignal.any([stopping, this.#timeout, this.#turn.signal]);

    log.addLine(`fetching ${shortHashOf(head!)} of ${branch}`);
    const planned = await this.#plan(source, left);
    const { commit, tree } = planned;
    if (commit?.hash === head) await this.#note({ commit: commit!, tree, problem: undefined });

    if (planned.kind === 'unchanged') {
      log.addLine(`Nothing has changed in ${source.folder}.`);
      return success(await this.#note({ state: 'unchanged' }));
    }
    if (planned.kind !== 'plan') return this.#fail(planned.text, planned.kind === 'unreachable', log);

    for (const line of planned.notes) log.addLine(line);

    const preview = { lifeMs: isPull(this.#target) ? previewLifeMs : undefined };
    const { consent } = this.#attemptIn(source)!;
    const losses = {
      mayLeaveData: isPull(this.#target) || consent?.mayLeaveData === true,
      mayLackPoint: consent?.mayLackPoint,
    };
    const secrets = await this.#secretsOf(source, planned.deployment.secrets);
    const request = { ...planned.deployment, secrets, preview, ...losses, by: requesterOf(this.#target) };
    const done = await apps.deployInTurn(app, request, { print: async (piece) => log.print(piece), left }, this.#turn);
    if (done.ok) {
      await this.#noteValues(Object.keys(planned.deployment.secrets?.values ?? {}).slice(-valueNamesMax));
      log.addLine(`v${done.value} is stored, and its rollout begins.`);
      return done;
    }

    const isTransient =
      done.error === unreachable || done.error.startsWith(outcomeIsOpen) || transientProblem.test(done.error);
    return this.#fail(`Nothing was deployed: ${done.error}.`, isTransient, log, done.error);
  }

  async #plan(source: Source, left: AbortSignal): Promise<Planned> {
    const { planner, seal } = this.#parts;
    const target = this.#target;
    const remote = planner.remoteOf(source);
    if (!remote.ok) return { kind: 'invalid', text: remote.error };

    const { folder, options, previewValues } = source;
    const values = isPull(target) && previewValues !== undefined ? seal.open(previewValues) : undefined;
    const { unchangedTree, consent } = this.#attemptIn(source)!;
    const project = {
      kind: 'commit',
      remote: remote.value,
      hash: target.head!,
      folder,
      unchangedTree,
      values,
    } as const;
    const dropsVariables = options.dropsVariables || consent?.dropsVariables;
    const own = isPull(target) ? previewOptionsOf(options, target.number) : { ...options, dropsVariables };

    return planner.plan({ app: target.app, project, options: own, rights: branchRights }, left);
  }

  /** A preview loses the values that an earlier deployment has set, and that its files no longer have. */
  async #secretsOf(source: Source, given: DeployOptions['secrets']): Promise<DeployOptions['secrets']> {
    const { app } = this.#target;
    const known = source.pulls.find((pull) => pull.app === app);
    const valueNames = [...new Set([...(known?.valueNames ?? []), ...Object.keys(given?.values ?? {})])].slice(
      -valueNamesMax,
    );
    if (known === undefined || valueNames.length === 0) return given;

    const noted = await this.#noteValues(valueNames);

    // A secret that a release needs cannot be removed.
    const releases = noted?.states.get(app)?.app?.releases ?? [];
    const withdrawn = valueNames.map((name) => [name, releases.some((one) => needsSecret(one, name)) ? '' : undefined]);

    return { values: { ...Object.fromEntries(withdrawn), ...given?.values }, isAdmin: false };
  }

  /** Stores the names of the secrets that the next deployment of a preview may withdraw. An operator may set others. */
  async #noteValues(valueNames: readonly string[]): Promise<SourceState | undefined> {
    const { app } = this.#target;
    if (!isPull(this.#target)) return undefined;

    const noted = await changeSource(this.#parts.root.records, this.#name, ({ source: present }) => ({
      ...present,
      pulls: present.pulls.map((pull) => (pull.app === app ? { ...pull, valueNames } : pull)),
    }));

    return noted.ok ? noted.value : undefined;
  }

  /** After a transient problem the attempt stays `building`, so that the manager repeats it. */
  async #fail(text: string, isTransient: boolean, log: DeploymentLog, gist = text): Promise<Result<never, string>> {
    const { signal } = this.#turn;
    if (signal.aborted || this.#parts.stopping.aborted) {
      const reason: string = signal.aborted ? signal.reason : 'its peer has stopped';
      log.addLine(`It ended, because ${reason}.`);
      return failure(reason);
    }

    const isLate = this.#timeout.aborted;
    const problem = isLate ? `it had no release after ${buildMsMax / 60_000} minutes` : problemLineOf(gist);
    log.addLine(isLate ? `Nothing was deployed: ${problem}.` : text);

    // The state tells readers that the log is complete.
    await log.close();
    await this.#note(isTransient && !isLate ? { problem } : { problem, state: 'failed' });
    return failure(problem);
  }

  #note(change: Partial<Attempt>): Promise<unknown> {
    return changeSource(this.#parts.root.records, this.#name, ({ source }) => {
      const own = this.#attemptIn(source);

      return own?.state === 'building' ? withAttempt(source, own.number, () => ({ ...own, ...change })) : source;
    });
  }

  #attemptIn(source: Source): Attempt | undefined {
    return targetsOf(source)
      .flatMap(({ attempts }) => attempts)
      .find(({ turn }) => turn === this.#turn.id);
  }
}

function requesterOf(target: Target): string {
  return isPull(target) ? `pull request ${target.number}` : `branch ${target.branch}`;
}

/** ENV-1: a preview gets no domain of its application. */
function previewOptionsOf(options: PlanOptions, number: number): PlanOptions {
  return { ...options, domains: undefined, dropsVariables: true, environment: environmentOfPull(number) };
}
