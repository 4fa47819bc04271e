import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { keeperOf, kindOf, type Mount, type StoredService } from '../service/index.ts';

/** Returns the name of a volume that is known only by its place in the container of one service. */
export function anonymousVolumeOf(service: string, target: string): string {
  return `${service}${target.replaceAll(/[^\w.-]/g, '_')}`.slice(0, 200);
}

export function volumesOf({ container }: StoredService): readonly string[] {
  return container?.mounts.flatMap((mount) => (mount.kind === 'volume' ? mount.name : [])) ?? [];
}

/** Returns the `VOLUME` paths of the image that have no mount, and are not temporary. */
function unmountedPathsOf(service: StoredService): readonly string[] {
  const { container, temporaryPaths = [] } = service;
  if (container?.image === undefined || kindOf(service) !== 'container') return [];

  const isMounted = (path: string): boolean =>
    container.mounts.some(
      ({ kind, target }) => path === target || (kind === 'volume' && path.startsWith(`${target}/`)),
    );
  const isTemporary = (path: string): boolean => temporaryPaths.some((outer) => `${path}/`.startsWith(`${outer}/`));

  return container.image.volumes.filter((path) => !isMounted(path) && !isTemporary(path));
}

/** Returns why the instances of a service would each write to their own copy of a `VOLUME`, and lose it. */
export function imageVolumeProblem(service: StoredService): string | undefined {
  const { name, container, instances } = service;
  const paths = unmountedPathsOf(service);
  if (paths.length === 0 || instances.max === 1) return undefined;

  const setting = `temporary: [${paths.join(', ')}]`;
  const line = container!.hasOnlyOwnVariables ? `x-selfman: { ${setting} }` : setting;
  return `the image of ${name} keeps data in ${paths.join(', ')}, which ${instances.max} instances cannot share. Give it one instance. If those files may be lost, add ${line} to the service`;
}

/** Adds the volumes that the image declares. */
export function withImageVolumes(service: StoredService): StoredService {
  const { name, container } = service;
  const added = unmountedPathsOf(service).map(
    (target): Mount => ({ kind: 'volume', name: anonymousVolumeOf(name, target), target, isReadOnly: false }),
  );
  if (container === undefined || added.length === 0) return service;

  return { ...service, container: { ...container, mounts: [...container.mounts, ...added] } };
}

/**
 * Gives each group of services that share volumes one kept folder. CONT-4: a volume stays in the folder that it has in
 * `earlier`, the services of former releases, whichever services use it now. The first of those counts. `folders`: the
 * keepers whose folders exist.
 */
export function withVolumeFolders(
  services: readonly StoredService[],
  earlier: readonly StoredService[],
  folders: readonly string[],
): Result<readonly StoredService[], string> {
  const keepers = new Map<StoredService, string>();

  for (const group of groupsOf(services)) {
    const crowded = group.find(({ instances }) => instances.max > 1);
    if (crowded !== undefined) return failure(`${crowded.name} has a volume, so it can have only one instance`);

    const users = group
      .flatMap(volumesOf)
      .flatMap((name) => earlier.find((one) => volumesOf(one).includes(name)) ?? []);
    const [keeper = firstNameIn(group, folders), other] = new Set(users.map(keeperOf));
    if (other !== undefined)
      return failure(
        `the volumes of ${keeper} and ${other} are kept apart, so no service can have both. Add :ro to shared paths that are only read, or share a new volume, and fill it with selfman files`,
      );

    for (const service of group) keepers.set(service, keeper);
  }

  const result = services.map((one) => (keepers.has(one) ? { ...one, keep: '.', keeper: keepers.get(one) } : one));
  const mixed = result.find((one) => [...earlier, ...result].some((other) => hasOtherLayout(one, other)));
  if (mixed === undefined) return success(result);

  return failure(
    `the folder of ${keeperOf(mixed)} cannot pass between a process and a container. Rename the service, and move the files with selfman files`,
  );
}

function hasOtherLayout(a: StoredService, b: StoredService): boolean {
  const isSameFolder = a.keep !== undefined && b.keep !== undefined && keeperOf(a) === keeperOf(b);
  return isSameFolder && kindOf(a) !== kindOf(b);
}

/** Independent of the order in the file, so that a removed application finds its folders again. */
function firstNameIn(group: readonly StoredService[], folders: readonly string[]): string {
  const names = group.map(({ name }) => name).sort();
  return names.find((name) => folders.includes(name)) ?? names[0]!;
}

function groupsOf(services: readonly StoredService[]): readonly (readonly StoredService[])[] {
  let groups: StoredService[][] = [];

  for (const service of services.filter((one) => volumesOf(one).length > 0)) {
    const joined = groups.filter((group) => group.flatMap(volumesOf).some((name) => volumesOf(service).includes(name)));
    groups = [...groups.filter((group) => !joined.includes(group)), [...joined.flat(), service]];
  }

  return groups;
}

/** Returns why a release seems to have renamed a volume: it drops one, and mounts a new one at the same path. */
export function renamedVolumeProblem(
  services: readonly StoredService[],
  live: readonly StoredService[],
): string | undefined {
  const onlyIn = (some: readonly StoredService[], others: readonly StoredService[]) =>
    some
      .flatMap(({ container }) => container?.mounts.filter((mount) => mount.kind === 'volume') ?? [])
      .filter(({ name }) => !others.flatMap(volumesOf).includes(name));

  for (const { name, target } of onlyIn(live, services)) {
    const empty = onlyIn(services, live).find((mount) => mount.target === target);
    if (empty !== undefined)
      return `this release would leave the files of ${target} behind in the volume ${name}, and start with a new ${empty.name}. Keep the volume, or deploy with --leave-data and move them with selfman files`;
  }

  return undefined;
}

/** Returns why a release would hide files: it mounts a further volume within one that the service has written. */
export function coveredFilesProblem(
  services: readonly StoredService[],
  live: readonly StoredService[],
): string | undefined {
  for (const { name, container } of services) {
    const before = live.find((one) => one.name === name)?.container?.mounts ?? [];
    const added = container?.mounts.filter(({ target }) => before.every((mount) => mount.target !== target)) ?? [];

    for (const inner of added.filter((mount) => mount.kind === 'volume')) {
      const outer = before
        .filter((mount) => mount.kind === 'volume')
        .find(({ target, isReadOnly }) => !isReadOnly && inner.target.startsWith(`${target}/`));
      if (outer !== undefined && outer.name !== inner.name && inner.part?.isFile !== true)
        return `this release would mount the volume ${inner.name} at ${inner.target}, and hide what ${name} has written there into ${outer.name}. Deploy with --leave-data, and move those files with selfman files`;
    }
  }

  return undefined;
}

/** Returns why an application that was removed would not find its volumes again. */
export function lostFolderProblem(services: readonly StoredService[], folders: readonly string[]): string | undefined {
  const left = folders.find((name) => services.every((one) => keeperOf(one) !== name));
  const empty = services.find(({ keeper }) => keeper !== undefined && !folders.includes(keeper));
  if (left === undefined || empty === undefined) return undefined;

  return `${empty.name} would start with empty volumes, beside the unused folder of ${left}. Name the service ${left} for one deployment, or deploy with --leave-data`;
}
