import { type App, type AppPlan, baseOf, isRollingOut, releaseOf } from '../app.ts';
import { isPublic, publicPortsOf } from '../service/index.ts';
import { type Address, addressesIn, covers, rootPath, textOfAddress } from './address.ts';

type Services = Pick<AppPlan, 'services' | 'inheritedNames'>;

/** DOMAIN-4: returns the addresses and public ports that an application has now, and not with `next`. */
export function droppedAddresses(app: App, next: Services): readonly string[] {
  return droppedFrom(app, [app.live, baseOf(app)], next);
}

/** Like `droppedAddresses`. A deployment also replaces the release that is on its way, such as that of `domains add`. */
export function droppedByDeployment(app: App, next: Services): readonly string[] {
  return droppedFrom(app, isRollingOut(app) ? [app.live, app.rollout!.to] : [app.live], next);
}

function droppedFrom(app: App, releases: readonly number[], next: Services): readonly string[] {
  const serving = releases.flatMap((number) => releaseOf(app, number) ?? []);
  const keptAddresses = allAddressesIn(next);
  const keptPorts = portsIn(next);

  const addresses = serving.flatMap(allAddressesIn).filter((one) => !keptAddresses.some((kept) => covers(kept, one)));
  const ports = serving.flatMap(portsIn).filter((port) => !keptPorts.includes(port));

  return [...new Set([...addresses.map(textOfAddress), ...ports])];
}

/** Returns the addresses of its services, and its inherited names. */
function allAddressesIn(plan: Services): readonly Address[] {
  return [...addressesIn(plan), ...(plan.inheritedNames ?? []).map((domain) => ({ domain, path: rootPath }))];
}

/** Returns what a deployment closes, and what it opens. */
export function exposureWarnings(app: App, next: Services): readonly string[] {
  const live = releaseOf(app, app.live);
  const hasUnknownNames = live !== undefined && !live.hasExplicitAccess && live.services.some(isPublic);
  const unknown = hasUnknownNames ? [`names that only begin with ${app.name}`] : [];
  const dropped = [...droppedByDeployment(app, next), ...unknown];

  const isGuarded = (name: string): boolean =>
    live?.services.some((one) => one.name === name && one.basicAuth) ?? false;
  const opened = next.services.filter((one) => isPublic(one) && !one.basicAuth && isGuarded(one.name));

  return [
    ...(dropped.length > 0 ? [`Warning: with this release ${app.name} no longer serves ${dropped.join(', ')}.`] : []),
    ...opened.map(({ name }) => `Warning: with this release ${name} no longer asks visitors for a password.`),
  ];
}

function portsIn({ services }: Services): readonly string[] {
  return services.flatMap(publicPortsOf).map(({ published, protocol }) => `port ${published}/${protocol ?? 'tcp'}`);
}
