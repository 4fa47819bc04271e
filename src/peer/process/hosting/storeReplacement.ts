import {
  chooseStore,
  releaseOf,
  renamedStoreProblem,
  roomBytesMin,
  type StoreSituation,
  withReplacements,
} from '../../../apps/hosting/index.ts';
import { kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { unreachable } from '../core/recordStore.ts';
import { printLine } from '../runtime/index.ts';
import { withImageDatabases } from './imageDatabases.ts';
import type { Completion } from './planCompletion.ts';

/** Replaces the containers for which a managed store can stand in, and prints each decision. */
export async function withManagedStores(
  planned: readonly StoredService[],
  completion: Completion,
): Promise<Result<readonly StoredService[], string>> {
  const situation = await situationOf(planned, completion);
  if (situation === undefined) return failure(unreachable);

  const withDatabases = await withImageDatabases(planned, situation, completion);
  if (!withDatabases.ok) return withDatabases;

  const services = withDatabases.value;
  const chosen: StoredService[] = [];
  for (const service of services.filter((one) => kindOf(one) === 'container')) {
    const choice = chooseStore(service, situation);
    if (!choice.ok) return choice;

    if (choice.value.isReplaced) chosen.push(service);
    if (choice.value.note !== undefined) await printLine(completion.client, choice.value.note);
  }

  const replaced = withReplacements(services, chosen);
  const problem = renamedStoreProblem(replaced, situation);
  return problem === undefined ? success(replaced) : failure(problem);
}

async function situationOf(
  services: readonly StoredService[],
  { app, store, data, mayLeaveData, deployment }: Completion,
): Promise<StoreSituation | undefined> {
  const [apps, sets] = await Promise.all([store.apps(), data.list()]);
  if (apps === undefined || !sets.ok) return undefined;

  const known = apps.find(({ name }) => name === app);
  const own = sets.value.filter((one) => one.app === app);
  const isNewDatabase = ({ name, replacement }: StoredService): boolean =>
    replacement?.engine === 'postgres' && own.every(({ service }) => service !== name);
  const hosts = services.some(isNewDatabase)
    ? await data.survey((some) => some.some(({ majors }) => majors.length > 0))
    : [];

  return {
    live: (known && releaseOf(known, known.live)?.services) ?? [],
    earlier: known?.releases.flatMap((release) => release.services) ?? [],
    folders: own.flatMap(({ kind, service }) => (kind === 'folder' ? service : [])),
    databases: new Map(own.filter(({ kind }) => kind === 'database').map(({ service, major }) => [service, major!])),
    imageDatabases: own.flatMap(({ hasImage, service }) => (hasImage ? service : [])),
    convertedDatabases: own.flatMap(({ isConverted, service }) => (isConverted ? service : [])),
    majors: hosts.flatMap(({ majors, freeBytes }) => (freeBytes > roomBytesMin ? majors : [])),
    mayLeaveData,
    mayUpgrade: deployment.mayUpgrade,
  };
}
