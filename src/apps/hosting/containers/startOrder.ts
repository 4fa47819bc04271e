import { type App, isActiveIn, isRollingOut, isSameIn, type Release } from '../app.ts';
import { type AppPlacements, type Host, type InstanceReport, isHealthy } from '../instance.ts';
import { releaseOfService } from '../points/guard.ts';
import { opensOnDemand, rangesOf, type StartCondition, type StoredService } from '../service/index.ts';

interface Situation {
  readonly app: App;
  readonly placed: AppPlacements;
  readonly hosts: readonly Host[];
}

const wordings = { started: 'has started', healthy: 'is healthy', completed: 'has completed' } as const;

/** Returns why the container of a service must not start yet; undefined if it may. */
export function reasonToWait(situation: Situation, release: Release, { container }: StoredService): string | undefined {
  const unmet = container?.waitsFor?.find((condition) => !isMet(condition, release, situation));
  return unmet && `it waits until ${unmet.service} ${wordings[unmet.until]}`;
}

/** Whether another service waits until this one has completed, as for a migration. */
export function isStepIn({ services }: Pick<Release, 'services'>, { name }: StoredService): boolean {
  const conditions = services.flatMap(({ container }) => container?.waitsFor ?? []);
  return conditions.some(({ service, until }) => service === name && until === 'completed');
}

/** Whether a release does without a container that fails: its file forbids a restart, and nothing relies on it. */
export function mayFailIn(release: Release, service: StoredService): boolean {
  const conditions = release.services.flatMap(({ container }) => container?.waitsFor ?? []);
  const isServer =
    Boolean(service.container?.image?.ports.length) &&
    (service.container?.command?.[0]?.startsWith('-') ?? true) &&
    !service.container?.entrypoint;
  const isAwaited = conditions.some((one) => one.service === service.name);

  return service.hasNoRestart === true && !isServer && !isAwaited && !service.publicPorts?.length;
}

/** Returns the published ports of a container; undefined if it has none, and no service waits until it is healthy. */
export function awaitedPortsIn(
  { services }: Release,
  { name, publicPorts = [] }: StoredService,
): readonly number[] | undefined {
  const conditions = services.flatMap(({ container }) => container?.waitsFor ?? []);
  const ports = rangesOf(publicPorts).flatMap(({ target, count }) =>
    target === undefined || opensOnDemand(target, count) ? [] : Array.from({ length: count }, (_, i) => target + i),
  );

  return ports.length > 0 || conditions.some(({ service, until }) => service === name && until === 'healthy')
    ? ports
    : undefined;
}

function isMet({ service, until }: StartCondition, release: Release, { app, placed, hosts }: Situation): boolean {
  const awaited = release.services.find(({ name }) => name === service);
  if (awaited === undefined || !isActiveIn(app, awaited)) return true;

  // A service that is ahead waits for those of the live release.
  const base = release.number === app.rollout?.to && isRollingOut(app) ? release.number : app.live;
  const wanted = [release.number, releaseOfService(app, base, service)];
  const own = placed.instances.filter(
    (one) => one.service === service && wanted.some((number) => isSameIn(app, service, one.release, number)),
  );

  return own.some(({ id, peer, isDone }) => {
    if (isDone) return until !== 'healthy' || release.wasLive;
    if (until === 'completed') return false;

    const reports = hosts.find((host) => host.peer === peer)?.instances;
    const report = reports?.find((one) => one.app === app.name && one.id === id);
    return report !== undefined && (isHealthy(report) || (until === 'started' && hasStarted(awaited, report)));
  });
}

/** Many files count on a server that listens a moment after its start, so that is awaited too. */
function hasStarted({ container }: StoredService, { state, ports = [], restarts }: InstanceReport): boolean {
  return (
    restarts > 0 ||
    state === 'ready' ||
    (state === 'starting' && (ports.length > 0 || container?.image?.ports.length === 0))
  );
}
