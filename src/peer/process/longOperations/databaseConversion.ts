import { deployedServerProblem } from '../../../apps/hosting/document/index.ts';
import {
  convertedRecord,
  type Database,
  type DatabaseConversion,
  dataNameOf,
  deletedKeptMs,
  idOfRecord,
  type PinnedImage,
  type Release,
  runOf,
  serversOf,
  withConvertedDatabase,
} from '../../../apps/hosting/index.ts';
import { keeperOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { conversionBreakMsMax, conversionStopMsMax } from '../core/limits.ts';
import type { RecordStore, RecordTransaction } from '../core/recordStore.ts';
import { foreignSecret, type SecretSeal } from '../core/secretSeal.ts';
import { poll } from '../core/timeLimit.ts';
import { newDataId } from '../data/index.ts';
import { tryServer } from '../hosting/index.ts';
import type { HostRunner } from '../runtime/index.ts';
import { addStop, type CommitContext, type RunContext, removeStop, type Workflow } from '../workflows/index.ts';
import { readSource, type Source } from './conversionSource.ts';

export type ConversionRunner = Pick<HostRunner, 'data' | 'report' | 'hasCommandOf' | 'runJob' | 'convertDatabase'>;

export interface ConversionParts {
  readonly records: RecordStore;
  readonly seal: SecretSeal;
  /** Missing if this peer runs no applications. */
  readonly runner: ConversionRunner | undefined;
}

/** `folder`: the name of the data with the files of the service. */
export interface ConversionInput {
  readonly app: string;
  readonly service: string;
  readonly folder: string;
}

interface State {
  /** The live release, and its image after the trial. */
  readonly release: number;
  readonly image: PinnedImage;
  /** The ids under which attempts may have left files. */
  readonly ids: readonly string[];
  readonly database: Database;
}

type Run = RunContext<ConversionInput, State>;
type Commit = CommitContext<ConversionInput, State>;

const { apps, data } = systemRecords;

/** PG-17: turns a container of PostgreSQL into a managed database. It runs on the peer that holds the folder. */
export function databaseConversion(parts: ConversionParts): Workflow<ConversionInput, State> {
  const work = new Conversion(parts);

  return {
    kind: 'database-conversion',
    version: 1,
    breakMsMax: conversionBreakMsMax,
    describe: ({ app, service }) => ({ app, title: `the conversion of ${dataNameOf(app, service)}` }),
    canRunHere: ({ folder }) => parts.runner?.data.folders?.[folder] === 'primary',
    steps: [
      { text: 'tests the image', run: (context) => work.tryImage(context) },
      { text: 'stops the application', commit: stopApp, undo: startApp },
      {
        text: 'copies and verifies the database',
        run: (context) => work.copy(context),
        commit: (tx, context) => work.replace(tx, context),
        undo: async (tx, context) => discardAttempts(tx, context, context.state.ids ?? []),
      },
    ],
  };
}

async function stopApp(tx: RecordTransaction, { id, by, input: { app, service }, say }: Commit): Promise<void> {
  const reason = `${dataNameOf(app, service)} is being converted`;

  if (await addStop(tx, app, { owner: id, by, reason })) say(`Stopping ${app}`);
}

async function startApp(tx: RecordTransaction, { id, input, say }: Commit): Promise<void> {
  const outcome = await removeStop(tx, input.app, id);

  if (outcome !== undefined) say(outcome);
}

/** The peers remove all files with a deleted id. */
function discardAttempts(tx: RecordTransaction, { input }: Commit, ids: readonly string[]): void {
  for (const id of ids) {
    const deleted = { kind: 'deleted', id, name: dataNameOf(input.app, input.service) } as const;
    tx.put(data.at(idOfRecord(deleted)), deleted, { expiresAfterMs: deletedKeptMs });
  }
}

class Conversion {
  readonly #parts: ConversionParts;

  constructor(parts: ConversionParts) {
    this.#parts = parts;
  }

  /** The trial takes the image that has written the files, wherever its tag has moved since. */
  async tryImage(context: Run): Promise<Partial<State>> {
    const { app, release, service } = await this.#read(context);
    const container = service.container!;
    const pinned = container.image!;
    const secrets = this.#secretsOf(release)!;
    await context.say('Testing the image');

    const request = { app: app.name, container, pinned, secretOf: (name: string) => secrets.get(name) };
    const trial = await tryServer(this.#runner, request, context.signal);
    if (!trial.ok) throw new Error(trial.error);

    const { postgres, trialFailure } = trial.value;
    if (trialFailure !== undefined) throw new Error(trialFailure.reason);

    return { release: release.number, image: { ...pinned, postgres } };
  }

  async copy(context: Run): Promise<Partial<State>> {
    const { state, signal, save, say } = context;
    const { app, release, service, folder, id } = await this.#whenStopped(context);
    if (release.number !== state.release) throw new Error(`${app.name} has got another release meanwhile`);

    const architecture = this.#runner.data.report?.architecture;
    if (architecture === undefined) throw new Error('the runner of this peer does not answer: try again');

    await save({ ids: [...new Set([...(state.ids ?? []), id])] });

    const identity = { name: dataNameOf(app.name, service.name), id, lineage: newDataId() };
    const database = convertedRecord(folder, { ...identity, major: state.image!.postgres!.major, architecture });
    const command = { id: `run-${database.lineage}`, command: '', keeper: keeperOf(service) };
    const source = { ...runOf(app, release, command, service.name), uses: [] };
    const converted = withConvertedDatabase(app, this.#conversionOf(service, state));
    const server = serversOf(converted).find((one) => one.service === service.name)!;

    const onLine = (line: string): void => void say(line).catch(() => undefined);
    const copied = await this.#runner.convertDatabase(source, server, database, onLine, signal);
    if (!copied.ok) throw new Error(copied.error);

    return { database };
  }

  /** One transaction adds the database and changes the releases, unless the volume may have changed. */
  async replace(tx: RecordTransaction, context: Commit): Promise<void> {
    const { input, state } = context;
    const database = state.database!;
    const source = await readSource(tx, input.app, input.service);
    if (!source.ok || source.value.id !== database.id || this.#isInUse(source.value))
      throw new Error(`${input.app} was changed meanwhile, or its folder has moved`);

    const { app, service } = source.value;
    tx.put(data.at(idOfRecord(database)), database);
    tx.put(apps.at(app.name), withConvertedDatabase(app, this.#conversionOf(service, state)));

    discardAttempts(
      tx,
      context,
      state.ids!.filter((id) => id !== database.id),
    );
    await startApp(tx, context);
  }

  /** Only a peer with a runner owns this workflow. */
  get #runner(): ConversionRunner {
    return this.#parts.runner!;
  }

  #conversionOf(service: StoredService, { image }: Partial<State>): DatabaseConversion {
    return { service, image: image!, isManageable: (other, its) => this.#problemOf(other, its) === undefined };
  }

  /** Returns the records once no peer runs the container, or is about to. */
  async #whenStopped(context: Run): Promise<Source> {
    const { service } = await this.#read(context);
    const found = await poll(async () => {
      const source = await this.#read(context);
      return this.#isInUse(source) ? undefined : source;
    }, service.stopMs + conversionStopMsMax);

    if (found !== undefined) return found;
    throw new Error(
      `its container does not stop, or a command still runs. selfman apps ${context.input.app} shows why`,
    );
  }

  #isInUse({ app, service, placed }: Source): boolean {
    const local = this.#runner.report.instances.filter((one) => one.app === app.name);
    if (!app.isStopped || this.#runner.hasCommandOf(app.name)) return true;

    return [...local, ...(placed?.instances ?? [])].some((one) => one.service === service.name);
  }

  /** While the store is unreachable it waits, until its lease ends. */
  async #read({ input, requireLease }: Run): Promise<Source> {
    const source = await poll(async () => {
      requireLease();

      const read = await this.#parts.records.transact((tx) => readSource(tx, input.app, input.service));
      return read.ok ? read.value : undefined;
    }, Infinity);
    if (!source!.ok) throw new Error(source!.error);

    const { folder, service, release } = source!.value;
    if (this.#runner.data.folders?.[folder.name] !== 'primary') throw new Error('its folder has moved to another peer');

    const problem = this.#problemOf(service, release);
    if (problem !== undefined) throw new Error(problem);

    return source!.value;
  }

  #problemOf(service: StoredService, release: Release): string | undefined {
    const secrets = this.#secretsOf(release);

    return secrets === undefined ? foreignSecret : deployedServerProblem(service, release.services, secrets);
  }

  /** Returns undefined if this peer cannot open them. */
  #secretsOf({ secrets }: Release): ReadonlyMap<string, string> | undefined {
    const { seal } = this.#parts;
    const sealed = Object.entries(secrets);
    if (sealed.some(([, value]) => value !== '' && !seal.canOpen(value))) return undefined;

    return new Map(sealed.map(([name, value]) => [name, value && seal.open(value)]));
  }
}
