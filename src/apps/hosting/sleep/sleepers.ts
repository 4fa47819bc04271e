import { neverSleeps } from '../../../management/autopilot/index.ts';
import { type App, type AppPlan, releaseOf } from '../app.ts';
import type { Host } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { isPublic, publicPortsOf } from '../service/index.ts';
import { previewSleepAfterMs } from './limits.ts';

/**
 * `closing`: all peers hold its new clients, and its instances still run. `asleep`: it has no instances. `waking`: they
 * start. These names are stored.
 */
export type SleepPhase = 'closing' | 'asleep' | 'waking';

export interface Sleep {
  readonly phase: SleepPhase;
  /** Tells one sleep from the next. */
  readonly sinceMs: number;
}

/**
 * A peer's report on the clients of an application. `unused`: it has had none for long enough. `held`: the same, and
 * new ones wait. `wanted`: one waits.
 */
export type AppUse = 'unused' | 'held' | 'wanted';

/** An application that may sleep, as a runner gets it. */
export interface Sleeper {
  readonly app: string;
  /** Missing if it only sleeps still. */
  readonly afterMs: number | undefined;
  readonly phase: SleepPhase | undefined;
}

/** Returns the time without clients after which an application sleeps; undefined if it stays awake. */
export function sleepAfterMsOf(app: App, policyMs: number): number | undefined {
  const release = releaseOf(app, app.live);
  if (release === undefined || app.isStopped) return undefined;

  // No client could wake one without an entrance, so only its own file can make it sleep.
  const previewMs = app.expiresMs === undefined ? neverSleeps : previewSleepAfterMs;
  const defaultMs = hasEntrance(release) ? policyMs || previewMs : neverSleeps;

  const afterMs = release.sleepAfterMs ?? defaultMs;
  return afterMs === neverSleeps ? undefined : afterMs;
}

function hasEntrance({ services }: AppPlan): boolean {
  return services.some((one) => isPublic(one) || publicPortsOf(one).length > 0);
}

/** Returns a warning if the application would fall asleep, and neither a visitor nor a job could wake it. */
export function sleepWarningOf(plan: AppPlan): string | undefined {
  const sleeps = (plan.sleepAfterMs ?? neverSleeps) !== neverSleeps;
  if (!sleeps || hasEntrance(plan) || plan.jobs.length > 0) return undefined;

  return 'no service is public, so no visitor wakes the application from its sleep. Its workers stop until selfman apps start';
}

export function sleepersIn(apps: readonly PlacedApp[], policyMs: number): readonly Sleeper[] {
  return apps
    .map(({ app }) => ({ app: app.name, afterMs: sleepAfterMsOf(app, policyMs), phase: app.sleep?.phase }))
    .filter(({ afterMs, phase }) => afterMs !== undefined || phase !== undefined);
}

/** Whether it sleeps, and its last instance has ended. */
export function isAtRest({ name, sleep }: App, hosts: readonly Host[]): boolean {
  const isRunning = ({ instances }: Host): boolean =>
    instances.some((one) => one.app === name && one.state !== 'ended');

  return sleep?.phase === 'asleep' && !hosts.some(isRunning);
}

/** SLEEP-1: a peer may not know yet that its instance must stop, and still report it as ready. No client may go there. */
export function withoutSleepingInstances(hosts: readonly Host[], apps: readonly PlacedApp[]): readonly Host[] {
  const sleeping = new Map(apps.flatMap(({ app, placed }) => (app.sleep ? [[app.name, placed] as const] : [])));
  if (sleeping.size === 0) return hosts;

  return hosts.map((host) => ({
    ...host,
    instances: host.instances.filter(
      ({ app, id }) => sleeping.get(app)?.instances.some((one) => one.id === id) ?? true,
    ),
  }));
}
