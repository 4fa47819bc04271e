import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { majorProblemOf } from '../data/majorChange.ts';
import { keeperOf, kindOf, type StoredService, storeKindOf } from '../service/index.ts';
import { volumesOf } from './volumeFolders.ts';

/** The data of one application, and the abilities of the peers. */
export interface StoreSituation {
  /** The services of the release that serves, and of all that are kept. */
  readonly live: readonly StoredService[];
  readonly earlier: readonly StoredService[];
  /** The keepers whose folders exist, and the major versions of the databases by their services. */
  readonly folders: readonly string[];
  readonly databases: ReadonlyMap<string, number>;
  /** The services whose databases run from images, and those among them whose volumes were converted. */
  readonly imageDatabases: readonly string[];
  readonly convertedDatabases: readonly string[];
  /** The versions of PostgreSQL in which a new database can run. */
  readonly majors: readonly number[];
  readonly mayLeaveData: boolean;
  readonly mayUpgrade?: boolean | undefined;
}

export interface StoreChoice {
  readonly isReplaced: boolean;
  /** Missing for a service that was no candidate. */
  readonly note?: string;
}

/** Decides whether a container becomes a store. Data stays where it is: a service never begins empty beside its data. */
export function chooseStore(service: StoredService, situation: StoreSituation): Result<StoreChoice, string> {
  const { name, replacement } = service;
  const managed = managedEngineOf(service, situation);
  if (managed !== undefined && managed !== replacement?.engine && !situation.mayLeaveData)
    return failure(leftStoreText(name, managed, situation));
  if (replacement === undefined) return success({ isReplaced: false });

  const { engine, version } = replacement;
  if (situation.imageDatabases.includes(name)) return success({ isReplaced: false });

  const reason = managed === engine ? undefined : reasonToStay(service, situation);
  if (reason !== undefined) return success({ isReplaced: false, note: `${name} stays a container, because ${reason}` });
  if (engine === 'redis')
    return success({
      isReplaced: true,
      note: `${name} is replaced by the managed store, which speaks Redis 7.2. ${optOut}`,
    });

  const from = situation.databases.get(name);
  const major = version ?? from;
  const problem = from && majorProblemOf({ service: name, from, to: major! }, situation.mayUpgrade);
  if (problem) return failure(problem);

  return success({
    isReplaced: true,
    note: `${name} is replaced by managed PostgreSQL${major ? ` ${major}` : ''}. Its user is no superuser. ${optOut}`,
  });
}

function leftStoreText(name: string, engine: string, { convertedDatabases }: StoreSituation): string {
  const outcome = convertedDatabases.includes(name)
    ? 'without the commits since its conversion. Remove store: false or undo another change to that service'
    : 'that begins empty. Undo the change to that service';

  return `${name} has its data in the managed ${engine}, and would now be a container ${outcome}, or deploy with --leave-data`;
}

const optOut = 'To run the image instead: x-selfman: { store: false }';

/** Returns why the services must not follow the live ones: a replaced Redis seems to be renamed. */
export function renamedStoreProblem(
  services: readonly StoredService[],
  { live, mayLeaveData }: StoreSituation,
): string | undefined {
  const onlyIn = (some: readonly StoredService[], others: readonly StoredService[]): StoredService | undefined =>
    some.find(
      (one) => one.login !== undefined && kindOf(one) === 'redis' && others.every(({ name }) => name !== one.name),
    );

  const left = onlyIn(live, services);
  const empty = onlyIn(services, live);
  if (left === undefined || empty === undefined || mayLeaveData) return undefined;

  return `this release would leave the keys of ${left.name} behind, and start with an empty ${empty.name}. Keep the name, or deploy with --leave-data`;
}

/** After `--leave-data` a service has data in both places. Then the live release tells which counts. */
export function managedEngineOf(service: StoredService, situation: StoreSituation): string | undefined {
  const before = situation.live.find(({ name }) => name === service.name);
  if (before !== undefined) return storeKindOf(before);
  if (situation.convertedDatabases.includes(service.name)) return 'postgres';
  if (hasFolder(service, situation)) return undefined;

  return situation.databases.has(service.name) ? 'postgres' : undefined;
}

export function hasFolder(service: StoredService, { earlier, folders }: StoreSituation): boolean {
  const isSame = (one: StoredService): boolean =>
    one.name === service.name || volumesOf(one).some((name) => volumesOf(service).includes(name));
  return [service, ...earlier.filter(isSame)].some((one) => folders.includes(keeperOf(one)));
}

function reasonToStay(service: StoredService, situation: StoreSituation): string | undefined {
  const { engine, version } = service.replacement!;
  if (hasFolder(service, situation)) return 'its data is in a volume already';
  if (engine === 'redis' || situation.majors.some((major) => major === (version ?? major))) return undefined;

  return `no peer with enough disk space has PostgreSQL${version ? ` ${version}` : ''}`;
}
