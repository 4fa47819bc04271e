/** UNDO-2: a removed application stays in its record, so that it can be brought back. */
import { type App, isUnprepared, newApp, type Release, type Removal } from './app.ts';
import { generatedSecretsOf } from './containers/generatedValues.ts';
import { removalSweeps } from './limits.ts';
import { withEndedRollout } from './rollout/rollout.ts';
import { stoppingStoresOf, stopsOf, storeStopOf, withStop } from './stops.ts';

/** Returns undefined unless it is removed. An older peer keeps the field when it adds a release. */
export function removalOf({ removal, releases }: App): Removal | undefined {
  return releases.length === 0 ? removal : undefined;
}

/** Returns the releases whose files and images must stay. */
export function keptReleasesOf(app: App): readonly Release[] {
  return asLastDeployed(app).releases;
}

/** Returns a removed application as it was then, without its secrets, and any other as it is. */
export function asLastDeployed(app: App): App {
  return removalOf(app)?.former ?? app;
}

export function removed(app: App, by: string, atMs: number): App {
  const former = { ...app, secrets: {}, removal: undefined };

  return { ...(restOf(app) ?? newApp(app.name)), secrets: app.secrets, removal: { by, atMs, former, idleSweeps: 0 } };
}

/** OPS-10: the keys of an abandoned restore outlast their application, so its stop does too. Undefined: nothing stays. */
export function restOf(app: App): App | undefined {
  const owners = stoppingStoresOf(app).map(storeStopOf);
  const stops = stopsOf(app).filter(({ owner }) => owners.includes(owner));

  return stops.length === 0 ? undefined : stops.reduce(withStop, newApp(app.name));
}

/** Returns a removed application as it was, with the secrets and stops that its record has now. */
export function broughtBack(app: App, nowMs: number): App {
  const { former } = app.removal!;
  const sleep = former.sleep && ({ phase: 'waking', sinceMs: nowMs } as const);
  const back = stopsOf(app).reduce(withStop, { ...former, secrets: app.secrets, sleep });
  if (back.rollout === null || !isUnprepared(back.rollout)) return back;

  // The removal has ended its release command, which must not run again.
  const ended = withEndedRollout(back, 'the application was removed before its release command had succeeded', nowMs);
  return ended.live === 0 ? { ...ended, rollout: { ...ended.rollout!, isCancelled: true } } : ended;
}

/** Returns the record of a removed application after a sweep. Its generated values never go, because backups may need them. */
export function afterSweep(app: App, hasData: boolean): App | undefined {
  const removal = app.removal!;
  const idleSweeps = hasData ? 0 : Math.min(removal.idleSweeps + 1, removalSweeps);
  if (idleSweeps === removal.idleSweeps) return app;
  if (idleSweeps < removalSweeps) return { ...app, removal: { ...removal, idleSweeps } };

  const secrets = generatedSecretsOf(app);
  const empty = newApp(app.name);
  return Object.keys(secrets).length === 0
    ? undefined
    : { ...empty, secrets, removal: { ...removal, former: empty, idleSweeps } };
}

/** Gives a removed application its whole time again, because an operator prepares its next deployment. */
export function withRenewedRemoval(app: App): App {
  return app.removal === undefined ? app : { ...app, removal: { ...app.removal, idleSweeps: 0 } };
}
