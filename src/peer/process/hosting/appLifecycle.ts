import {
  type App,
  manualRunOf,
  operatorStop,
  removalOf,
  stoppingStoresOf,
  withCancelledRuns,
  withObstacle,
  withoutStops,
  withPause,
  withRestartOf,
  withStop,
} from '../../../apps/hosting/index.ts';
import { type Result, success } from '../../../foundation/base/index.ts';
import type { Changed } from '../../../management/httpApi/index.ts';
import type { AppStore, Update } from '../runtime/index.ts';
import { type AppState, idOfRun, waitProblemOf, withPostponedDeployments } from '../workflows/index.ts';

type Outcome = Promise<Result<Changed, string>>;
type RemoveFences = (stores: readonly string[]) => Promise<Result<undefined, string>>;

export function unknownApp(name: string): string {
  return name.includes('.')
    ? `${name} names a service, but this command acts on a whole application. Use ${name.split('.')[0]}`
    : `there is no application ${name}. selfman apps lists them`;
}

/** Throws a sentence if there is no such application, or if it is removed. */
export function existing(name: string, app: App | undefined): App {
  if (app === undefined) throw new Error(unknownApp(name));
  if (removalOf(app) !== undefined)
    throw new Error(`${name} is removed. To bring it back: selfman apps restore ${name}`);

  return app;
}

/** Starts and stops applications, and their services and jobs. `by` is always the requester. */
export class AppLifecycle {
  readonly #store: AppStore;
  readonly #changed: () => void;
  readonly #removeFences: RemoveFences;

  /** `changed` makes the peer reconcile the applications at once. */
  constructor(store: AppStore, changed: () => void, removeFences: RemoveFences) {
    this.#store = store;
    this.#changed = changed;
    this.#removeFences = removeFences;
  }

  /** Ends all stops, also one that an abandoned workflow has left. It waits for operations on data (OPS-10). */
  start(name: string): Outcome {
    return this.#start(name, []);
  }

  /** `fenced`: the stores to which no abandoned restore can write any more. */
  async #start(name: string, fenced: readonly string[]): Outcome {
    let open: readonly string[] = [];

    const done = await this.#change(name, (app, state) => {
      const problem = app.isStopped ? waitProblemOf(state, 'start') : undefined;
      if (problem !== undefined) throw new Error(problem);

      open = stoppingStoresOf(app).filter((store) => !fenced.includes(store));
      if (open.length > 0) return { app };

      const sleep = app.sleep && ({ phase: 'waking', sinceMs: Date.now() } as const);
      return { app: { ...withoutStops(app), sleep } };
    });
    if (!done.ok || open.length === 0) return done;

    const removed = await this.#removeFences(open);
    return removed.ok ? this.#start(name, [...fenced, ...open]) : removed;
  }

  /** It never waits, and ends all runs and pending deployments. The stop outlasts an operation in progress. */
  stop(name: string, by: string): Outcome {
    return this.#change(name, (app, { placed, pending = [] }) => ({
      pending: withPostponedDeployments(pending, `${by} stopped ${name}`),
      app: withStop(app, { owner: operatorStop, by, atMs: Date.now() }),
      placed: withCancelledRuns(placed, `${by} stopped its application`, () => true),
    }));
  }

  /** Restarts one service, or without a name all. */
  restart(name: string, service?: string): Outcome {
    return this.#change(name, (app) => ({
      app: service === undefined ? { ...app, restarts: app.restarts + 1 } : withRestartOf(app, service),
    }));
  }

  setPaused(name: string, service: string, isPaused: boolean): Outcome {
    return this.#change(name, (app) => ({ app: withPause(app, service, isPaused) }));
  }

  /** Runs a job outside its schedule, also one that is held. */
  async runJob(name: string, job: string, by: string): Outcome {
    let operation = '';
    const done = await this.#change(name, (app, { placed }) => {
      const run = manualRunOf(app, placed, job, by, Date.now());
      operation = idOfRun(name, run);

      return { app: withObstacle(app, `the job ${run.id} ran`), placed: { ...placed, runs: [...placed.runs, run] } };
    });

    return done.ok ? success({ operation }) : done;
  }

  async #change(name: string, change: (app: App, state: AppState) => Update): Outcome {
    const done = await this.#store.changeInState(name, (state) => change(existing(name, state.app), state));

    this.#changed();
    return done.ok ? success({}) : done;
  }
}
