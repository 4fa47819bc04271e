import {
  type App,
  type AppPlacements,
  afterSweep,
  broughtBack,
  dataNameOf,
  dataSpecsOf,
  generatedSecretsOf,
  isRollingOut,
  keptReleasesOf,
  newApp,
  operatorStop,
  releaseOf,
  releasesWithData,
  removalOf,
  removalSweeps,
  removed,
  restOf,
  withRestoredClaims,
  withStop,
} from '../../../apps/hosting/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { type Changed, mustWaitFor, type RemovedAppReport } from '../../../management/httpApi/index.ts';
import { unreachable } from '../core/recordStore.ts';
import type { HostedData } from '../data/index.ts';
import type { AppStore, Update } from '../runtime/index.ts';
import { type AppState, claimAgainst, pastReturnText, withPostponedDeployments } from '../workflows/index.ts';
import { refuseOpen } from './appAdmin.ts';
import { unknownApp } from './appLifecycle.ts';
import { takenPortProblem } from './publicPortCheck.ts';

type Outcome = Promise<Result<Changed, string>>;

interface RemovalParts {
  readonly store: AppStore;
  readonly data: {
    readonly admin: Pick<HostedData['admin'], 'list'>;
    readonly stores: Pick<HostedData['stores'], 'list'>;
  };
  newerSecretsOf(app: App, release: number): readonly string[];
  /** Makes the peer reconcile the applications at once. */
  changed(): void;
}

/** Removes applications, brings them back, and forgets them. Their data always stays. */
export class AppRemoval {
  readonly #parts: RemovalParts;

  constructor(parts: RemovalParts) {
    this.#parts = parts;
  }

  async list(): Promise<Result<readonly RemovedAppReport[], string>> {
    const apps = await this.#parts.store.apps();
    if (apps === undefined) return failure(unreachable);

    return success(
      apps.flatMap((app) => {
        const removal = removalOf(app);
        if (removal === undefined) return [];

        const { by, atMs, former, idleSweeps } = removal;
        return { name: app.name, by, atMs, release: former.live, hoursLeft: removalSweeps - idleSweeps };
      }),
    );
  }

  /** A repetition changes nothing. `by`: the requester. */
  async remove(name: string, by: string): Outcome {
    const done = await this.#end(name, (app) => (removalOf(app) ? app : removed(app, by, Date.now())));
    if (!done.ok) return done;

    const hasKeptSecrets = Object.keys(generatedSecretsOf(done.value!)).length > 0;
    return success({ isRestorable: true, ...(hasKeptSecrets && { hasKeptSecrets }) });
  }

  /** Deletes the releases and the secrets of an application, whether it is removed or not. */
  async forget(name: string): Outcome {
    const data = await this.#dataOf(name);
    if (!data.ok) return data;

    let files: readonly string[] = [];
    const done = await this.#end(name, (app) => {
      if (data.value.length > 0 && Object.keys(generatedSecretsOf(app)).length > 0)
        throw new Error(
          `its data needs its generated values. Remove ${name} without --forget, and delete ${data.value.join(', ')} with selfman apps delete-data first`,
        );

      files = filesOf(app);
      return data.value.length > 0 ? restOf(app) : undefined;
    });
    if (!done.ok) return done;

    void this.#parts.store.removeFiles(files);
    return success({});
  }

  async #end(name: string, next: (app: App) => App | undefined): Promise<Result<App | undefined, string>> {
    const done = await this.#parts.store.changeInState(name, (state): Update => {
      if (state.app === undefined) throw new Error(unknownApp(name));
      refuseDuringData(state);

      const pending = withPostponedDeployments(state.pending ?? [], `${name} was removed`);
      return { app: next(state.app), placed: withoutWork(state.placed), pending };
    });

    this.#parts.changed();
    return done;
  }

  /** Undoes a removal. The application stays stopped if a database or a folder of it no longer exists. */
  async restore(name: string, by: string, isAdmin: boolean): Outcome {
    const { store, data } = this.#parts;
    const [before, sets, hosts] = await Promise.all([store.stateOf(name), data.admin.list(), store.hosts()]);
    if (!before.ok) return before;
    if (!sets.ok) return sets;
    if (hosts === undefined) return failure(unreachable);

    const former = before.value.app && removalOf(before.value.app)?.former;
    if (former !== undefined && hosts.some(({ instances }) => instances.some(({ app }) => app === name)))
      return failure(`${mustWaitFor}the former instances of ${name} to stop`);

    // A peer of an earlier version deletes them.
    const live = former && releaseOf(former, former.live);
    if (live !== undefined && (await store.readFiles(live.files)) === undefined)
      return failure(`the files of ${name} cannot be read. Try again, or deploy it: it keeps its secrets and domains`);

    const exists = (kind: string, set: string): boolean =>
      sets.value.some((one) => one.kind === kind && dataNameOf(one.app, one.service) === set);

    const onChange = (state: AppState, all: readonly App[]): Update => {
      const app = restored(name, state, all);
      if (!isAdmin) for (const release of releasesWithData(app)) refuseOpen(release);

      // The data of an unfinished release need not exist yet.
      const lost = dataSpecsOf({ ...app, rollout: null }).filter((spec) => !exists(spec.kind, spec.name));
      const reason = `it came back without the data of ${lost.map((spec) => spec.name).join(', ')}`;

      return { app: lost.length === 0 ? app : withStop(app, { owner: operatorStop, by, atMs: Date.now(), reason }) };
    };

    const done = await store.changeInState(name, onChange, true);
    this.#parts.changed();
    if (!done.ok) return done;

    const app = done.value!;
    const newerSecrets = this.#parts.newerSecretsOf(app, isRollingOut(app) ? app.rollout!.to : app.live);
    return success(newerSecrets.length > 0 ? { newerSecrets } : {});
  }

  /** The manager calls this each hour. */
  async sweep(): Promise<void> {
    const { store } = this.#parts;

    for (const app of ((await store.apps()) ?? []).filter(removalOf)) {
      const data = await this.#dataOf(app.name);
      if (!data.ok || afterSweep(app, data.value.length > 0) === app) continue;

      const isSame = (now: App | undefined): now is App =>
        now !== undefined && removalOf(now)?.atMs === app.removal!.atMs;
      const done = await store.change(app.name, (now) => (isSame(now) ? afterSweep(now, data.value.length > 0) : now));
      if (done.ok && filesOf(done.value ?? newApp(app.name)).length === 0) await store.removeFiles(filesOf(app));
    }
  }

  /** Returns the names of the databases, folders and stores of an application. */
  async #dataOf(name: string): Promise<Result<readonly string[], string>> {
    const { admin, stores } = this.#parts.data;
    const [sets, filled] = await Promise.all([admin.list(), stores.list(name)]);
    if (!sets.ok) return sets;
    if (!filled.ok) return filled;

    const own = [...sets.value, ...filled.value].filter(({ app }) => app === name);
    return success(own.map(({ service }) => dataNameOf(name, service)));
  }
}

/** Returns a note on what a release takes over from a removed application; nothing for another. */
export function removalNotesOf(app: App | undefined): readonly string[] {
  if (app === undefined || removalOf(app) === undefined) return [];

  return [`${app.name} was removed. This release gets its data, secrets and domains.`];
}

/** Throws a sentence if it cannot come back. DOMAIN-3: it takes no address from another application. */
function restored(name: string, state: AppState, all: readonly App[]): App {
  if (state.app === undefined)
    throw new Error(`there is no removed application ${name}. selfman apps --removed lists them`);
  if (removalOf(state.app) === undefined) throw new Error(`${name} is not removed`);
  refuseDuringData(state);

  const app = broughtBack(state.app, Date.now());
  const problem = takenPortProblem(app, all);
  if (problem !== undefined) throw new Error(`${problem}. Free it, or deploy ${name} with another one`);

  return withRestoredClaims(
    app,
    all.map((one) => ({ ...one, isStopped: false })),
  );
}

/** A later release may have the number 1 again, and must not take over the instances or the release command of this one. */
function withoutWork(placed: AppPlacements): AppPlacements {
  return { ...placed, instances: [], runs: [] };
}

function filesOf(app: App): readonly string[] {
  return keptReleasesOf(app).map(({ files }) => files);
}

function refuseDuringData(state: AppState): void {
  const claim = claimAgainst(state, 'start');
  if (claim?.isPastReturn) throw new Error(pastReturnText(claim));
  if (claim !== undefined)
    throw new Error(`${claim.title} is in progress. To end that: selfman operations cancel ${claim.id}`);
}
