import type { HttpRoute, InstanceSpec, Scaling } from './serviceSpec.ts';
import { kindOf, specOf } from './specOf.ts';
import type { StoredService } from './storedService.ts';

/** `container`: its files belong to the users of containers. */
export type WantedIsolation = StoredService['isolation'] | 'container';

function instanceSpecOf(service: StoredService): InstanceSpec | undefined {
  const spec = specOf(service);

  switch (spec.kind) {
    case 'process':
    case 'container':
    case 'static':
      return spec;
    case 'redis':
    case 'postgres':
      return undefined;
  }
}

export function hasInstances(service: StoredService): boolean {
  return instanceSpecOf(service) !== undefined;
}

/** Returns undefined if no HTTP request from outside of the application reaches the service. */
export function routeOf(service: StoredService): HttpRoute | undefined {
  return instanceSpecOf(service)?.access.route;
}

export function isPublic(service: StoredService): boolean {
  return routeOf(service) !== undefined;
}

export function scalingOf(service: StoredService): Scaling {
  return instanceSpecOf(service)?.scaling ?? { kind: 'fixed' };
}

/** Whether a service runs the code of its application, and so gets variables and secrets. */
export function runsCode(service: StoredService): boolean {
  switch (kindOf(service)) {
    case 'process':
    case 'container':
      return true;
    case 'static':
    case 'redis':
    case 'postgres':
      return false;
  }
}

/** Whether a service is a worker, which no requests reach. `services`: all of its release. */
export function isWorker(service: StoredService, services: readonly StoredService[]): boolean {
  const spec = specOf(service);

  switch (spec.kind) {
    case 'process': {
      const { protocol, route } = spec.access;
      return protocol === 'http' && route === undefined && services.every(({ uses }) => !uses.includes(service.name));
    }
    case 'container':
      // Other containers reach a container without naming it, so it may have state that must not exist twice.
      return spec.access.route === undefined;
    case 'static':
    case 'redis':
    case 'postgres':
      return false;
  }
}

export function isImageDatabase(service: StoredService): boolean {
  return kindOf(service) === 'postgres' && service.container !== undefined;
}

export function isolationOf(service: StoredService): WantedIsolation {
  return kindOf(service) === 'container' ? 'container' : service.isolation;
}

/** Returns the kind of data that peers copy for a service, outside of the system's own store. */
export function dataKindOf(service: StoredService): 'database' | 'folder' | undefined {
  const spec = specOf(service);

  switch (spec.kind) {
    case 'process':
      return spec.keptPaths.length > 0 ? 'folder' : undefined;
    case 'container':
      return spec.hasFolder ? 'folder' : undefined;
    case 'postgres':
      return 'database';
    case 'static':
    case 'redis':
      return undefined;
  }
}

/** Returns the setting for which only an administrator may run code in a service; undefined if it has none. */
export function privilegeOf({ isolation, localPorts = [] }: StoredService): string | undefined {
  if (isolation === 'none') return 'isolation: none';

  return localPorts.length > 0 ? 'local_ports' : undefined;
}
