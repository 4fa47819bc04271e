import { entryOf, type Release, secretNamesOf } from '../app.ts';
import { isOnceIn } from '../placement.ts';
import { isPublic, kindOf, type StoredService } from '../service/index.ts';
import { isStepIn } from './startOrder.ts';

type Content = Pick<Release, 'services' | 'secrets'>;

/**
 * Returns the services of a new release, and marks the containers that keep running, such as a database beside a new
 * version of its application. `isSameSecret` compares two sealed values.
 */
export function withUnchanged(
  next: Content,
  live: Release | undefined,
  isSameSecret: (a: string, b: string) => boolean,
): readonly StoredService[] {
  return next.services.map(({ unchangedSince: _outdated, ...service }) => {
    const before = live?.services.find(({ name }) => name === service.name);
    if (live === undefined || before === undefined || !canKeepRunning(next, service)) return service;

    const { unchangedSince = live.number, ...settings } = before;
    const hasSameSecrets = secretNamesOf(service).every((name) => {
      const [a, b] = [next, live].map(({ secrets }) => entryOf(secrets, name));
      return a === b || (!!a && !!b && isSameSecret(a, b));
    });

    const isSame = hasSameSecrets && textOf(settings) === textOf(service);
    return isSame ? { ...service, unchangedSince } : service;
  });
}

/** These settings change without a restart. */
function textOf(service: StoredService): string {
  return JSON.stringify({ ...service, hasNoRestart: undefined, allowsPlainHttp: undefined });
}

/** Requests are counted by release, and a step such as a migration runs again for each. */
function canKeepRunning(content: Content, service: StoredService): boolean {
  return (
    kindOf(service) === 'container' && !isPublic(service) && !isStepIn(content, service) && isOnceIn(content, service)
  );
}
