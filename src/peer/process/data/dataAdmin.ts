import { randomBytes } from 'node:crypto';
import {
  type AnySet,
  type AppPlan,
  checkLeftData,
  type chooseFolderBackup,
  commonBuildOf,
  copiesWanted,
  type Database,
  type DataPeerReport,
  dataKindOf,
  dataNameOf,
  dataPeersKnownMs,
  dataSpecsOf,
  deletedKeptMs,
  idOfRecord,
  isDataSet,
  isOnlyCopy,
  type KeptFiles,
  missingExtensions,
  type PostgresOptions,
  roomBytesMin,
  servedKindOf,
  storesIn,
  surveyMs,
  usedStoresOf,
} from '../../../apps/hosting/index.ts';
import { isImageDatabase, keeperOf, kindOf, type StoredService } from '../../../apps/hosting/service/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import type { DataReport } from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { surveyMsMax } from '../core/limits.ts';
import { unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { poll } from '../core/timeLimit.ts';
import { storesWithKeys } from '../records/index.ts';
import type { SystemRepository } from '../repository/index.ts';
import { beginRestore, type DatabaseRestoreRequest } from './databaseRestore.ts';
import { type DataSnapshot, dataReports, isUsed } from './dataReports.ts';
import { beginFolderRestore, type FolderRestoreRequest } from './folderRestore.ts';
import { imageProblem, optionsProblem } from './postgresCheck.ts';
import { leftAlone, promoted } from './promotion.ts';
import { claimProblemOf, isBegunBy, type Requester, restoreOriginOf } from './requester.ts';
import { converting, keepLimitWarnings, newFolderWarning, volumeLevelProblem } from './volumeChecks.ts';

export interface DataAdminHost {
  readonly root: Root;
  readonly repository: SystemRepository;
  members(): Promise<readonly string[]>;
  backupFolder(): Promise<string | undefined>;
  requiresStandby(): boolean;
  /** Makes this peer read the records at once. */
  changed(): void;
  /** An operator has replaced a primary that was down. */
  onFailover(set: AnySet): void;
}

type Change = (set: AnySet, snapshot: DataSnapshot) => Result<AnySet | undefined, string>;

interface ChangeOptions {
  readonly prefersUsed?: boolean;
  /** The change needs the claim on the application. */
  readonly claimant?: Requester;
}

export function newDataId(): string {
  return randomBytes(6).toString('hex');
}

export function inUseText(name: string): string {
  return `${name} is in use. Remove the application, or deploy it without that service, first`;
}

const packages = 'apt install postgresql, or apk add postgresql';

/** The operations of operators on databases and kept folders. */
export class DataAdmin {
  readonly #host: DataAdminHost;

  constructor(host: DataAdminHost) {
    this.#host = host;
  }

  async list(): Promise<Result<readonly DataReport[], string>> {
    const snapshot = await this.#read();
    return snapshot === undefined ? failure(unreachable) : success(dataReports(snapshot));
  }

  /** Returns the names of the data whose only current copy is on a peer. */
  async onlyOn(peer: string): Promise<readonly string[]> {
    const { sets = [], hosts } = (await this.#read()) ?? {};
    return sets.filter((set) => isOnlyCopy(set, peer, (other) => hosts!.has(other))).map(({ name }) => name);
  }

  /** KEEP-3: whether a peer is still the primary of a copied folder, which would wait for it. */
  async holdsFolder(peer: string): Promise<boolean> {
    const { sets = [] } = (await this.#read()) ?? {};

    return sets.some((set) => set.kind === 'folder' && set.primary === peer && !set.isNew);
  }

  /** Fails if the peers cannot run the data of a plan. Returns a warning if some cannot; empty if all can. */
  async check(app: string, { services }: AppPlan, mayUpgrade?: boolean): Promise<Result<string, string>> {
    const { root } = this.#host;
    if (!services.some(dataKindOf)) return success(keepLimitWarnings(app, services, []).join('\n'));

    if (!(await reachesLevel(root, levelFor.dataTier)))
      return failure('postgres and keep need version 0.4.0 on all peers. Upgrade them first');

    if (services.some(({ postgres }) => postgres) && !(await reachesLevel(root, levelFor.repository)))
      return failure('version, extensions and settings need version 0.5.0 on all peers. Upgrade them first');

    const { sets = [], hosts } = (await this.#read()) ?? {};
    const created: StoredService[] = [];
    for (const service of services.filter((one) => kindOf(one) === 'postgres')) {
      const name = dataNameOf(app, service.name);
      const database = sets.find((set): set is Database => set.kind === 'database' && set.name === name);
      const problem = isImageDatabase(service)
        ? imageProblem(service, database, await this.#surveyOnce())
        : database && optionsProblem(service, database, [...hosts!.values()], mayUpgrade);
      if (problem !== undefined) return failure(problem);
      if (database === undefined && !isImageDatabase(service)) created.push(service);
    }

    const ofDatabases = created.length === 0 ? success('') : await this.#checkNewDatabases(created);
    const folders = services.filter((one) => dataKindOf(one) === 'folder').map((one) => dataNameOf(app, keeperOf(one)));
    const exists = (name: string): boolean => sets.some((set) => set.kind !== 'database' && set.name === name);
    if (!ofDatabases.ok) return ofDatabases;

    const ofFolders = !folders.every(exists) && newFolderWarning(await this.#surveyOnce(), await this.#allowsVolumes());
    return success(
      [ofDatabases.value, ofFolders, ...keepLimitWarnings(app, services, sets)].filter(Boolean).join('\n'),
    );
  }

  async #allowsVolumes(): Promise<boolean> {
    return (await this.#host.root.state()).versions.level >= levelFor.volumes;
  }

  async #checkNewDatabases(services: readonly StoredService[]): Promise<Result<string, string>> {
    const hosts = await this.survey((some) => some.some(({ majors }) => majors.length > 0));
    if (hosts.length === 0)
      return failure(
        `no peer has reported within ${surveyMsMax / 60_000} minutes whether it has PostgreSQL. Check selfman status and the logs of the peers`,
      );

    const lacking = hosts.filter(({ majors }) => majors.length === 0).map(({ peer }) => peer);
    const able = hosts.filter(({ majors }) => majors.length > 0);
    const advice = `PostgreSQL 13 or later is missing on ${lacking.join(', ')}, or has failed its self-test (selfman machine check). Install it there (${packages})`;
    if (able.length === 0) return failure(advice);

    const roomy = able.filter(({ freeBytes }) => freeBytes > roomBytesMin);
    if (roomy.length === 0) return failure('no peer with PostgreSQL has 1 GB of free disk space');

    const [problem] = services.flatMap((service) => optionsProblem(service, undefined, roomy) ?? []);
    if (problem !== undefined) return failure(problem);

    const isScarce = able.length < copiesWanted;
    const silent = (await this.#host.members()).filter((name) => !hosts.some(({ peer }) => peer === name));
    const warnings = new Set([
      isScarce && lacking.length > 0 && `${advice}, so that the database gets more copies.`,
      isScarce &&
        silent.length > 0 &&
        `It is not known yet whether PostgreSQL is on ${silent.join(', ')}. The database needs it there for more copies.`,
      ...services.map(({ postgres }) => fewCopiesWarning(able, postgres)),
    ]);
    return success([...warnings].filter(Boolean).join(' '));
  }

  /** Returns notes about the data that a plan leaves behind, or fails if a service with data seems to be renamed. */
  async checkLeft(name: string, plan: AppPlan, mayLeave: boolean): Promise<Result<readonly string[], string>> {
    const [app, snapshot] = await Promise.all([this.#host.root.records.get(systemRecords.apps.at(name)), this.#read()]);
    if (!app.ok || snapshot === undefined) return failure(unreachable);
    if (app.value === undefined) return success([]);

    const leavesStore = usedStoresOf(app.value).some((store) => !storesIn(name, plan).includes(store));
    const stores = leavesStore ? await storesWithKeys(this.#host.root, name) : success([]);
    if (!stores.ok) return stores;

    const sets = snapshot.sets
      .filter((set) => set.kind === 'database' || !set.isNew || (set.kind === 'volume' && set.former))
      .map((set) => ({ kind: servedKindOf(set), name: set.name }));
    const existing = [...sets, ...stores.value.map((store) => ({ kind: 'store', name: store }) as const)];

    return checkLeftData(app.value, plan, existing, mayLeave);
  }

  /** Waits for all peers, or for a while if one with PostgreSQL has reported. On a busy machine a runner starts slowly. */
  async survey(isEnough: (hosts: readonly DataPeerReport[]) => boolean): Promise<readonly DataPeerReport[]> {
    const endMs = performance.now() + surveyMsMax;
    for (;;) {
      const hosts = await this.#surveyOnce();
      const isComplete = hosts.length >= (await this.#host.members()).length;
      if (isComplete || isEnough(hosts) || performance.now() > endMs) return hosts;
    }
  }

  /** Peers report only while there is data, or a survey. */
  async #surveyOnce(): Promise<readonly DataPeerReport[]> {
    const survey = { kind: 'survey' } as const;
    await this.#host.root.records.put(systemRecords.data.at(idOfRecord(survey)), survey, { expiresAfterMs: surveyMs });
    this.#host.changed();

    let hosts: readonly DataPeerReport[] = [];
    await poll(async () => {
      hosts = [...((await this.#read())?.hosts.values() ?? [])];
      return hosts.length === (await this.#host.members()).length || undefined;
    }, 2 * dataPeersKnownMs);

    return hosts;
  }

  /** Moves the primary of a database or a volume. `mayLose`: a copy takes over at once, whatever it lacks. */
  async lead(name: string, peer: string, mayLose: boolean): Promise<Result<AnySet, string>> {
    let termBefore: number | undefined;
    const led = await this.#change(name, (set, { hosts }) => {
      termBefore = set.term;
      return promoted(set, { peer, mayLose, lineage: newDataId() }, hosts);
    });

    // A database that has given up commits is recorded by its new primary.
    const isFailover = led.ok && led.value.term !== termBefore;
    if (isFailover && (led.value.kind === 'folder' || led.value.origin === '')) this.#host.onFailover(led.value);
    return led;
  }

  /** Lets a primary whose writes wait go on without a standby, until one follows again. */
  leadAlone(name: string, peer: string): Promise<Result<AnySet, string>> {
    return this.#change(name, (set, { hosts }) => leftAlone(set, peer, hosts));
  }

  /** Begins to restore a database. It serves until the restored copy is ready. */
  async restore(name: string, request: DatabaseRestoreRequest, requester: Requester): Promise<Result<AnySet, string>> {
    const { root } = this.#host;
    const isPlain = request.atMs !== undefined && (request.snapshot ?? request.from) === undefined;
    if (!isPlain && !(await reachesLevel(root, levelFor.repository)))
      return failure('this restore needs version 0.5.0 on all peers. Upgrade them first');

    const repository = await root.records.get(systemRecords.repository);
    if (!repository.ok) return repository;

    const origin = await restoreOriginOf(root, requester);
    const { address, isRehearsal } = repository.value ?? {};
    const known = { lineage: newDataId(), hasRepository: address !== undefined, isRehearsal, origin };
    const begin: Change = (set, snapshot) => {
      if (set.kind !== 'database') return failure(`${name} is a folder. Use --folder`);

      // A workflow may upgrade what it has restored.
      const isNextStep = request.upgradesTo !== undefined && set.restore?.upgradesTo === undefined;
      if (isBegunBy(set, requester) && !isNextStep) return success(set);

      return beginRestore(set, { ...request, ...known }, snapshot);
    };

    return this.#change(name, begin, { claimant: requester });
  }

  /** Begins to restore a folder. It serves until the restored files are verified. */
  async restoreFolder(
    name: string,
    request: FolderRestoreRequest,
    requester: Requester,
  ): Promise<Result<KeptFiles, string>> {
    const host = {
      ...this.#host,
      read: () => this.#read(),
      survey: () => this.survey(({ length }) => length > 0),
      newId: newDataId,
      allowsVolumes: () => this.#allowsVolumes(),
    };
    const begun = await beginFolderRestore(host, name, request, requester);
    this.#host.changed();

    return begun;
  }

  /** Returns undefined without a readable repository. */
  async listBackups(): Promise<Parameters<typeof chooseFolderBackup>[1] | undefined> {
    const listed = await this.#host.repository.list();

    return listed.ok ? listed.value : undefined;
  }

  /** Begins to convert a copied folder to a volume. Its services stop until that has ended. */
  async convert(name: string, claimant: Requester): Promise<Result<AnySet, string>> {
    return (await this.#allowsVolumes()) ? this.#change(name, converting, { claimant }) : failure(volumeLevelProblem);
  }

  /** Deletes data that no application has, on all peers. Backups stay. */
  delete(name: string): Promise<Result<AnySet, string>> {
    return this.#change(
      name,
      (set, { specs }) => (isUsed(set, specs) ? failure(inUseText(name)) : success(undefined)),
      { prefersUsed: false },
    );
  }

  /** Returns the changed record, or the deleted one. A name may have a database and a folder, of which one is in use. */
  async #change(
    name: string,
    change: Change,
    { prefersUsed = true, claimant }: ChangeOptions = {},
  ): Promise<Result<AnySet, string>> {
    const snapshot = await this.#read();
    if (snapshot === undefined) return failure(unreachable);

    const named = snapshot.sets.filter((set) => set.name === name);
    const candidates = named.filter((set) => isUsed(set, snapshot.specs) === prefersUsed);

    // A deletion takes the outdated volume before the database that was converted from it.
    const found = candidates.find((set) => set.kind !== 'database' || !set.isConverted) ?? candidates[0] ?? named[0];
    const unknown = failure(`there is no database or folder ${name}. selfman apps data lists them`);
    if (found === undefined) return unknown;

    const record = systemRecords.data.at(idOfRecord(found));
    const done = await this.#host.root.records.transact(async (tx) => {
      const set = (await tx.get(record)) as AnySet | undefined;
      if (set === undefined) return unknown;

      const obstacle = claimant && (await claimProblemOf(tx, name, claimant));
      if (obstacle !== undefined) return failure(obstacle);

      const specs = [...(await tx.list(systemRecords.apps)).values()].flatMap(dataSpecsOf);
      const changed = change(set, { ...snapshot, specs });
      if (!changed.ok) return changed;

      const deleted = { kind: 'deleted', id: set.id, name } as const;
      if (changed.value !== undefined) tx.put(record, changed.value);
      else {
        tx.delete(record);
        tx.put(systemRecords.data.at(idOfRecord(deleted)), deleted, { expiresAfterMs: deletedKeptMs });
      }

      return success(changed.value ?? set);
    });

    this.#host.changed();
    return done.ok ? done.value : done;
  }

  /** Returns undefined while the store is unreachable. */
  async #read(): Promise<DataSnapshot | undefined> {
    const { records } = this.#host.root;
    const found = await records.list(systemRecords.data);
    if (!found.ok) return undefined;

    const all = [...found.value.values()];
    if (all.length === 0) return { sets: [], hosts: new Map(), specs: [], backupFolder: undefined };

    const [apps, members, backupFolder] = await Promise.all([
      ...([records.list(systemRecords.apps), this.#host.members(), this.#host.backupFolder()] as const),
    ]);
    if (!apps.ok) return undefined;

    return {
      sets: all.filter(isDataSet),
      hosts: new Map(
        all.flatMap((one) => (one.kind === 'peer' && members.includes(one.peer) ? [[one.peer, one]] : [])),
      ),
      specs: [...apps.value.values()].flatMap(dataSpecsOf),
      backupFolder,
      requiresStandby: this.#host.requiresStandby(),
    };
  }
}

/** Says which peers with PostgreSQL cannot hold a copy of a new database; empty if enough can. One must have room. */
function fewCopiesWarning(hosts: readonly DataPeerReport[], options: PostgresOptions | undefined): string {
  const roomy = hosts.filter(({ freeBytes }) => freeBytes > roomBytesMin);
  const { major, architecture, able } = commonBuildOf(roomy, options)!;
  if (able.length >= Math.min(copiesWanted, hosts.length)) return '';

  const needOf = (host: DataPeerReport): string => {
    if (host.architecture !== architecture) return `the architecture ${architecture}`;
    if (!host.majors.includes(major)) return `PostgreSQL ${major}`;

    const [missing] = missingExtensions(host, major, options?.extensions);
    return missing === undefined ? '1 GB of free disk space' : `the extension ${missing}`;
  };
  const needs = hosts.filter((host) => !able.includes(host)).map((host) => `${host.peer} needs ${needOf(host)}`);
  return `The database gets only ${able.length} of ${copiesWanted} copies. For another one, ${needs.slice(0, copiesWanted).join(', or ')}.`;
}
