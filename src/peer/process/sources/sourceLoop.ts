import { setTimeout as pause } from 'node:timers/promises';
import { dueTargetsOf, isPull, type Source, type Target, targetsOf, withCheck } from '../../../apps/hosting/index.ts';
import { AssertionError, levelFor } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { isDeploying } from '../../../management/httpApi/index.ts';
import { type RecordMirror, systemRecords } from '../../../store/records/index.ts';
import { type RecordStore, readMirror } from '../core/recordStore.ts';
import type { HostedApps } from '../hosting/index.ts';
import type { MaintenanceTerm } from '../records/index.ts';
import { CheckSchedule } from './checkSchedule.ts';
import { CommitDeployment, type DeploymentParts } from './commitDeployment.ts';
import { hasReportsDue, sendReports } from './forgeReports.ts';
import type { Forges } from './forges.ts';
import { buildsMax, checksMax, idleTickMs, previewBuildsMax, sourceTickMs } from './limits.ts';
import { checkSource } from './sourceCheck.ts';
import { cleanUp, hasCleanupDue } from './sourceCleanup.ts';
import { changeSource, type SourceState } from './sourceRecords.ts';

export interface SourceLoopInit extends DeploymentParts {
  readonly apps: Pick<HostedApps, 'deployInTurn' | 'removePreview'>;
  readonly manager: Pick<MaintenanceTerm, 'acquire'>;
  readonly forges: Forges;
  readonly log: Log;
  urlOf(app: string): Promise<string | undefined>;
}

const { sourceProblems, sources, sourceWakes } = systemRecords;

/** On the manager: compares each followed branch and its pull requests with what was deployed. */
export class SourceLoop {
  readonly #init: SourceLoopInit;
  readonly #sources: RecordMirror<Source>;
  readonly #wakes: RecordMirror<number>;
  readonly #schedules = new Map<string, CheckSchedule>();
  /** The sources with a pass in progress, and those with a report in progress. */
  readonly #passing = new Set<string>();
  readonly #reporting = new Set<string>();
  /** The targets that this peer builds, by their applications. */
  readonly #building = new Map<string, Target>();
  #checks = 0;
  /** A build has ended since the last tick, so a pull request that has waited for that may begin. */
  #hasNewRoom = false;

  constructor(init: SourceLoopInit) {
    this.#init = init;
    this.#sources = init.root.records.mirror(sources);
    this.#wakes = init.root.records.mirror(sourceWakes);
  }

  /** Resolves when the peer stops. */
  async run(): Promise<void> {
    for (;;) {
      await pause(this.#schedules.size > 0 ? sourceTickMs : idleTickMs, undefined, { ref: false });
      if (this.#init.stopping.aborted) return;

      await this.#logged(this.#tick());
    }
  }

  async #tick(): Promise<void> {
    const { root, manager } = this.#init;
    const records = (await root.state()).versions.level < levelFor.sources ? undefined : await manager.acquire();
    if (records === undefined) return this.#schedules.clear();

    const all = await readMirror(this.#sources);
    const wakes = all?.size ? await readMirror(this.#wakes) : new Map<string, number>();
    if (all === undefined || wakes === undefined) return;

    for (const name of this.#schedules.keys()) if (!all.has(name)) this.#schedules.delete(name);

    const hasNewRoom = this.#hasNewRoom;
    this.#hasNewRoom = false;

    for (const [name, source] of [...all].filter(([, one]) => !one.isPaused)) {
      const schedule = this.#schedules.get(name) ?? new CheckSchedule();
      this.#schedules.set(name, schedule);
      schedule.onRecords(source.revision, wakes.get(name));

      const mayBegin = hasNewRoom && source.pulls.length > 0;
      if (mayBegin || isUnfinished(source) || schedule.isDue(performance.now()))
        this.#once(this.#passing, name, () => this.#pass(records, name, schedule));
    }
  }

  /** SOURCE-1: a deployment begins only right after a check, so it never takes a head that is known to be old. */
  async #pass(records: RecordStore, name: string, schedule: CheckSchedule): Promise<void> {
    const settled = await changeSource(records, name);
    if (!settled.ok || settled.value === undefined || settled.value.source.isPaused) return;

    const { source } = settled.value;
    const [next] = this.#startable(settled.value);
    const mustCheck = !source.isEnding && schedule.isDue(performance.now(), next && triesOf(next));
    const checked = mustCheck && this.#checks < checksMax ? await this.#check(records, source, schedule) : undefined;

    for (const target of checked === undefined ? [] : this.#startable(checked))
      this.#build(records, checked!.source, target);

    const state = checked ?? settled.value;
    // A report that finds nothing to send clears the problem of an earlier one, such as of a closed pull request.
    const mustReport = hasReportsDue(state.source) || schedule.reportProblem !== undefined;
    if (mustReport && schedule.mayReport(performance.now()))
      this.#once(this.#reporting, name, () => this.#report(records, name, schedule));

    const isReporting = state.source.api !== undefined && schedule.reportProblem === undefined;
    if (hasCleanupDue(state)) await cleanUp(records, this.#init.apps, state, isReporting);
  }

  /** Returns undefined if it has failed, or the settings have changed meanwhile. */
  async #check(records: RecordStore, source: Source, schedule: CheckSchedule): Promise<SourceState | undefined> {
    const name = source.main.app;

    schedule.onCheckBegun();
    this.#checks++;
    const found = await checkSource(source, this.#init).finally(() => this.#checks--);
    if (this.#init.stopping.aborted) return undefined;

    schedule.onCheckEnded(found.ok ? found.value.problem : found.error, performance.now());
    await this.#storeProblem(records, name, schedule);
    if (!found.ok) return undefined;

    const stored = await changeSource(records, name, ({ source: present }) =>
      present.revision === source.revision ? withCheck(present, found.value) : present,
    );
    if (!stored.ok) schedule.onLostCheck();

    return stored.ok && stored.value?.source.revision === source.revision ? stored.value : undefined;
  }

  /** Returns the due targets for which this peer has room. */
  #startable({ source, states }: SourceState): readonly Target[] {
    const all = [...this.#building.values()];
    const chosen: Target[] = [];

    for (const target of dueTargetsOf(source, states).filter(({ app }) => !this.#building.has(app))) {
      const busy = [...all, ...chosen];
      const hasRoom = busy.length < buildsMax && (!isPull(target) || busy.filter(isPull).length < previewBuildsMax);
      if (hasRoom) chosen.push(target);
    }

    return chosen;
  }

  #build(records: RecordStore, source: Source, target: Target): void {
    this.#building.set(target.app, target);

    const deployment = new CommitDeployment(this.#init, source, target);
    void this.#logged(deployment.run(records)).finally(() => {
      this.#building.delete(target.app);
      this.#hasNewRoom = true;
    });
  }

  /** It reads the source itself, because an earlier report may have ended since the pass read it. */
  async #report(records: RecordStore, name: string, schedule: CheckSchedule): Promise<void> {
    const found = await records.get(sources.at(name));
    const source = found.ok ? found.value : undefined;
    if (source === undefined) return;

    const problem = await this.#send(records, source);

    schedule.onReport(problem, performance.now());
    await this.#storeProblem(records, name, schedule);
  }

  /** Returns the problem. The token may have been removed since an earlier report failed. */
  async #send(records: RecordStore, source: Source): Promise<string | undefined> {
    const { forges, urlOf } = this.#init;
    if (source.api === undefined) return undefined;

    const forge = forges.of(source);
    return forge ? sendReports(source, { records, forge, urlOf }) : 'its token cannot be opened';
  }

  async #storeProblem(records: RecordStore, name: string, { problem }: CheckSchedule): Promise<void> {
    await records.transact(async (tx) => {
      if ((await tx.get(sourceProblems.at(name))) === problem) return;

      if (problem === undefined) tx.delete(sourceProblems.at(name));
      else if ((await tx.get(sources.at(name))) !== undefined) tx.put(sourceProblems.at(name), problem);
    });
  }

  #once(running: Set<string>, name: string, work: () => Promise<void>): void {
    if (running.has(name)) return;

    running.add(name);
    void this.#logged(work()).finally(() => running.delete(name));
  }

  #logged(work: Promise<void>): Promise<void> {
    return work.catch((error: Error) => {
      if (error instanceof AssertionError) throw error;
      if (!this.#init.stopping.aborted) this.#init.log.note('warn', 'git', () => error.message);
    });
  }
}

/** Whether a source needs passes between its checks. A pull request without a place waits for a check. */
function isUnfinished(source: Source): boolean {
  const isOpen = (target: Target): boolean => {
    const last = target.attempts.at(-1);
    if (isPull(target) && target.isClosed) return true;
    if (last === undefined) return !isPull(target);

    if (target.isRequested || last.isPostponed) return true;

    return isDeploying(last) || (target.head ?? last.commit.hash) !== last.commit.hash;
  };

  return source.isEnding === true || hasReportsDue(source) || targetsOf(source).some(isOpen);
}

/** Returns how often the deployment of a due target was interrupted. */
function triesOf({ attempts, head }: Target): number {
  const last = attempts.at(-1);

  return last?.state === 'building' && last.commit.hash === head ? last.tries : 0;
}
