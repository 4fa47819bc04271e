import { setTimeout as pause } from 'node:timers/promises';
import {
  type App,
  cronObstacle,
  dataNameOf,
  dataOf,
  hasSameImage,
  idOfSet,
  isCircumstance,
  isFailure,
  noUpdates,
  obstacleOfApp,
  preparationOf,
  type ReadPage,
  type Release,
  type ReleaseContent,
  releaseOf,
  textOfComparison,
  textOfReply,
  withoutStops,
} from '../../../apps/hosting/index.ts';
import { runsCode } from '../../../apps/hosting/service/index.ts';
import {
  type AppReport,
  type ImageChange,
  type RehearsalReport,
  sameImageText,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { whenAnswered } from '../data/index.ts';
import { existing } from '../hosting/index.ts';
import { copyPlan, type RestorePlan, StagedPart, whenAtRest } from '../points/index.ts';
import { type RunContext, rehearsalNameOf, waitPollMs, whenFree } from '../workflows/index.ts';
import { liveStartMsMax, newStartMsMax, rehearsalSettleMs, stopMsMax } from './limits.ts';
import { majorChangesOf } from './majorChanges.ts';
import { hasSameImages, ReleaseFault, readApp, releaseWith } from './newImages.ts';
import { damageOf, openPages, pagesInUse, readPages, sealPages } from './pageReader.ts';
import { withStartOf } from './rehearsalCopy.ts';
import { shortageFor } from './rehearsalRoom.ts';
import { outputOf } from './startOutput.ts';
import type { UpdateParts } from './updateParts.ts';

/** It has the new images of an update, or the release of a deployment. */
export type RehearsalInput = { readonly app: string } & (
  | { readonly changes: readonly ImageChange[]; readonly content?: undefined }
  | { readonly content: ReleaseContent; readonly changes?: undefined }
);

export interface RehearsalState extends Pick<RehearsalReport, 'release' | 'startMs' | 'output'> {
  /** The new release of an update. */
  readonly content: ReleaseContent;
  /** Missing for an application without data. */
  readonly plan: RestorePlan | undefined;
  /** Sealed: the replies of the live release. */
  readonly before: string;
  readonly verdict: Pick<RehearsalReport, 'outcome' | 'reason'>;
}

export type RehearsalRun = RunContext<RehearsalInput, RehearsalState>;
type Progress = Promise<Partial<RehearsalState>>;

const { apps, data, updates } = systemRecords;

/** The work of the steps of a rehearsal. Each method can be repeated, and throws a clause. */
export class RehearsalWork {
  readonly #parts: UpdateParts;

  constructor(parts: UpdateParts) {
    this.#parts = parts;
  }

  async prepare(context: RehearsalRun): Progress {
    const { changes } = context.input;
    const app = await readApp(context.input.app, context);
    const obstacle = obstacleOfApp(app);
    if (obstacle !== undefined) throw new Error(obstacle);

    const live = releaseOf(app, app.live)!;
    const open = [live, context.input.content].flatMap((one) => one?.services ?? []).find(isUnconfined);
    if (open !== undefined) throw new Error(`${open.name} has isolation: none, so no peer can keep it offline`);
    if (changes === undefined) return { release: app.live };

    const content = await releaseWith(this.#parts, app, changes, context);
    if (!hasSameImages(live, content)) return { release: app.live, content };

    await this.#renameImages(app.live, content, context);
    throw new Error(sameImageText);
  }

  async #renameImages(number: number, { services }: ReleaseContent, context: RehearsalRun): Promise<void> {
    const record = apps.at(context.input.app);
    const rename = () =>
      context.records.transact(async (tx) => {
        const app = existing(context.input.app, await tx.get(record));
        tx.put(record, {
          ...app,
          releases: app.releases.map((one) => (one.number === number ? { ...one, services } : one)),
        });
      });

    await whenAnswered(rename, context);
  }

  async takePoint(context: RehearsalRun): Progress {
    const { id, by, input, state, signal, say } = context;
    if (dataOf(await readApp(input.app, context), state.release!).length === 0) return {};

    const all = await whenAnswered(() => this.#parts.data.list(), context);
    const used = all.filter((one) => one.app === input.app && one.state !== 'unused');
    const shortage = await shortageFor(used, context.records);
    if (shortage !== undefined) throw new Error(shortage);

    const take = () => this.#parts.points().planOfNow(input.app, rehearsalNameOf(id), by);
    const planned = await whenFree(take, { left: signal, say, mayWait: (waitedMs) => waitedMs < stopMsMax });
    if (!planned.ok) throw new Error(planned.error);

    const plan = planned.value;
    const [lacking] = plan?.uncovered ?? [];
    if (lacking !== undefined) throw new Error(`${lacking.name} is in no restore point, because ${lacking.reason}`);
    if (plan === undefined)
      throw new Error(`no restore point could be taken. selfman points create ${input.app} shows why`);

    return { plan };
  }

  async copyData(context: RehearsalRun): Promise<void> {
    const { id, input, state, say } = context;
    const copy = rehearsalNameOf(id);
    await say(`Copying ${input.app} to ${copy}, which has no way out, no address and no jobs.`);

    if (state.plan !== undefined)
      await copyPlan(this.#parts, state.plan, copy, { ...context, say: async () => undefined });
  }

  async tryLiveRelease(context: RehearsalRun): Progress {
    const { id, input, state, signal, say } = context;
    const copy = rehearsalNameOf(id);
    const subject = `the live v${state.release} fails on the copy too`;

    const { app, fault } = await this.#whenStarted(context, liveStartMsMax);
    if (fault !== undefined) throw new Error(isCircumstance(fault) ? fault : `${subject}: ${fault}`);

    const release = releaseOf(app, state.release!)!;
    const stored = await whenAnswered(() => context.records.get(updates.at(input.app)), context);
    const pages = await pagesInUse(this.#parts, input.app, release, (stored ?? noUpdates).pages);
    const request = { app: copy, release, pages, signal, isSettled: (reply: ReadPage['reply']) => !isFailure(reply) };
    const before = await readPages(this.#parts, request, true);

    const failed = before.find(({ reply }) => isFailure(reply));
    if (failed !== undefined) throw new Error(`${subject}: ${textOfReply(failed)}`);

    await say(`v${state.release} works on the copy.`);
    return { before: sealPages(this.#parts.seal, before) };
  }

  /** The copy is stopped when this step begins. */
  async tryNewRelease(context: RehearsalRun): Progress {
    const { id, state, say } = context;
    if (!this.#parts.seal.canOpen(state.before!)) throw new Error('the key of the system has changed meanwhile');

    await this.#beginNewRelease(context);
    await say('Starting the new release.');

    const { app, fault, wasDisturbed } = await this.#whenStarted(context, newStartMsMax);
    const { to, beganMs, sinceMs } = app.rollout!;
    const startMs = fault === undefined ? sinceMs - beganMs : undefined;
    const before = openPages<ReadPage>(this.#parts.seal, state.before);
    const crash = fault === undefined ? await this.#crashAtStart(app, context) : undefined;
    const problem = fault ?? crash ?? (await this.#faultAfterStart(releaseOf(app, to)!, before, context));

    const output = await outputOf(this.#parts, rehearsalNameOf(id), await this.#changedIdsOf(app, context));
    await context.save({ startMs, output });
    for (const line of output) await say(line);
    if (startMs !== undefined) await say(`The new release was ready after ${Math.round(startMs / 1_000)} s.`);

    if (problem === undefined) return { verdict: { outcome: 'passed', reason: textOfComparison(before) } };
    if (wasDisturbed || (await this.#parts.lacksPeer())) throw new Error(`a peer was absent, and ${problem}`);
    if (crash !== undefined && releaseOf(app, to)!.services.filter(runsCode).length > 1)
      throw new Error(`${crash}. If it has only missed another service, name that in depends_on`);
    throw isCircumstance(problem) ? new Error(problem) : new ReleaseFault(problem);
  }

  async #beginNewRelease(context: RehearsalRun): Promise<void> {
    const name = rehearsalNameOf(context.id);
    if (!(await readApp(name, context)).isStopped) return;

    await whenAtRest(this.#parts.apps, { ...context, input: { app: name } });
    await this.#upgradeDatabases(context);

    const start = () =>
      context.records.transact(async (tx) => {
        const copy = existing(name, await tx.get(apps.at(name)));
        if (copy.isStopped) tx.put(apps.at(name), withoutStops(withStartOf(copy, copy.releases.at(-1)!.number)));
      });
    await whenAnswered(start, context);
    this.#parts.changed();
  }

  async #upgradeDatabases(context: RehearsalRun): Promise<void> {
    const { id, input, say } = context;
    const copy = rehearsalNameOf(id);
    const changes = input.content === undefined ? [] : await majorChangesOf(this.#parts, copy, input.content, context);

    for (const { service, from, to } of changes) {
      const beganMs = performance.now();
      const part = { kind: 'database', name: dataNameOf(copy, service), upgradesTo: to } as const;
      const copied = await whenAnswered(() => context.records.get(data.at(idOfSet('database', part.name))), context);
      if (copied?.kind === 'database' && copied.restore?.outcome?.disabled?.cronJobs)
        throw new ReleaseFault(`${service} cannot be upgraded: ${cronObstacle}`);

      await say(`Upgrading the copy of ${service} from PostgreSQL ${from} to ${to}.`);

      await new StagedPart(this.#parts, part, { ...context, say: async () => undefined })
        .replace()
        .catch(({ message }: Error) => {
          const problem = message.replace(`${copy}.`, '');
          throw /\b(room|disk|peer)\b/.test(problem) ? new Error(problem) : new ReleaseFault(problem);
        });
      await say(`That took ${Math.round((performance.now() - beganMs) / 1_000)} s.`);
    }
  }

  /** `wasDisturbed`: a peer was absent meanwhile. */
  async #whenStarted(context: RehearsalRun, msMax: number) {
    const endMs = performance.now() + msMax;

    for (let wasDisturbed = false; ; await pause(waitPollMs, undefined, { signal: context.signal })) {
      const app = await readApp(rehearsalNameOf(context.id), context);
      const { phase, reason } = app.rollout!;
      wasDisturbed ||= await this.#parts.lacksPeer();

      if (app.isStopped) throw new Error('somebody has stopped the copy');
      if (performance.now() > endMs) throw new Error(`a release was not ready after ${msMax / 60_000} minutes`);
      if (phase === 'live') return { app, fault: undefined, wasDisturbed };
      if (phase === 'failing') return { app, fault: reason.replace(/\.$/, ''), wasDisturbed };
    }
  }

  /** A second attempt may have started on what a failed migration has left. */
  async #crashAtStart(copy: App, context: RehearsalRun): Promise<string | undefined> {
    const [live, next] = copy.releases.slice(-2) as [Release, Release];
    const { instances } = await this.#reportOf(context);
    const crashed = instances.find(({ service, restarts }) => restarts > 0 && !hasSameImage(service, live, next));

    return crashed && `${crashed.id} has crashed at its first start`;
  }

  /** A program may crash only after its start, or at a page. */
  async #faultAfterStart(
    release: Release,
    before: readonly ReadPage[],
    context: RehearsalRun,
  ): Promise<string | undefined> {
    const { id, signal } = context;
    const started = (await this.#reportOf(context)).instances;
    const settled = pause(rehearsalSettleMs, undefined, { signal }).catch(() => undefined);

    const damage = await damageOf(this.#parts, before, { app: rehearsalNameOf(id), release, signal });
    if (damage !== undefined) return damage;
    await settled;

    const { instances, services } = await this.#reportOf(context);
    if (services.some(({ lackingBytes }) => lackingBytes !== undefined)) throw new Error('production needs its memory');

    const crashed = instances.find(
      (one) => one.state === 'failing' || one.restarts > (started.find((other) => other.id === one.id)?.restarts ?? 0),
    );
    return crashed && `${crashed.id} has failed after its start${crashed.problem && `: ${crashed.problem}`}`;
  }

  /** Returns the release command, and the instances of the new release. Of those with an unchanged image there is no news. */
  async #changedIdsOf(copy: App, context: RehearsalRun): Promise<readonly string[]> {
    const [live, next] = copy.releases.slice(-2) as [Release, Release];
    const placed = await whenAnswered(() => context.records.get(systemRecords.placements.at(copy.name)), context);
    const instances = (placed?.instances ?? []).filter(({ release }) => release === next.number);
    const changed = instances.filter(({ service }) => !hasSameImage(service, live, next));

    return [preparationOf(next.number), ...(changed.length > 0 ? changed : instances).map(({ id }) => id)];
  }

  async #reportOf(context: RehearsalRun): Promise<AppReport> {
    const all = await whenAnswered(() => this.#parts.apps.list(), context);
    const report = all.find(({ name }) => name === rehearsalNameOf(context.id));
    if (report === undefined) throw new Error('the copy was removed meanwhile');

    return report;
  }
}

function isUnconfined(service: Release['services'][number]): boolean {
  return runsCode(service) && service.container === undefined && service.isolation === 'none';
}
