import { type App, baseOf, entryOf, releaseOf } from '../app.ts';
import { hasInstances, isImageDatabase } from '../service/index.ts';

/** Counts the restarts that operators have requested for a service, alone or with its application. */
export function restartsOf({ restarts, serviceRestarts = {} }: App, service: string): number {
  return restarts + (entryOf(serviceRestarts, service) ?? 0);
}

/** Returns the application with one more restart of a service. Throws a sentence if it has no such service. */
export function withRestartOf(app: App, service: string): App {
  const services = releaseOf(app, baseOf(app))?.services ?? [];
  const names = services.filter((one) => hasInstances(one) || isImageDatabase(one)).map(({ name }) => name);
  if (!names.includes(service))
    throw new Error(`${app.name} has no service ${service} that can restart. There are ${names.join(', ') || 'none'}`);

  const { serviceRestarts = {}, releases } = app;
  const known = new Set(releases.flatMap((release) => release.services.map(({ name }) => name)));
  const kept = Object.fromEntries(Object.entries(serviceRestarts).filter(([name]) => known.has(name)));

  return { ...app, serviceRestarts: { ...kept, [service]: (entryOf(kept, service) ?? 0) + 1 } };
}
