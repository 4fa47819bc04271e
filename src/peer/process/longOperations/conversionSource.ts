import { hash } from 'node:crypto';
import {
  type App,
  type AppPlacements,
  dataNameOf,
  idOfRecord,
  idOfSet,
  isRestoring,
  isRollingOut,
  type KeptFiles,
  type Release,
  releaseOf,
} from '../../../apps/hosting/index.ts';
import { keeperOf, kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import { newDataId } from '../data/index.ts';

/** The records on which a conversion depends. */
export interface Source {
  readonly app: App;
  readonly release: Release;
  readonly service: StoredService;
  readonly folder: KeptFiles;
  readonly placed: AppPlacements | undefined;
  /** The id that the database would get. */
  readonly id: string;
}

const { apps, data, placements } = systemRecords;

export async function readSource(
  tx: RecordTransaction,
  name: string,
  serviceName: string,
): Promise<Result<Source, string>> {
  const [app, placed] = await Promise.all([tx.get(apps.at(name)), tx.get(placements.at(name))]);
  const release = app && releaseOf(app, app.live);
  if (app === undefined || release === undefined) return failure(`${name} has no live release. selfman apps lists all`);
  if (isRollingOut(app)) return failure(`a rollout of ${name} is in progress`);

  const service = release.services.find((one) => one.name === serviceName);
  if (service === undefined) return failure(`${name} has no service ${serviceName}`);
  if (kindOf(service) === 'postgres') return failure('it is a managed database already');
  if (kindOf(service) !== 'container' || service.keep === undefined) return failure('it is no container with a volume');

  const database = await tx.get(data.at(idOfSet('database', dataNameOf(name, serviceName))));
  if (database !== undefined)
    return failure(
      `it has an unused managed database too. To delete that: selfman apps delete-data ${name}.${serviceName}`,
    );

  const folder = (await tx.get(data.at(idOfSet('folder', dataNameOf(name, keeperOf(service)))))) as
    | KeptFiles
    | undefined;
  if (folder === undefined) return failure('it has no folder yet');
  if (isRestoring(folder)) return failure('its folder is being restored');

  const id = await unusedIdFor(tx, [folder.id, folder.term, folder.restore?.id, app.live, placed?.next]);
  return success({ app, release, service, folder, placed, id });
}

/**
 * Returns the id of the new database. It changes with each start of the container, and each move or restore of its
 * folder. A repetition after a crash has the same one, and so replaces the files of the interrupted attempt.
 */
async function unusedIdFor(tx: RecordTransaction, state: readonly unknown[]): Promise<string> {
  const id = hash('sha256', JSON.stringify(state)).slice(0, newDataId().length);

  // The counters begin again after the removal of an application, and peers remove all files with a deleted id.
  const isDeleted = (await tx.get(data.at(idOfRecord({ kind: 'deleted', id, name: '' })))) !== undefined;
  return isDeleted ? unusedIdFor(tx, [id]) : id;
}
