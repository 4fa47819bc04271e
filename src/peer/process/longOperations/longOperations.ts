import { type AnySet, dataNameOf, isDataSet, noPlacements, partsOfDataName } from '../../../apps/hosting/index.ts';
import { failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import type { Settings } from '../../../management/autopilot/index.ts';
import {
  isInProgress,
  isUnderWay,
  type OperationReport,
  restoreWaitMsMax,
  type UpgradeReport,
} from '../../../management/httpApi/index.ts';
import { systemRecords } from '../../../store/records/index.ts';
import type { LocalStores } from '../changeLog/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { type RecordTransaction, unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import type { SecretSeal } from '../core/secretSeal.ts';
import type { HostedData } from '../data/index.ts';
import type { HostedApps } from '../hosting/index.ts';
import {
  appRestore,
  type Changer,
  GuardWork,
  pointSweepMs,
  RestorePoints,
  type RestoreTarget,
  restorePoint,
  sweepPoints,
} from '../points/index.ts';
import type { MaintenanceTerm } from '../records/index.ts';
import {
  type RecoveryCommand,
  type RecoveryHost,
  type RecoveryInput,
  recoveryInputOf,
  totalRecovery,
} from '../recovery/index.ts';
import {
  appOfStore,
  componentRestore,
  type RestoreRequest,
  type StoreBackups,
  storeRestore,
} from '../storeRestore/index.ts';
import {
  databaseUpgrade,
  rehearsal,
  UpdateAdmin,
  type UpdateHost,
  type UpdateParts,
  update,
} from '../updates/index.ts';
import {
  type Cancellation,
  operationsOn,
  pendingOperations,
  readAppState,
  reportOfWorkflow,
  type Waiter,
  Workflows,
  waitProblemOf,
  whenFree,
} from '../workflows/index.ts';
import { cancelRecorded } from './cancellation.ts';
import { readSource } from './conversionSource.ts';
import { type ConversionRunner, databaseConversion } from './databaseConversion.ts';
import { dataCopy } from './dataCopy.ts';

export interface LongOperationsInit {
  readonly peer: string;
  readonly root: Root;
  readonly apps: HostedApps;
  readonly data: HostedData;
  readonly seal: SecretSeal;
  readonly backups: StoreBackups;
  readonly localStores: LocalStores;
  readonly runner: ConversionRunner | undefined;
  readonly recovery: Omit<RecoveryHost, 'root' | 'seal' | 'apps' | 'data'>;
  readonly updates: UpdateHost & { settings(): Settings };
}

/** The client of a request that begins a workflow. */
export interface Submitter extends Omit<Waiter, 'mayWait'>, Changer {}

type Begun = Promise<Result<string, string>>;

const { apps, data, endedWorkflows, pendingChanges, placements, repository, upgrade, workflows } = systemRecords;

/** All workflows. The generic test takes each of them through its faults. */
function definitionsOf(init: LongOperationsInit, ofUpdates: UpdateParts, points: () => RestorePoints) {
  const { root, apps: hosted, seal, runner, recovery } = init;
  const { changed } = ofUpdates;
  const { admin } = init.data;
  const ofStores = storePartsOf(init);

  return {
    storeRestore: storeRestore(ofStores),
    componentRestore: componentRestore(ofStores),
    databaseConversion: databaseConversion({ records: root.records, seal, runner }),
    dataCopy: dataCopy({ ...ofStores, data: admin, points }),
    recovery: totalRecovery({ ...recovery, root, seal, apps: hosted, data: admin }),
    restorePoint: restorePoint({ ...ofStores, changed }),
    appRestore: appRestore({ ...ofStores, data: admin, seal, changed }),
    rehearsal: rehearsal(ofUpdates),
    update: update(ofUpdates),
    databaseUpgrade: databaseUpgrade(ofUpdates),
  };
}

function storePartsOf({ root, apps: hosted, backups, localStores }: LongOperationsInit) {
  const hasStoreEpochs = (): Promise<boolean> => reachesLevel(root, levelFor.storeEpochs);
  const parts = { root, bridge: root.bridge, apps: hosted, backups, localStores };

  return { ...parts, hasStoreEpochs, lacksPeer: () => lacksPeer(root) };
}

async function lacksPeer(root: Root): Promise<boolean> {
  return (await root.state()).view?.peers.some(({ status }) => status !== 'alive' && status !== 'left') ?? true;
}

/** Begins workflows, and lists and cancels the long operations of all kinds. The methods that begin one return its id. */
export class LongOperations {
  readonly workflows: Workflows;
  readonly points: RestorePoints;
  readonly guardWork: GuardWork;
  readonly updates: UpdateAdmin;
  readonly #init: LongOperationsInit;
  readonly #definitions: ReturnType<typeof definitionsOf>;
  #sweepTimer: NodeJS.Timeout | undefined;

  constructor(init: LongOperationsInit) {
    this.#init = init;
    const { peer, root } = init;
    const changed = (): void => this.#changed();
    const points = (): RestorePoints => this.points;
    const parts = { ...storePartsOf(init), ...init.updates, data: init.data.admin, seal: init.seal, points, changed };
    this.#definitions = definitionsOf(init, parts, points);
    this.workflows = new Workflows({ peer, root, all: Object.values(this.#definitions), changed });

    const ofPoints = { root, workflows: this.workflows, definitions: this.#definitions };
    this.points = new RestorePoints({
      ...ofPoints,
      seal: init.seal,
      listBackups: () => init.data.admin.listBackups(),
      changed,
    });
    this.guardWork = new GuardWork({ ...ofPoints, lacksPeer: () => lacksPeer(root) });
    this.updates = new UpdateAdmin({ ...ofPoints, parts, settings: init.updates.settings });
  }

  /** Lets this peer own workflows, and sweep the restore points while it is the manager. */
  start(manager: Pick<MaintenanceTerm, 'acquire'>): void {
    const sweep = async (): Promise<void> => {
      const fenced = await manager.acquire();
      if (fenced !== undefined) await sweepPoints(fenced, this.#init.root);
    };

    this.workflows.start();
    this.#sweepTimer = setInterval(sweep, pointSweepMs).unref();
  }

  stop(): void {
    clearInterval(this.#sweepTimer);
    this.workflows.stop();
  }

  takePoint(app: string, note: string | undefined, { by, ...client }: Submitter): Begun {
    const begin = (): Begun =>
      this.points.take({ app, cause: 'request', title: note ?? 'on request', awaits: 'all' }, by);

    return whenFree(begin, { ...client, mayWait: () => true });
  }

  restoreApp(app: string, target: RestoreTarget, isAdmin: boolean, client: Submitter): Begun {
    const begin = (): Begun => this.points.restore(app, target, client, isAdmin);

    return whenFree(begin, { ...client, mayWait: (waitedMs) => waitedMs < restoreWaitMsMax });
  }

  /** Restores an application under the name of a new one. */
  async restoreAppAs(from: string, to: string, target: RestoreTarget, isAdmin: boolean, by: string): Begun {
    const plan = await this.points.createCopy(from, to, target, by, isAdmin);
    if (!plan.ok) return plan;

    const begun = await this.workflows.begin(this.#definitions.dataCopy, { from, to, plan: plan.value }, by);
    return begun.ok ? begun : failure(`${begun.error}. If ${to} gets no data, remove it: selfman apps remove ${to}`);
  }

  restoreStore({ store, atMs, target }: RestoreRequest, client: Submitter): Begun {
    const { by } = client;
    const { storeRestore: whole, componentRestore: one } = this.#definitions;
    const begin = (): Begun =>
      'store' in target
        ? this.points.after('restore', target.store, client, () =>
            this.workflows.begin(whole, { from: store, to: target.store, atMs }, by),
          )
        : this.workflows.begin(one, { store, ...target, atMs }, by);

    const isStopped = async (): Promise<boolean> => {
      const app = await this.#init.root.records.get(apps.at(appOfStore('store' in target ? target.store : store)));
      return app.ok && app.value?.isStopped === true;
    };

    return whenFree(begin, { ...client, mayWait: (waitedMs) => waitedMs < restoreWaitMsMax || isStopped() });
  }

  convertDatabase(app: string, service: string, client: Submitter): Begun {
    const begin = async (): Begun => {
      const read = await this.#init.root.records.transact(async (tx) => {
        const problem = waitProblemOf(await readAppState(tx, app), 'data');
        return problem === undefined ? readSource(tx, app, service) : failure(problem);
      });
      const source = read.ok ? read.value : failure(unreachable);
      if (!source.ok) return source;

      const input = { app, service, folder: source.value.folder.name };
      const convert = (): Begun => this.workflows.begin(this.#definitions.databaseConversion, input, client.by);
      return this.points.after('conversion', dataNameOf(app, service), client, convert);
    };

    return whenFree(begin, { ...client, mayWait: () => true });
  }

  /** Returns the application whose data a new one still waits for. */
  async awaitedSourceOf(name: string): Promise<string | undefined> {
    const app = await this.#init.root.records.get(apps.at(name));

    return app.ok && app.value?.awaitsData ? app.value.dataFrom : undefined;
  }

  copyData(from: string, to: string, by: string): Begun {
    return this.workflows.begin(this.#definitions.dataCopy, { from, to }, by);
  }

  /** A command that is repeated gets the id of its recovery, while that runs or if no command has seen it succeed. */
  async recover(command: RecoveryCommand, { by, ...client }: Submitter): Begun {
    const { root, seal } = this.#init;
    const input = recoveryInputOf(command, seal);

    const begin = async (): Begun => {
      const earlier = await root.records.transact((tx) => recoveryFor(tx, input.request));
      if (!earlier.ok) return failure(unreachable);

      return earlier.value === undefined
        ? this.workflows.begin(this.#definitions.recovery, input, by)
        : success(earlier.value);
    };

    return whenFree(begin, { ...client, mayWait: () => true });
  }

  /** Each user may read the result. */
  async listWorkflows(): Promise<Result<readonly OperationReport[], string>> {
    const found = await this.#init.root.records.list(workflows);

    if (!found.ok) return found;

    return success([...found.value.values()].map((one) => this.workflows.withoutDetails(reportOfWorkflow(one))));
  }

  /** Returns those in progress and the last that have ended, the oldest first. */
  async list(): Promise<Result<readonly OperationReport[], string>> {
    const { records } = this.#init.root;

    // In this order, a workflow that ends meanwhile is in one of the two lists.
    const active = await records.list(workflows);
    const [ended, known, placed, stored, upgrading, pending] = await Promise.all([
      ...([records.list(endedWorkflows), records.list(apps), records.list(placements)] as const),
      ...([records.list(data), records.get(upgrade), records.list(pendingChanges)] as const),
    ]);
    if (!active.ok || !ended.ok || !known.ok || !placed.ok || !stored.ok || !upgrading.ok || !pending.ok)
      return failure(unreachable);

    const sets = [...stored.value.values()].filter(isDataSet);
    const appOf = ({ name }: AnySet): string => partsOfDataName(name).app;
    const ofApps = [...new Set([...known.value.keys(), ...sets.map(appOf)])].flatMap((name) => {
      const own = { app: known.value.get(name), placed: placed.value.get(name) ?? noPlacements };
      return operationsOn({ name, ...own, sets: sets.filter((set) => appOf(set) === name), workflows: [] });
    });

    const running = [...active.value.values()].filter(({ id }) => !ended.value.has(id)).map(reportOfWorkflow);
    const all = [
      ...ofApps,
      ...[...pending.value].flatMap(([app, changes]) => pendingOperations(app, changes, Date.now())),
      ...running,
      ...ended.value.values(),
      ...(upgrading.value ? [reportOfUpgrade(upgrading.value)] : []),
    ];
    return success(all.sort((a, b) => (a.beganMs ?? 0) - (b.beganMs ?? 0)));
  }

  /** It takes effect at once, and waits for no peer. */
  async cancel({ id, app, kind }: OperationReport, request: Cancellation): Promise<Result<undefined, string>> {
    const { root } = this.#init;
    if (app === undefined) return failure('an upgrade is cancelled with selfman upgrade --cancel');

    const endsRun = kind === 'run' || kind === 'deployment' || kind === 'rollback';
    if (endsRun && !(await reachesLevel(root, levelFor.workflows)))
      return failure('some peers run an earlier version. Upgrade them first');

    const done = await root.records.transact(async (tx) => {
      const workflow = await tx.get(workflows.at(id));
      if (workflow !== undefined) return this.workflows.cancel(tx, workflow, request);

      const state = await readAppState(tx, app);
      const all = [...operationsOn(state), ...pendingOperations(app, state.pending ?? [], Date.now())];
      const operation = all.find((one) => one.id === id && isInProgress(one));
      return operation === undefined ? 'it has ended already' : cancelRecorded(tx, state, operation, request);
    });
    this.#changed();

    if (!done.ok) return done;
    return done.value === undefined ? success(undefined) : failure(done.value);
  }

  #changed(): void {
    const { root, data: hosted } = this.#init;

    root.send(root.apps.reconcile);
    hosted.changed();
  }
}

async function recoveryFor(tx: RecordTransaction, request: string): Promise<string | undefined> {
  const all = [...(await tx.list(workflows)).values()];
  const running = all.find(({ kind, input }) => kind === 'recovery' && (input as RecoveryInput).request === request);
  if (running !== undefined) return running.id;

  const { recovery } = (await tx.get(repository)) ?? {};
  const ended = recovery?.request === request ? await tx.get(endedWorkflows.at(recovery.workflow!)) : undefined;
  return ended?.state === 'done' ? ended.id : undefined;
}

function reportOfUpgrade(record: UpgradeReport): OperationReport {
  const { id, version, startedAtMs: beganMs, phase, reason: problem, peers } = record;
  const origin = { id, kind: 'upgrade', title: `the upgrade to ${version}`, beganMs, problem } as const;
  if (!isUnderWay(record)) return { ...origin, state: phase === 'done' ? 'done' : 'failed' };

  const step = phase === 'reverting' ? 'returns to the old version' : 'restarts the peers';
  return { ...origin, state: 'running', step, peer: peers.find(({ state }) => state === 'restarting')?.name };
}
