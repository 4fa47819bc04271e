import { memoryBytesDefault } from '../limits.ts';
import { referencesIn } from '../references.ts';
import { isApartFrom, kindOf, type Replacement, type StoredService } from '../service/index.ts';

/** Turns the `chosen` services into their stores, which all containers in their networks then use. */
export function withReplacements(
  services: readonly StoredService[],
  chosen: readonly StoredService[],
): readonly StoredService[] {
  const stores = chosen.map(({ name }) => name);

  return services.map(({ replacement, mayBeDatabase: _decided, ...service }) => {
    const { name, uses, references = [] } = service;
    if (stores.includes(name)) return storeFor(service, replacement!);

    const near = chosen.filter((store) => !isApartFrom(service.container, store.name));
    if (kindOf(service) !== 'container' || near.length === 0) return service;

    return {
      ...service,
      uses: [...new Set([...uses, ...near.map((store) => store.name)])],
      references: [...new Set([...references, ...near.flatMap(passwordReferencesOf)])],
    };
  });
}

function passwordReferencesOf({ replacement }: StoredService): readonly string[] {
  const found = referencesIn(replacement!.password);

  return found.ok ? found.value.map(({ name }) => name) : [];
}

function storeFor(
  { container, ...service }: StoredService,
  { engine, version, password, owner }: Replacement,
): StoredService {
  return {
    ...service,
    kind: 'store',
    environment: {},
    memoryBytes: container?.hasNoMemoryLimit ? memoryBytesDefault : service.memoryBytes,
    login: { password, owner },
    ...(engine === 'postgres' && { engine, postgres: { version, owner } }),
  };
}
