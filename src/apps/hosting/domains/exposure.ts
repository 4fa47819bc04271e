import { type App, type AppPlan, baseOf, isRollingOut, releaseOf } from '../app.ts';
import { isPublic, publicPortsOf } from '../service/index.ts';
import { addressesIn, covers, textOfAddress } from './address.ts';

type Services = Pick<AppPlan, 'services'>;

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
  const keptAddresses = addressesIn(next);
  const keptPorts = portsIn(next);

  const addresses = serving.flatMap(addressesIn).filter((one) => !keptAddresses.some((kept) => covers(kept, one)));
  const ports = serving.flatMap(portsIn).filter((port) => !keptPorts.includes(port));

  return [...new Set([...addresses.map(textOfAddress), ...ports])];
}

/** Returns what a deployment closes, and what it opens of the data of another application. */
export function exposureWarnings(app: App, next: Services): readonly string[] {
  const dropped = droppedByDeployment(app, next);
  const loss = `Warning: with this release ${app.name} no longer serves ${dropped.join(', ')}.`;

  const open = next.services.filter(
    (one) => app.dataFrom !== undefined && isPublic(one) && one.basicAuth === undefined,
  );
  const leaks = open.map(
    ({ name, domains }) =>
      `Warning: ${app.name} has the data of ${app.dataFrom}, and ${name} has no password, so everyone reaches it at ${domains.join(', ') || 'the ingress'}. Add basic_auth to its overlay, or run: selfman apps stop ${app.name}`,
  );

  return dropped.length > 0 ? [loss, ...leaks] : leaks;
}

function portsIn({ services }: Services): readonly string[] {
  return services.flatMap(publicPortsOf).map(({ published, protocol }) => `port ${published}/${protocol ?? 'tcp'}`);
}
