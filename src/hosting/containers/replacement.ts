import type { Service } from '../app.ts';
import type { DatabaseOwner } from '../data/postgresOptions.ts';
import { memoryBytesDefault } from '../limits.ts';
import { referencesIn } from '../references.ts';
import type { Template } from './container.ts';

/** The login that the containers of an application use for a store, as they would for its image. */
export interface StoreLogin {
  /** Empty: it needs none. */
  readonly password: Template;
  /** Only for PostgreSQL. */
  readonly owner?: DatabaseOwner | undefined;
}

/** A managed store that could take the place of a container. The peer that gets the deployment decides. */
export interface Replacement extends StoreLogin {
  readonly engine: 'postgres' | 'redis';
  /** The major version of PostgreSQL; missing: any. */
  readonly version?: number | undefined;
}

/** Turns the `chosen` services into their stores, which all containers then use. */
export function withReplacements(services: readonly Service[], chosen: readonly Service[]): readonly Service[] {
  const stores = chosen.map(({ name }) => name);
  const passwords = chosen.flatMap(({ replacement }) => {
    const found = referencesIn(replacement!.password);
    return found.ok ? found.value.map(({ name }) => name) : [];
  });

  return services.map(({ replacement, ...service }) => {
    const { name, container, uses, references = [] } = service;
    if (stores.includes(name)) return storeFor(service, replacement!);
    if (container === undefined || chosen.length === 0) return service;

    return {
      ...service,
      uses: [...new Set([...uses, ...stores])],
      references: [...new Set([...references, ...passwords])],
    };
  });
}

function storeFor({ container, ...service }: Service, { engine, version, password, owner }: Replacement): Service {
  return {
    ...service,
    kind: 'store',
    environment: {},
    memoryBytes: container?.hasNoMemoryLimit ? memoryBytesDefault : service.memoryBytes,
    login: { password, owner },
    ...(engine === 'postgres' && { engine, postgres: { version, owner } }),
  };
}
