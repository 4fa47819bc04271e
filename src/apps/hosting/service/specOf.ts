import type { InstanceSpec, Scaling, ServiceKind, ServiceSpec, StoreSpec } from './serviceSpec.ts';
import { keptPathsOf, publicPortsOf, type StoredService } from './storedService.ts';

/** Interprets the empty and missing fields of a stored service. */
export function specOf(stored: StoredService): ServiceSpec {
  const kind = kindOf(stored);

  switch (kind) {
    case 'process':
      return { kind, command: stored.command, keptPaths: keptPathsOf(stored), ...instanceFieldsOf(stored) };
    case 'container':
      return { kind, container: stored.container!, hasFolder: stored.keep !== undefined, ...instanceFieldsOf(stored) };
    case 'static':
      return { kind, root: stored.folder, fallback: stored.fallback || undefined, ...instanceFieldsOf(stored) };
    case 'redis':
      return { kind, login: stored.login };
    case 'postgres':
      return { kind, login: stored.login, options: stored.postgres ?? {} };
  }
}

/** Returns the kind of `specOf`, without building the spec. */
export function kindOf(stored: StoredService): ServiceKind {
  if (stored.kind === 'files') return 'static';

  return storeKindOf(stored) ?? (stored.container === undefined ? 'process' : 'container');
}

/** Returns undefined for a service that is no store. It also takes the report of a service. */
export function storeKindOf({ kind, engine }: Pick<StoredService, 'kind' | 'engine'>): StoreSpec['kind'] | undefined {
  return kind === 'store' ? (engine ?? 'redis') : undefined;
}

function instanceFieldsOf(stored: StoredService): Pick<InstanceSpec, 'access' | 'scaling'> {
  const { protocol = 'http', path, domains } = stored;
  const route = path === '' ? undefined : { path, domains };

  return { access: { protocol, route, publicPorts: publicPortsOf(stored) }, scaling: scalingIn(stored) };
}

function scalingIn({ goalMs, backlog }: StoredService): Scaling {
  if (goalMs > 0) return { kind: 'latency', goalMs };

  return backlog === undefined ? { kind: 'fixed' } : { ...backlog, kind: 'backlog' };
}
