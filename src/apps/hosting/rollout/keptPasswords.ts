/** UNDO-3: a return to an earlier release opens no service, and brings no replaced password back. */
import { type App, baseOf, entryOf, type Release, releaseOf } from '../app.ts';
import { withFormerAccess } from '../migrations/formerAccess.ts';
import { authSecretsOf, isPublic, type StoredService, withoutBypass } from '../service/index.ts';

/** A service with a password, and its release. */
interface Guarded {
  readonly service: StoredService;
  readonly release: Release;
}

/**
 * Gives a release the passwords that hold now. Only the ingress reads them, so its instances can keep running. Call it
 * before the rollout changes.
 */
export function withPresentPasswords(app: App, number: number): App {
  return withPasswordsOf(guardingReleasesOf(app), app, number);
}

function withPasswordsOf(sources: readonly Release[], app: App, number: number): App {
  const target = releaseOf(app, number);
  if (target === undefined) return app;

  const secrets = { ...target.secrets };
  const services = target.services.map((service) => {
    const guarded = guardIn(sources, service);
    if (guarded === undefined || guarded.release === target) return service;

    for (const name of authSecretsOf(guarded.service)) {
      const isNewest = Object.hasOwn(secrets, name) && secrets[name] === entryOf(app.secrets, name);
      if (!isNewest) secrets[name] = entryOf(guarded.release.secrets, name) ?? '';
    }

    const { basicAuth, allowsPlainHttp } = withFormerAccess(guarded.release, app, []).services.find(
      ({ name }) => name === guarded.service.name,
    )!;
    return { ...withoutBypass(service), basicAuth, allowsPlainHttp };
  });
  if (services.every((service, i) => service === target.services[i])) return app;

  return { ...app, releases: app.releases.map((one) => (one === target ? { ...target, services, secrets } : one)) };
}

/** Gives the live release the passwords that a failed rollout was to add. Those that it has stay. */
export function withAddedPasswords(app: App): App {
  const sources = [app.live, app.rollout!.to].flatMap((number) => releaseOf(app, number) ?? []);

  return withPasswordsOf(sources, app, app.live);
}

/** Returns the services that have no password in a release, and would get the present one. */
export function servicesGuardedIn(app: App, number: number): readonly string[] {
  const open = releaseOf(app, number)?.services.filter(({ basicAuth }) => basicAuth === undefined) ?? [];

  return open.filter((service) => guardIn(guardingReleasesOf(app), service) !== undefined).map(({ name }) => name);
}

/** Returns the releases whose passwords hold now. The first one with a password for a service counts. */
export function guardingReleasesOf(app: App): readonly Release[] {
  const coming = app.rollout === null || app.rollout.phase === 'back' ? [] : [app.rollout.to];

  return [baseOf(app), app.live, ...coming].flatMap((number) => releaseOf(app, number) ?? []);
}

/** A service that was renamed is found by its address. */
function guardIn(sources: readonly Release[], earlier: StoredService): Guarded | undefined {
  if (!isPublic(earlier)) return undefined;

  for (const release of sources) {
    const service =
      release.services.find(({ name }) => name === earlier.name) ??
      release.services.find((one) => one.basicAuth !== undefined && sharesAddress(one, earlier));

    if (service?.basicAuth !== undefined) return { service, release };
  }

  return undefined;
}

function sharesAddress(a: StoredService, b: StoredService): boolean {
  const hasNone = a.domains.length === 0 || b.domains.length === 0;

  return a.path === b.path && (hasNone || a.domains.some((domain) => b.domains.includes(domain)));
}
