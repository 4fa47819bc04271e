import { entryOf, type Release, secretNamesOf } from '../app.ts';
import { isOnceIn } from '../placement.ts';
import { isPublic, kindOf, type StoredService } from '../service/index.ts';
import { isStepIn } from './startOrder.ts';

type Content = Pick<Release, 'services' | 'secrets'>;

/**
 * Returns the services of a new release, and marks the containers that keep running, such as a database beside a new
 * version of its application, and those that keep their written layer. A step such as a migration runs again for each
 * release. `isSameSecret` compares two sealed values.
 */
export function withUnchanged(
  next: Content,
  live: Release | undefined,
  isSameSecret: (a: string, b: string) => boolean,
): readonly StoredService[] {
  return next.services.map(({ unchangedSince: _outdated, layerSince: _outdatedLayer, ...service }) => {
    const before = live?.services.find(({ name }) => name === service.name);
    if (live === undefined || before === undefined || kindOf(service) !== 'container') return service;

    const hasSameSecrets = secretNamesOf(service).every((name) => {
      const [a, b] = [next, live].map(({ secrets }) => entryOf(secrets, name));
      return a === b || (!!a && !!b && isSameSecret(a, b));
    });
    if (!hasSameSecrets || isStepIn(next, service)) return service;

    const { unchangedSince = live.number, layerSince, ...settings } = before;
    if (canKeepRunning(next, service) && textOf(settings) === textOf(service))
      return { ...service, unchangedSince, ...(layerSince && { layerSince }) };

    const isSameContainer = service.instances.max === 1 && containerTextOf(settings) === containerTextOf(service);
    return isSameContainer ? { ...service, layerSince: layerSince ?? unchangedSince } : service;
  });
}

/** These settings change without a restart. */
function textOf(service: StoredService): string {
  return JSON.stringify({ ...service, hasNoRestart: undefined, allowsPlainHttp: undefined });
}

/** CONT-14: Docker would not recreate a container for the settings of the ingress. */
function containerTextOf(service: StoredService): string {
  return textOf({ ...service, path: '', domains: [], extraAddresses: undefined, basicAuth: undefined });
}

/** Requests are counted by release. */
function canKeepRunning(content: Content, service: StoredService): boolean {
  return !isPublic(service) && isOnceIn(content, service);
}
