import { isSameAddress, sharedPortIn, sharesPort } from '../../../apps/hosting/document/index.ts';
import {
  type App,
  type AppPlan,
  addressesIn,
  conflictsIn,
  droppedByDeployment,
  isRollingOut,
  keptReleasesOf,
  ownersOf,
  type Release,
  releaseOf,
  volumesOf,
} from '../../../apps/hosting/index.ts';
import { kindOf } from '../../../apps/hosting/service/index.ts';
import type { AppSetup, Remembered } from '../../../management/httpApi/index.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import { localVariablesOf, variableReportsOf } from '../secrets/index.ts';

/** `baseDomain`: that of the policy. */
export function setupOf(app: App, baseDomain: string | undefined, seal: SecretSeal): AppSetup {
  const { name, releases, secrets, live } = app;
  const hasServed = releases.some(({ wasLive }) => wasLive);
  const remembered = withLiveDomains(lastRemembered(app) ?? (hasServed ? {} : { followsHints: true }), app);

  const ownName = `${name}.${remembered.baseDomain}`;
  const services = releaseOf(app, live)?.services ?? [];
  const hasDefaultRoute = services.some(({ path, domains }) => path === '/' && domains.every((one) => one === ownName));
  const liveDomains = services.flatMap(({ name: service, domains, extraAddresses = [] }) => [
    ...domains.map((domain) => ({ service, domain })),
    ...extraAddresses.map((address) => ({ service, ...address })),
  ]);

  const format = formatOf(releaseOf(app, live) ?? releases.at(-1));
  const localVariables = localVariablesOf(releaseOf(app, live), seal)
    .variables.filter(({ hasValue }) => hasValue)
    .map((one) => ({ name: one.name, isOfEnvFile: one.isOfEnvFile }));

  return {
    secrets: Object.keys(secrets),
    remembered,
    baseDomain,
    hasDefaultRoute,
    liveDomains,
    inheritedNames: releaseOf(app, live)?.inheritedNames,
    takesSecrets: true,
    localVariables,
    variables: variableReportsOf(app, seal),
    format,
    volumes: [...new Set(keptReleasesOf(app).flatMap((release) => release.services.flatMap(volumesOf)))],
    hasSite: services.some((service) => kindOf(service) === 'static'),
  };
}

/** The next deployment of a removed application has its domains, except those that another one has taken. */
export function withFormerDomains(setup: AppSetup, former: App, all: readonly App[]): AppSetup {
  const taken = conflictsIn(former.releases.flatMap(addressesIn), former.name, ownersOf(all));
  const given = withLiveDomains(lastRemembered(former) ?? {}, former).domains ?? [];
  const domains = given.filter(({ domain }) => taken.every((address) => address.domain !== domain));

  return domains.length === 0 ? setup : { ...setup, remembered: { ...setup.remembered, domains } };
}

/** DOMAIN-4: whether the given domains have changed since a plan was made for the application `before`. */
export function wouldUndoDomains(plan: AppPlan, before: App, now: App): boolean {
  const namesIn = (remembered?: Remembered): string =>
    remembered?.domains?.map(({ domain, path = '' }) => domain + path).join() ?? '';
  const releases = now.releases.filter(({ number }) => releaseOf(before, number) === undefined);
  const present = namesIn(lastRemembered(now));

  return releases.length > 0 && present !== namesIn(lastRemembered(before)) && present !== namesIn(plan.remembered);
}

/** DOMAIN-4: returns the addresses that a plan would drop now, and that its warning for `before` has not named. */
export function unnamedLosses(plan: AppPlan, before: App, now: App): readonly string[] {
  const named = droppedByDeployment(before, plan);

  return droppedByDeployment(now, plan).filter((address) => !named.includes(address));
}

function lastRemembered({ releases }: App): Remembered | undefined {
  return releases.findLast((one) => one.remembered)?.remembered;
}

/** A release that has failed or was rolled back takes no domain from the next deployment. */
function withLiveDomains(remembered: Remembered, app: App): Remembered {
  const { domains = [] } = remembered;
  const live = releaseOf(app, app.live)?.remembered?.domains ?? [];
  const missing = live.filter((one) => !domains.some((other) => isSameAddress(one, other)));
  if (missing.length === 0 || isRollingOut(app)) return remembered;

  // The port of a service may have changed since.
  const portOf = (name: string): number | undefined => sharedPortIn(domains.filter(({ service }) => service === name));
  const kept = missing.map((one) => (sharesPort(one) ? { ...one, port: portOf(one.service) ?? one.port } : one));
  return { ...remembered, domains: [...domains, ...kept] };
}

function formatOf(release: Release | undefined): NonNullable<AppSetup['format']> {
  if (release === undefined) return 'none';

  return release.services.some(({ container }) => container?.hasOnlyOwnVariables) ? 'compose' : 'other';
}
