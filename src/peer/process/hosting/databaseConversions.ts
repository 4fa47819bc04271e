import { hash } from 'node:crypto';
import { deployedServerProblem } from '../../../apps/hosting/document/index.ts';
import {
  type App,
  type AppPlacements,
  convertedRecord,
  type Database,
  type DatabaseConversion,
  dataNameOf,
  deletedKeptMs,
  idOfRecord,
  idOfSet,
  isRestoring,
  isRollingOut,
  type KeptFiles,
  type PinnedImage,
  type Release,
  releaseOf,
  runOf,
  serversOf,
  withConvertedDatabase,
} from '../../../apps/hosting/index.ts';
import { keeperOf, kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { conversionStopMsMax } from '../core/limits.ts';
import type { RecordTransaction } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { foreignSecret, type SecretSeal } from '../core/secretSeal.ts';
import { poll } from '../core/timeLimit.ts';
import { newDataId } from '../data/index.ts';
import type { HostRunner } from '../runtime/index.ts';
import { type Client, printLine } from '../runtime/index.ts';
import type { AppAdmin } from './appAdmin.ts';
import { tryServer } from './serverTrial.ts';

export interface DatabaseConversionHost {
  readonly root: Root;
  readonly runner: HostRunner;
  readonly admin: AppAdmin;
  readonly seal: SecretSeal;
  /** Makes this peer read the records at once. */
  changed(): void;
}

/** The records on which a conversion depends. */
interface Source {
  readonly app: App;
  readonly release: Release;
  readonly service: StoredService;
  readonly folder: KeptFiles;
  readonly placed: AppPlacements | undefined;
  /** The id that the database would get. */
  readonly id: string;
}

const { apps, data, placements } = systemRecords;

/** Turns containers of PostgreSQL whose folders this peer holds into managed databases (PG-17). */
export class DatabaseConversions {
  readonly #host: DatabaseConversionHost;
  /** The applications with a conversion in progress. */
  readonly #running = new Set<string>();

  constructor(host: DatabaseConversionHost) {
    this.#host = host;
  }

  isConverting(app: string): boolean {
    return this.#running.has(app);
  }

  async convert(app: string, service: string, client: Client): Promise<Result<unknown, string>> {
    if (this.isConverting(app)) return failure(`a conversion of ${app} is in progress`);

    this.#running.add(app);
    return this.#convert(app, service, client).finally(() => this.#running.delete(app));
  }

  async #convert(name: string, service: string, client: Client): Promise<Result<unknown, string>> {
    const { root, admin } = this.#host;
    if (!(await reachesLevel(root, levelFor.imageDatabases)))
      return failure('this needs the current version on all peers. Upgrade them first');

    const source = await this.#read(name, service);
    if (!source.ok) return source;

    await printLine(client, 'Testing the image');
    const image = await this.#tryImage(source.value, client);
    if (!image.ok) return image;

    const wasStopped = source.value.app.isStopped;
    await printLine(client, `Stopping ${name}`);
    const stopped = await admin.change(name, 'stop');
    const done = stopped.ok ? await this.#convertStopped(source.value, image.value, client) : stopped;

    // A conversion that succeeds starts it in its last transaction.
    if (!done.ok && !wasStopped) await admin.change(name, 'start');
    return done;
  }

  async #convertStopped(before: Source, image: PinnedImage, client: Client): Promise<Result<unknown, string>> {
    const { runner } = this.#host;
    const source = await this.#whenStopped(before, client);
    if (!source.ok) return source;

    const { app, release, service, folder } = source.value;
    if (release.number !== before.release.number) return failure(`${app.name} was deployed meanwhile`);

    const architecture = runner.data.report?.architecture;
    if (architecture === undefined) return failure('the runner of this peer does not answer: try again');

    const name = dataNameOf(app.name, service.name);
    const ids = { id: source.value.id, lineage: newDataId() };
    const record = convertedRecord(folder, { name, ...ids, major: image.postgres!.major, architecture });

    const conversion: DatabaseConversion = {
      service,
      image,
      isManageable: (other, its) => this.#problemOf(other, its) === undefined,
    };
    const run = runOf(
      app,
      release,
      { id: `run-${record.lineage}`, command: '', keeper: keeperOf(service) },
      service.name,
    );
    const server = serversOf(withConvertedDatabase(app, conversion)).find((one) => one.service === service.name)!;

    const copied = await runner.convertDatabase({ ...run, uses: [] }, server, record, client);
    return copied.ok ? this.#commit(before, record, conversion) : copied;
  }

  /** Returns the records once no peer runs the container, or is about to. */
  async #whenStopped({ app, service }: Source, { left }: Client): Promise<Result<Source, string>> {
    const found = await poll(async () => {
      const source = left.aborted ? failure('the client has left') : await this.#read(app.name, service.name);
      return source.ok && this.#isInUse(source.value) ? undefined : source;
    }, service.stopMs + conversionStopMsMax);

    return found ?? failure(`its container does not stop, or a command still runs. selfman apps ${app.name} shows why`);
  }

  #isInUse({ app, service, placed }: Source): boolean {
    const { runner } = this.#host;
    const local = runner.report.instances.filter((one) => one.app === app.name);
    if (!app.isStopped || runner.hasCommandOf(app.name)) return true;

    return [...local, ...(placed?.instances ?? [])].some((one) => one.service === service.name);
  }

  /** PG-17: one transaction adds the database and changes the releases, unless the volume may have changed. */
  async #commit(before: Source, record: Database, conversion: DatabaseConversion): Promise<Result<unknown, string>> {
    const { name, isStopped } = before.app;

    const done = await this.#host.root.records.transact(async (tx) => {
      const source = await readSource(tx, name, before.service.name);
      if (source.ok && !this.#isInUse(source.value) && source.value.id === record.id) {
        tx.put(data.at(idOfRecord(record)), record);
        tx.put(apps.at(name), { ...withConvertedDatabase(source.value.app, conversion), isStopped });
        return success(undefined);
      }

      const deleted = { kind: 'deleted', id: record.id, name: record.name } as const;
      const existing = await tx.get(data.at(idOfRecord(record)));
      if (existing === undefined) tx.put(data.at(idOfRecord(deleted)), deleted, { expiresAfterMs: deletedKeptMs });

      return failure(`${name} was started or changed meanwhile, or its folder has moved`);
    });

    this.#host.changed();
    return done.ok ? done.value : failure(`${done.error}. selfman apps data shows whether it was converted`);
  }

  async #read(app: string, service: string): Promise<Result<Source, string>> {
    const read = await this.#host.root.records.transact((tx) => readSource(tx, app, service));
    const source = read.ok ? read.value : read;
    if (!source.ok) return source;

    const { folder, release } = source.value;
    if (this.#host.runner.data.folders?.[folder.name] !== 'primary')
      return failure('this peer does not hold its folder. selfman apps data shows whether that is available');

    const problem = this.#problemOf(source.value.service, release);
    return problem === undefined ? source : failure(problem);
  }

  #problemOf(service: StoredService, release: Release): string | undefined {
    const secrets = this.#secretsOf(release);

    return secrets === undefined ? foreignSecret : deployedServerProblem(service, release.services, secrets);
  }

  /** Returns undefined if this peer cannot open them. */
  #secretsOf({ secrets }: Release): ReadonlyMap<string, string> | undefined {
    const { seal } = this.#host;
    const sealed = Object.entries(secrets);
    if (sealed.some(([, value]) => value !== '' && !seal.canOpen(value))) return undefined;

    return new Map(sealed.map(([name, value]) => [name, value && seal.open(value)]));
  }

  /** The trial takes the image that has written the files, wherever its tag has moved since. */
  async #tryImage({ app, release, service }: Source, client: Client): Promise<Result<PinnedImage, string>> {
    const container = service.container!;
    const pinned = container.image!;
    const secrets = this.#secretsOf(release)!;

    const request = { app: app.name, container, pinned, secretOf: (name: string) => secrets.get(name) };
    const trial = await tryServer(this.#host.runner, request, client.left);
    if (!trial.ok) return trial;

    const { postgres, trialFailure } = trial.value;
    return trialFailure === undefined ? success({ ...pinned, postgres }) : failure(trialFailure.reason);
  }
}

async function readSource(tx: RecordTransaction, name: string, serviceName: string): Promise<Result<Source, string>> {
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
