import { setTimeout as pause } from 'node:timers/promises';
import type { RoutedPlan } from '../../../apps/hosting/document/index.ts';
import { type AnySet, type AppPlan, dataNameOf } from '../../../apps/hosting/index.ts';
import { assert, failure, type Result, success } from '../../../foundation/base/index.ts';
import { parsePolicy } from '../../../management/autopilot/document/index.ts';
import {
  type Changed,
  changeIdBytes,
  hasFinishedRound,
  type ImageChange,
  isInProgress,
  isRollingOut,
  isUnderWay,
  mustWaitFor,
  type OperationReport,
  outcomeIsOpen,
  progressOfRestore,
} from '../../../management/httpApi/index.ts';
import { withFailure } from '../../../peer/maintenance/index.ts';
import type { LongOperations, Submitter } from '../../../peer/process/longOperations/index.ts';
import type { RestoreTarget } from '../../../peer/process/points/index.ts';
import { idOfRestore } from '../../../peer/process/workflows/index.ts';
import {
  appName,
  cart,
  databaseName,
  jobName,
  previewName,
  storeName,
  wikiDataName,
  wikiName,
  wikiPlan,
} from '../applications.ts';
import type { HostingWorld } from '../hostingWorld.ts';
import { followMs, rebootMsMax } from '../limits.ts';
import { hashOfPackage, type PackageKind } from '../peer/programModel.ts';
import type { SimulatedPeer } from '../peer/simulatedPeer.ts';

/** `open`: the operator has pressed Ctrl-C, or lost contact. `refused`: a peer has answered the request with an error. */
export type Outcome =
  { readonly kind: 'done' | 'open' } | { readonly kind: 'refused' | 'failed'; readonly reason: string };

const by = 'an operator';
/** The requester of the commands with `--without-point`. */
export const hastyOperator = 'a hasty operator';

type Progress = Result<'running' | 'done', string>;

/** The commands of the CLI without HTTP: each sends one request, and then follows the progress. */
export class Commands {
  readonly #world: HostingWorld;
  readonly #endMs: number;
  /** The requester of deployments and of the restores of the application. */
  readonly #changer: { readonly by: string; readonly mayLackPoint?: true };

  /** The operator presses Ctrl-C after `patienceMs`. `isHasty`: with `--without-point`. */
  constructor(world: HostingWorld, patienceMs: number, isHasty = false) {
    this.#changer = isHasty ? { by: hastyOperator, mayLackPoint: true } : { by };
    this.#world = world;
    this.#endMs = performance.now() + patienceMs;
  }

  setPolicy(text: string): Promise<Outcome> {
    const values = parsePolicy(text);
    assert(values.ok, 'the policy of a simulation is valid');

    return this.#send(({ policy }) => policy.write(text, values.value));
  }

  /** `backups now`. */
  backUp(): Promise<Outcome> {
    return this.#send(
      ({ backups }) => backups.repository.beginRound(),
      (dueMs) =>
        this.#follow(async ({ backups }) => {
          const report = await backups.report();
          if (!report.ok || report.value!.dueMs! < dueMs) return success('running');

          const { parts, dueMs: currentMs } = report.value!;
          return success(parts.every((part) => hasFinishedRound(part, currentMs!)) ? 'done' : 'running');
        }),
    );
  }

  /** It does not follow the upgrade, which takes minutes. */
  upgrade(kind: PackageKind, allowsDowntime: boolean): Promise<Outcome> {
    const hash = hashOfPackage(kind);

    return this.#send(async ({ maintenance }) => {
      const begun = await maintenance.upgrades.begin({ hash, version: kind, mayFetch: false, allowsDowntime });
      if (begun.ok) maintenance.packages.add(hash, new TextEncoder().encode(kind));

      return begun;
    });
  }

  cancelUpgrade(id: string): Promise<Outcome> {
    return this.#send(async ({ maintenance }) => {
      const changed = await maintenance.upgrades.change(id, (upgrade) => withFailure(upgrade, `${by} cancelled it`));

      return changed === undefined ? failure(outcomeIsOpen) : success(changed);
    });
  }

  deploy(plan: AppPlan): Promise<Outcome> {
    const client = this.#client();
    const deployment = { ...deploymentOf(plan), ...this.#changer };

    // The images of a plan with a volume are pinned already.
    return this.#send(
      ({ apps }) =>
        this.#world.hasVolume ? apps.admin.deploy(appName, deployment) : apps.deploy(appName, deployment, client),
      (release) => this.#followRollout({ release }),
    );
  }

  /** `deploy --data-from shop --expires`. It follows the copy of the data. */
  deployPreview(plan: AppPlan, lifeMs: number): Promise<Outcome> {
    const client = this.#client();
    const secrets = { values: { LEVEL: 'debug' }, isAdmin: true };
    const deployment = { ...deploymentOf(plan), secrets, preview: { lifeMs, dataFrom: appName } };

    const request = async ({ apps, operations }: SimulatedPeer): Promise<Result<string | undefined, string>> => {
      const deployed = await apps.deploy(previewName, deployment, client);
      if (!deployed.ok) return deployed;

      const source = await operations.awaitedSourceOf(previewName);
      return source === undefined ? success(undefined) : operations.copyData(source, previewName, by);
    };

    return this.#send(request, async (id) => (id === undefined ? { kind: 'done' } : this.#followWorkflow(id)));
  }

  /** Its image is pinned already, because the world has no registry. */
  deployWiki(): Promise<Outcome> {
    return this.#send(
      ({ apps }) => apps.admin.deploy(wikiName, deploymentOf(wikiPlan())),
      (release) => this.#followRollout({ release }, wikiName),
    );
  }

  setSecret(value: string): Promise<Outcome> {
    const request = { values: { LEVEL: value }, isAdmin: true, by, id: this.#world.random.hex(2 * changeIdBytes) };
    const waiter = { ...this.#client(), mayWait: () => false };

    return this.#change(({ apps }) => apps.setSecrets(appName, request, waiter));
  }

  rollback(): Promise<Outcome> {
    return this.#change(({ apps }) => apps.admin.rollback(appName, undefined, by, true));
  }

  change(what: 'start' | 'stop' | 'restart'): Promise<Outcome> {
    return this.#change(({ apps: { lifecycle } }) =>
      what === 'stop' ? lifecycle.stop(appName, by) : lifecycle[what](appName),
    );
  }

  scale(count: number): Promise<Outcome> {
    return this.#change(({ apps }) => apps.admin.scale(appName, 'web', { min: count, max: count }));
  }

  setPaused(isPaused: boolean): Promise<Outcome> {
    return this.#change(({ apps }) => apps.setPaused(appName, 'web', isPaused));
  }

  runJob(): Promise<Outcome> {
    return this.#change(({ apps }) => apps.lifecycle.runJob(appName, jobName, by));
  }

  /** `atMs`: in milliseconds since 1970. `onBegun` gets the id of the restore. */
  restore(kind: 'database' | 'folder', atMs: number, onBegun?: (id: string) => void): Promise<Outcome> {
    const name = kind === 'database' ? databaseName : wikiDataName;

    return this.#send<AnySet>(
      ({ data: { admin } }) => admin[kind === 'database' ? 'restore' : 'restoreFolder'](name, { atMs }, { by }),
      (set) => {
        const id = idOfRestore(set)!;
        onBegun?.(id);

        return this.#follow(async ({ data }) => {
          const reports = await data.admin.list();
          if (!reports.ok) return success('running');

          const report = reports.value.find((one) => one.kind === kind && dataNameOf(one.app, one.service) === name);
          return progressOfRestore(report!, id);
        });
      },
    );
  }

  restoreStore(part: 'store' | 'component', atMs: number): Promise<Outcome> {
    const target = part === 'store' ? { store: storeName } : { from: cart, to: cart };

    return this.#submit((operations, client) => operations.restoreStore({ store: storeName, atMs, target }, client));
  }

  takePoint(): Promise<Outcome> {
    return this.#submit((operations, client) => operations.takePoint(appName, undefined, client));
  }

  /** `deploy --rehearse`, or with `isUpgrade` `deploy --upgrade-postgres`. */
  rehearse(plan: AppPlan, isUpgrade = false): Promise<Outcome> {
    const begin = async ({ apps, operations: { updates } }: SimulatedPeer): Promise<Result<string, string>> => {
      const before = this.#world.app(appName)!;
      const draft = await apps.admin.draft(before, deploymentOf(plan));
      if (!draft.ok) return draft;
      if (!isUpgrade) return updates.rehearse({ app: appName, content: draft.value }, by);

      const begun = await updates.upgrade(appName, { content: draft.value, before }, by);
      return begun.ok ? success(begun.value!) : begun;
    };

    return this.#send(begin, (id) => this.#followWorkflow(id));
  }

  /** `updates check`, and `updates rehearse`, which is cancelled. The world has no model for the copy of a volume. */
  findUpdate(): Promise<Outcome> {
    return this.#send(async ({ operations }) => {
      await operations.updates.check(appName);
      const begun = await operations.updates.rehearse({ app: appName, changes: await changesAt(operations) }, by);
      if (!begun.ok) return begun;

      const report = { id: begun.value, app: appName, kind: 'rehearsal', title: '', state: 'running' } as const;
      return operations.cancel(report, { by, isAdmin: true, mayAbandon: false });
    });
  }

  /** `updates apply --accept-unknown`. */
  applyUpdate(): Promise<Outcome> {
    return this.#submit(async (operations) => operations.updates.apply(appName, await changesAt(operations), by, true));
  }

  /** `apps restore --point` or `--at`, or `rollback --with-data`. */
  restoreApp(target: RestoreTarget): Promise<Outcome> {
    return this.#submit((operations, client) =>
      operations.restoreApp(appName, target, true, { ...client, ...this.#changer }),
    );
  }

  /** `selfman proxy`, through which the operator writes rows until Ctrl-C, or for `ms`. */
  openSession(ms: number): Promise<Outcome> {
    let endMs = Math.min(this.#endMs, performance.now() + ms);
    const end = (): void => {
      endMs = performance.now();
    };

    return this.#send(async ({ apps, programs }) => {
      const session = await apps.sessions.open(appName, 'a connection of selfman proxy was open', end);
      if (!session.ok) return session;

      await programs?.write({ kind: 'session' }, () => performance.now() < endMs);
      await pause(Math.max(0, endMs - performance.now()));
      session.value();
      return session;
    });
  }

  convert(): Promise<Outcome> {
    return this.#submit((operations, client) => operations.convertDatabase(wikiName, 'db', client));
  }

  /** `restore --take-over`, from the model of a lost system. */
  recover(): Promise<Outcome> {
    const command = { address: '/backups', password: 'key', printedBy: 'lost', allowsMissing: false, isTakeover: true };

    return this.#submit((operations, client) => operations.recover(command, client));
  }

  /** Drains a machine, and then restarts it. After Ctrl-C or a failure the operator undoes the drain. */
  async drain(): Promise<Outcome> {
    const { machines, random } = this.#world;
    const machine = random.pick(machines);
    const upgrade = this.#world.upgrade();
    if (upgrade && isUnderWay(upgrade)) return { kind: 'refused', reason: 'an upgrade is under way' };

    const left = pause(Math.max(0, this.#endMs - performance.now()), undefined);
    const outcome = await Promise.race([machine.request(({ maintenance }) => maintenance.drain.run()), left]);
    if (outcome?.kind !== 'drained') {
      await machine.request(({ maintenance }) => maintenance.drain.undo());
      return outcome === undefined ? { kind: 'open' } : { kind: 'refused', reason: outcome.reason };
    }

    machine.crash();
    await pause(random.below(rebootMsMax));
    machine.start();
    return { kind: 'done' };
  }

  /** Moves the primary of the database, without a loss. */
  lead(peer: string): Promise<Outcome> {
    return this.#send(({ data }) => data.admin.lead(databaseName, peer, false));
  }

  setDomains(domains: readonly string[]): Promise<Outcome> {
    const change = (plan: RoutedPlan) =>
      success({ ...plan, services: plan.services.map((one) => (one.name === 'web' ? { ...one, domains } : one)) });

    return this.#change(({ apps }) => apps.admin.changeDomains(appName, change, true, by));
  }

  removePreview(): Promise<Outcome> {
    return this.#send(({ apps }) => apps.remove(previewName, by));
  }

  /** `choose` gets the operations in progress. */
  cancel(
    choose: (all: readonly OperationReport[]) => OperationReport | undefined,
    mayAbandon: boolean,
  ): Promise<Outcome> {
    return this.#send(async ({ operations }) => {
      const all = await operations.list();
      if (!all.ok) return all;

      const chosen = choose(all.value.filter(isInProgress));
      return chosen ? operations.cancel(chosen, { by, isAdmin: true, mayAbandon }) : failure('nothing is in progress');
    });
  }

  /** Returns a client that leaves when the operator presses Ctrl-C. */
  #client() {
    const left = new AbortController();
    const ignore = async (): Promise<void> => undefined;
    setTimeout(() => left.abort(), this.#endMs - performance.now());

    return { by, left: left.signal, print: ignore, say: ignore };
  }

  #submit(begin: (operations: LongOperations, client: Submitter) => Promise<Result<string, string>>): Promise<Outcome> {
    const client = this.#client();

    return this.#send(
      ({ operations }) => begin(operations, client),
      (id) => this.#followWorkflow(id),
    );
  }

  #followWorkflow(id: string): Promise<Outcome> {
    return this.#follow(async ({ operations }) => {
      const report = await operations.workflows.read(id);
      if (!report.ok || isInProgress(report.value!)) return success('running');

      return report.value!.state === 'done' ? success('done') : failure(report.value!.problem!);
    });
  }

  #change(request: (peer: SimulatedPeer) => Promise<Result<Changed, string>>): Promise<Outcome> {
    return this.#send(request, (changed) => this.#followRollout(changed));
  }

  async #followRollout({ release }: Changed, name = appName): Promise<Outcome> {
    if (release === undefined) return { kind: 'done' };

    return this.#follow(async ({ apps }) => {
      const reports = await apps.list();
      const app = reports.ok ? reports.value.find((one) => one.name === name) : undefined;
      if (app === undefined || (app.rollout?.to === release && isRollingOut(app))) return success('running');

      return app.release === release ? success('done') : failure(app.rollout?.reason || 'it was replaced');
    });
  }

  async #send<T>(
    request: (peer: SimulatedPeer) => Promise<Result<T, string>>,
    follow?: (response: T) => Promise<Outcome>,
  ): Promise<Outcome> {
    let response = await this.#ask(request);
    for (; response?.ok === false && response.error.startsWith(mustWaitFor); response = await this.#ask(request)) {
      if (performance.now() > this.#endMs) break;
      await pause(followMs);
    }

    if (response === undefined || (!response.ok && response.error.startsWith(outcomeIsOpen))) return { kind: 'open' };
    if (!response.ok) return { kind: 'refused', reason: response.error };

    return follow?.(response.value) ?? { kind: 'done' };
  }

  async #follow(read: (peer: SimulatedPeer) => Promise<Progress>): Promise<Outcome> {
    for (; performance.now() < this.#endMs; await pause(followMs)) {
      const progress = await this.#ask(read);
      if (progress?.ok === false) return { kind: 'failed', reason: progress.error };
      if (progress?.value === 'done') return { kind: 'done' };
    }

    return { kind: 'open' };
  }

  async #ask<T>(request: (peer: SimulatedPeer) => Promise<T>): Promise<T | undefined> {
    const { machines, random } = this.#world;
    const running = machines.filter(({ isRunning }) => isRunning);

    return running.length === 0 ? undefined : random.pick(running).request(request);
  }
}

async function changesAt({ updates }: LongOperations): Promise<readonly ImageChange[]> {
  const found = await updates.changesOf({ app: appName });

  return found.ok ? found.value.changes : [];
}

function deploymentOf(plan: AppPlan) {
  return { plan, packed: Buffer.from(JSON.stringify(plan)), build: '', mayLeaveData: false, by };
}
