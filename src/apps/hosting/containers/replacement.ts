import { memoryBytesDefault } from '../limits.ts';
import { referencesIn } from '../references.ts';
import { kindOf, type Replacement, type StoredService } from '../service/index.ts';

/** Turns the `chosen` services into their stores, which all containers then use. */
export function withReplacements(
  services: readonly StoredService[],
  chosen: readonly StoredService[],
): readonly StoredService[] {
  const stores = chosen.map(({ name }) => name);
  const passwords = chosen.flatMap(({ replacement }) => {
    const found = referencesIn(replacement!.password);
    return found.ok ? found.value.map(({ name }) => name) : [];
  });

  return services.map(({ replacement, mayBeDatabase: _decided, ...service }) => {
    const { name, uses, references = [] } = service;
    if (stores.includes(name)) return storeFor(service, replacement!);
    if (kindOf(service) !== 'container' || chosen.length === 0) return service;

    return {
      ...service,
      uses: [...new Set([...uses, ...stores])],
      references: [...new Set([...references, ...passwords])],
    };
  });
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
