import {
  isApartFrom,
  isInitMount,
  kindOf,
  type Mount,
  type PinnedImage,
  type StoredService,
} from '../service/index.ts';
import { hasFolder, managedEngineOf, type StoreSituation } from './replacementChoice.ts';

/** `elsewhere`: in a volume, or in a store that runs without an image. Data keeps the programs that it began with. */
export type DataPlace = 'nowhere' | 'image database' | 'elsewhere';

export function dataPlaceOf(service: StoredService, situation: StoreSituation): DataPlace {
  const { name } = service;
  const { databases, imageDatabases } = situation;
  const engine = managedEngineOf(service, situation);
  if (engine === 'postgres' && imageDatabases.includes(name)) return 'image database';

  return engine !== undefined || databases.has(name) || hasFolder(service, situation) ? 'elsewhere' : 'nowhere';
}

/** Turns a container into a managed database, which all other containers in its networks then use. */
export function withImageDatabase(
  services: readonly StoredService[],
  name: string,
  image: PinnedImage,
): readonly StoredService[] {
  return services.map((service) => {
    if (service.name === name) return databaseFor(service, image);

    const isUser = kindOf(service) === 'container' && !isApartFrom(service.container, name);
    return isUser ? { ...service, uses: [...service.uses, name] } : service;
  });
}

function databaseFor(service: StoredService, image: PinnedImage): StoredService {
  const container = service.container!;

  return {
    ...service,
    kind: 'store',
    engine: 'postgres',
    uses: [],
    postgres: { version: image.postgres!.major, imageArchitecture: image.architecture },
    container: {
      ...container,
      image,
      mounts: container.mounts.flatMap(withoutVolume),
      check: undefined,
      hasInit: undefined,
    },
  };
}

/** Most files mount their init scripts without `ro`, which would make a volume of them. */
function withoutVolume(mount: Mount): readonly Mount[] {
  if (mount.kind !== 'volume') return [mount];

  const { target, deployed, isReadOnly } = mount;
  return deployed !== undefined && isInitMount(mount) ? [{ kind: 'deployed', target, deployed, isReadOnly }] : [];
}
