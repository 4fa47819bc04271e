import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type App,
  type AppPlan,
  type Assignment,
  dataNameOf,
  droppedAddresses,
  exposureWarnings,
  type Host,
  instanceDropsOf,
  type JobStatus,
  newApp,
  noPlacements,
  offlineProblem,
  type PlacedApp,
  type ReleaseContent,
  type RunnerReport,
  removalOf,
  unusedText,
} from '../../../apps/hosting/index.ts';
import type { StoredService } from '../../../apps/hosting/service/index.ts';
import { attempt, failure, levelFor, type Result, success } from '../../../foundation/base/index.ts';
import { publishFileSync } from '../../../foundation/disk/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import type { LoopReport } from '../../../management/autopilot/index.ts';
import type { AppReport, AppSetup, Changed } from '../../../management/httpApi/index.ts';
import { deployKeyFile } from '../../folder/index.ts';
import { CertificateController, CertificateRecords } from '../certificates/index.ts';
import { reachesLevel } from '../core/featureLevel.ts';
import { deployKeyMsMax, deployKeyRetryMs, orphanSweepMs, previewSweepMs, reportMsMax } from '../core/limits.ts';
import { recordClientOf, unreachable } from '../core/recordStore.ts';
import type { Root } from '../core/root.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import type { HostedData } from '../data/index.ts';
import type { Owners } from '../disk/index.ts';
import { DnsLoop, type DnsRecord, noDnsRecord } from '../dns/index.ts';
import { PreviewRemoval, type PreviewRequest, Previews } from '../previews/index.ts';
import type { MaintenanceTerm } from '../records/index.ts';
import type { AppRuntime, HostRunner } from '../runtime/index.ts';
import { AppStore, type Client, printLine } from '../runtime/index.ts';
import { GeneratedSecrets } from '../secrets/index.ts';
import { Turn, type Waiter, whenFree } from '../workflows/index.ts';
import { AppAdmin, type CommandRequest, type Deployment, type SecretChanges, updatedMeanwhile } from './appAdmin.ts';
import { AppLifecycle } from './appLifecycle.ts';
import { AppRemoval, removalNotesOf } from './appRemoval.ts';
import { appReports } from './appReports.ts';
import { AppSessions } from './appSessions.ts';
import { setupOf, withFormerDomains } from './appSetup.ts';
import { DomainAdmin } from './domainAdmin.ts';
import { withImages } from './imagePinning.ts';
import { readLostPoints } from './lostPoints.ts';
import { OrphanedFiles } from './orphanedFiles.ts';
import { type Completion, completePlan, withKeptPriority } from './planCompletion.ts';
import { buildRelease } from './releaseBuild.ts';
import { removeRestoreFences } from './restoreFence.ts';
import { ServiceTunnels } from './serviceTunnels.ts';
import { completeWithUpdates } from './updatedImages.ts';

/** The release that a deployment would make, and the application when its images were chosen. */
export interface Draft {
  readonly content: ReleaseContent;
  readonly before: App;
}

export interface DeployOptions {
  /** Secrets that the application gets first, and whether an administrator sets them. */
  readonly secrets?: { readonly values: SecretChanges; readonly isAdmin: boolean } | undefined;
  /** The command that builds the files; empty: none. */
  readonly build: string;
  readonly mayLeaveData: boolean;
  readonly preview?: PreviewRequest;
  /** The login is only for some applications, so it must not displace others. */
  readonly keepsPriority?: boolean;
  /** It takes the images of its file, although an update has replaced or rejected them. */
  readonly hasExactImages?: boolean;
}

export interface SecretsRequest {
  readonly values: SecretChanges;
  readonly isAdmin: boolean;
  /** The requester. */
  readonly by: string;
  readonly id?: string | undefined;
}

/** The applications, as one peer runs them and shows them to operators. */
export class HostedApps {
  readonly admin: AppAdmin;
  readonly lifecycle: AppLifecycle;
  readonly removal: AppRemoval;
  readonly domains: DomainAdmin;
  readonly generated: GeneratedSecrets;
  readonly tunnels: ServiceTunnels;
  readonly sessions: AppSessions;
  readonly certificates: CertificateRecords;
  /** Missing if this peer runs no applications. */
  readonly runner: HostRunner | undefined;
  readonly #previews: Previews;
  readonly #previewRemoval: PreviewRemoval;
  readonly #previewTimer: NodeJS.Timeout;
  readonly #runtime: AppRuntime;
  readonly #root: Root;
  readonly #store: AppStore;
  readonly #certificateController: CertificateController | undefined;
  readonly #dns: DnsLoop | undefined;
  readonly #data: HostedData;
  readonly #sweepTimer: NodeJS.Timeout | undefined;
  #handedOver: Promise<void> | undefined;
  #isOver = false;

  constructor(runtime: AppRuntime, root: Root, manager: MaintenanceTerm, log: Log, data: HostedData) {
    this.#data = data;
    const { runner, seal } = runtime;
    this.runner = runner;
    this.#runtime = runtime;
    this.#root = root;
    this.#store = new AppStore(root.records, async () => (await root.state()).view);
    const onChange = (): void => root.send(root.apps.reconcile);
    this.admin = new AppAdmin(this.#store, seal, onChange, async () => (await root.state()).versions.level);
    this.sessions = new AppSessions(root.records);
    this.lifecycle = new AppLifecycle(this.#store, onChange, (stores) => removeRestoreFences(root.bridge, stores));
    this.removal = new AppRemoval({
      store: this.#store,
      data,
      newerSecretsOf: (app, release) => this.admin.newerSecretsOf(app, release),
      changed: onChange,
    });
    this.domains = new DomainAdmin(this.#store, onChange);
    this.generated = new GeneratedSecrets(this.#store, seal);
    this.tunnels = new ServiceTunnels(this.#store, runtime);
    this.certificates = new CertificateRecords(root.records, seal);
    this.#previews = new Previews(root);
    this.#previewRemoval = new PreviewRemoval(root, this.#store, log);
    this.#previewTimer = setInterval(async () => {
      const fenced = await manager.acquire();
      if (fenced !== undefined) await this.#previewRemoval.sweep(fenced);
    }, previewSweepMs).unref();
    if (runner === undefined) return;

    runner.open(this.#store, log);
    void this.#learnKey();

    const orphans = new OrphanedFiles(recordClientOf(root.recordBridge));
    const sweep = async (): Promise<void> => {
      if ((await manager.acquire()) === undefined) return;

      await this.removal.sweep();
      await orphans.sweep(() => this.#store.apps());
    };
    this.#sweepTimer = setInterval(sweep, orphanSweepMs).unref();

    this.#dns = new DnsLoop(root, manager);
    this.#dns.start();

    this.#certificateController = new CertificateController({
      records: this.certificates,
      log,
      apps: () => this.#store.apps(),
      dns: () => this.#dns?.names,
      manage: () => manager.acquire().then((fenced) => fenced && new CertificateRecords(fenced, seal)),
      use: (certificates, challenges) => runner.secure({ certificates, challenges }),
    });
  }

  get uploads(): AppRuntime['uploads'] {
    return this.#runtime.uploads;
  }

  /** Returns the state of the loops that decide about applications. */
  async loops(): Promise<readonly LoopReport[]> {
    if (this.#dns === undefined) return [];

    return [...(await this.#root.request(this.#root.apps.loops, {})), ...this.#dns.loops];
  }

  async readDns(): Promise<Result<DnsRecord, string>> {
    return this.#dns?.read() ?? success(noDnsRecord);
  }

  /** Returns the instances and traffic of this peer, and the jobs of all applications as it last read them. */
  async metrics(): Promise<
    Pick<RunnerReport, 'instances' | 'traffic' | 'refusals'> & { readonly jobs: readonly JobStatus[] }
  > {
    if (this.runner === undefined) return { instances: [], traffic: [], jobs: [] };
    return { ...this.runner.report, jobs: await this.#root.request(this.#root.apps.jobs, {}) };
  }

  /** Returns all applications with their instances, except the removed ones. */
  async list(): Promise<Result<readonly AppReport[], string>> {
    const [apps, placements, hosts, data, figures] = await Promise.all([
      ...([this.#store.apps(), this.#store.placements(), this.#store.hosts(), this.#data.admin.list()] as const),
      this.runner === undefined ? [] : this.#root.request(this.#root.apps.figures, {}),
    ]);
    if (apps === undefined || placements === undefined || hosts === undefined || !data.ok) return failure(unreachable);

    const present = apps.filter((app) => removalOf(app) === undefined);
    const lostPoints = await readLostPoints(this.#root, present);
    if (!lostPoints.ok) return lostPoints;

    return success(
      appReports({ apps: present, placements, hosts, figures, data: data.value, lostPoints: lostPoints.value }),
    );
  }

  async setupOf(name: string, baseDomain: string | undefined): Promise<Result<AppSetup, string>> {
    const apps = await this.#store.apps();
    if (apps === undefined) return failure(unreachable);

    const app = apps.find((one) => one.name === name) ?? newApp(name);
    const own = setupOf(app, baseDomain, this.#runtime.seal);
    const removal = removalOf(app);
    const setup = removal === undefined ? own : withFormerDomains(own, removal.former, apps);

    return success((await reachesLevel(this.#root, levelFor.deploySetup)) ? setup : { secrets: setup.secrets });
  }

  /** Returns what is known of the owners of files; nothing while the store is unreachable. */
  async owners(): Promise<Owners> {
    const found = await withTimeLimit(Promise.all([this.#store.apps(), this.#data.admin.list()]), reportMsMax);
    const [apps = [], data] = found ?? [];

    return { apps, data: data?.ok ? data.value : [] };
  }

  /** Returns the input of a placement; undefined if the store is unreachable. */
  async placements(): Promise<{ readonly apps: readonly PlacedApp[]; readonly hosts: readonly Host[] } | undefined> {
    const [apps, placements, hosts] = await Promise.all([
      this.#store.apps(),
      this.#store.placements(),
      this.#store.hosts(),
    ]);
    if (apps === undefined || placements === undefined || hosts === undefined) return undefined;

    return { hosts, apps: apps.map((app) => ({ app, placed: placements.get(app.name) ?? noPlacements })) };
  }

  /** Builds the files, if `build` says how, and deploys them. Returns the number of the release. */
  deploy(name: string, request: Deployment & DeployOptions, client: Client): Promise<Result<number, string>> {
    const turn = new Turn(this.#root, { app: name, kind: 'deployment', by: request.by, step: 'building' });

    return turn.during(() => this.deployInTurn(name, request, client, turn));
  }

  /** The same for a caller that has taken its turn before it had the files. */
  deployInTurn(
    name: string,
    request: Deployment & DeployOptions,
    client: Client,
    turn: Turn,
  ): Promise<Result<number, string>> {
    const left = AbortSignal.any([client.left, turn.signal]);

    return this.#deploy(name, { ...request, turn: turn.id }, { ...client, left }, turn);
  }

  /** Sets secrets in the order of their requests. `id`: see `TurnRequest`. */
  setSecrets(
    name: string,
    { values, isAdmin, by, id }: SecretsRequest,
    waiter: Waiter,
  ): Promise<Result<Changed, string>> {
    const turn = new Turn(this.#root, { app: name, kind: 'secrets', by, step: 'waiting', id });

    return turn.during(() => whenFree(() => this.admin.setSecrets(name, values, isAdmin, by, turn.id), waiter));
  }

  async #deploy(
    name: string,
    request: Deployment & DeployOptions,
    client: Client,
    turn: Turn,
  ): Promise<Result<number, string>> {
    const { plan, preview = {}, secrets } = request;
    const unused = await this.admin.check(name, plan, Object.keys(secrets?.values ?? {}));
    if (!unused.ok) return unused;

    const online = await this.#offlineProblemOf(name, plan, preview.dataFrom);
    if (online !== undefined) return failure(online);

    // The secrets of a deployment whose client leaves while it waits must not reach the next release.
    const free = secrets && (await this.#whenFree(() => this.admin.checkFree(name, turn.id), client, turn));
    if (free?.ok === false) return free;
    await turn.setStep('building');

    const marked = await this.#previews.mark(name, plan, preview);
    if (!marked.ok) return marked;

    const stored = secrets && (await this.admin.storeSecrets(name, secrets.values, secrets.isAdmin));
    if (stored?.ok === false) return stored;

    const generated = await this.generated.fill(name, plan);
    if (!generated.ok) return generated;
    if (generated.value.length > 0)
      await printLine(
        client,
        `Generated ${generated.value.join(', ')}. To see them: selfman secrets generated ${name}`,
      );

    for (;;) {
      const built = await this.#complete(name, request, unused.value, client);
      const released = built.ok ? await this.#release(name, built.value, client, turn) : built;
      if (released.ok || released.error !== updatedMeanwhile) return released;

      await printLine(client, `${name} was updated meanwhile. Choosing its images again.`);
    }
  }

  async #offlineProblemOf(name: string, plan: AppPlan, dataFrom: string | undefined): Promise<string | undefined> {
    const [apps, hosts = []] = await Promise.all([this.#store.apps(), this.#store.hosts()]);
    const source = dataFrom ?? apps?.find((app) => app.name === name)?.dataFrom;

    return source === undefined ? undefined : offlineProblem(plan, hosts);
  }

  /** Returns the release that a deployment would make of a live application. It changes only generated secrets. */
  async draft(name: string, request: Deployment & DeployOptions, client: Client): Promise<Result<Draft, string>> {
    const { plan, secrets } = request;
    const read = async () => (await this.#store.apps())?.find((app) => app.name === name && app.live !== 0);
    if ((await read()) === undefined) return failure(`${name} has no live release to compare this one with`);

    const unused = await this.admin.check(name, plan, Object.keys(secrets?.values ?? {}));
    if (!unused.ok) return unused;

    const generated = await this.generated.fill(name, plan);
    const built = generated.ok ? await this.#complete(name, request, unused.value, client) : generated;
    if (!built.ok) return built;

    const app = await read();
    if (app === undefined) return failure(unreachable);

    const content = await this.admin.draft(app, built.value, secrets?.values);
    return content.ok ? success({ content: content.value, before: built.value.before ?? app }) : content;
  }

  /** Pulls the images of the services that have none yet. */
  pullImages(name: string, plan: AppPlan, client: Client): Promise<Result<readonly StoredService[], string>> {
    const deployment = { plan, packed: new Uint8Array() };

    return withImages(plan.services, { ...this.#parts, app: name, deployment, mayLeaveData: false, client });
  }

  get #parts(): Pick<Completion, 'root' | 'runtime' | 'store' | 'data'> {
    return { root: this.#root, runtime: this.#runtime, store: this.#store, data: this.#data.admin };
  }

  /** Completes the plan, checks it against the data, and builds the files. `unused`: the secrets that it does not use. */
  async #complete(
    name: string,
    { build, mayLeaveData, keepsPriority, hasExactImages, ...sent }: Deployment & DeployOptions,
    unused: readonly string[],
    client: Client,
  ): Promise<Result<Deployment, string>> {
    const before = (await this.#store.apps())?.find((app) => app.name === name);
    const completion = { ...this.#parts, app: name, deployment: sent, mayLeaveData, client };
    const plan = await (hasExactImages ? completePlan(completion) : completeWithUpdates(completion, before));
    if (!plan.ok) return plan;

    const allowed = keepsPriority ? await withKeptPriority(plan.value, before, client) : plan.value;
    const deployment = { ...sent, plan: allowed, before };
    const left = await this.#data.admin.checkLeft(name, deployment.plan, mayLeaveData);
    if (!left.ok) return left;

    const warning = await this.#data.admin.check(name, deployment.plan, deployment.mayUpgrade);
    if (!warning.ok) return warning;

    const app = before ?? newApp(name);
    const notes = [...this.#secretNotes(app, unused), warning.value, ...left.value, ...exposureWarnings(app, allowed)];
    notes.push(...instanceDropsOf(app, allowed));
    for (const line of notes.filter(Boolean)) await printLine(client, line);

    if (build === '') return success(deployment);
    if (this.runner === undefined) return failure('this peer runs no applications: deploy through another one');

    try {
      const packed = await buildRelease(this.#runtime, { ...deployment, app: name, build }, client);
      return client.left.aborted ? failure('the client has left') : success({ ...deployment, packed });
    } catch (error) {
      return failure((error as Error).message);
    }
  }

  #secretNotes(app: App, unused: readonly string[]): readonly string[] {
    const newer = this.admin.newerSecretsOf(app);
    const notes = [...removalNotesOf(app)];
    if (newer.length > 0) notes.push(`Secrets that have changed since v${app.live}: ${newer.join(', ')}.`);
    if (unused.length > 0) notes.push(unusedText(unused));

    return notes;
  }

  #release(name: string, deployment: Deployment, client: Client, turn: Turn): Promise<Result<number, string>> {
    const attempt = async (): Promise<Result<number, string>> => {
      const free = await this.admin.checkFree(name, turn.id);
      return free.ok ? this.admin.deploy(name, deployment) : free;
    };

    return this.#whenFree(attempt, client, turn);
  }

  #whenFree<T>(attempt: () => Promise<Result<T, string>>, client: Client, turn: Turn): Promise<Result<T, string>> {
    const say = (text: string): Promise<void> => turn.setStep('waiting').then(() => printLine(client, text));

    return whenFree(attempt, { left: client.left, say, mayWait: () => true });
  }

  /** The data of an application stays, unless it is a preview. `isFinal`: it cannot be brought back. */
  async remove(name: string, by: string, isFinal = false): Promise<Result<Changed, string>> {
    const app = (await this.#store.apps())?.find((one) => one.name === name);
    const dropped = app === undefined ? [] : droppedAddresses(app, { services: [] });

    const ended = await this.#previewRemoval.end(name);
    if (!ended.ok) return ended;

    const remove = () => (isFinal ? this.removal.forget(name) : this.removal.remove(name, by));
    const removed = ended.value ? success<Changed>({ wasPreview: true }) : await remove();
    return removed.ok && dropped.length > 0 ? success({ ...removed.value, dropped }) : removed;
  }

  /** Removes a preview with its data, and leaves any other application alone. */
  removePreview(name: string): Promise<Result<boolean, string>> {
    return this.#previewRemoval.end(name);
  }

  /** Restarts one service, or without a name all. */
  async restart(name: string, service: string | undefined): Promise<Result<Changed, string>> {
    if (service === undefined) return this.lifecycle.restart(name);

    return (await reachesLevel(this.#root, levelFor.serviceRestarts))
      ? this.lifecycle.restart(name, service)
      : failure('the restart of one service needs the current version on all peers. Upgrade them first');
  }

  /** Pauses one service, or lets it run again. */
  async setPaused(name: string, service: string, isPaused: boolean): Promise<Result<Changed, string>> {
    return (await reachesLevel(this.#root, levelFor.workflows))
      ? this.lifecycle.setPaused(name, service, isPaused)
      : failure('the pause of one service needs the current version on all peers. Upgrade them first');
  }

  /** Runs the command that `admin.commandFor` has made of a request. Returns its exit code. */
  async run(assignment: Assignment, request: CommandRequest, client: Client): Promise<Result<number, string>> {
    const { app: name, keeper } = assignment;
    if (this.runner === undefined) return failure('this peer runs no applications: ask another one');

    const lacksFolder = keeper !== undefined && this.runner.data.folders?.[dataNameOf(name, keeper)] !== 'primary';
    if (lacksFolder) {
      const reason = `this peer does not hold the folder of ${keeper}. See selfman apps data`;
      if (request.service !== undefined) return failure(reason);

      await client.print({
        bytes: Buffer.from(`The command runs without its folder: ${reason}.\n`).toString('base64'),
        isError: true,
      });
    }

    const session = await this.sessions.open(name, 'a command of an operator was running');
    if (!session.ok) return session;

    try {
      return success(await this.runner.run({ ...assignment, ...(lacksFolder && { keep: undefined }) }, client));
    } catch (error) {
      return failure((error as Error).message);
    } finally {
      session.value();
    }
  }

  /** Returns the error for a client without the deploy key; undefined if it has the key, or if there are passwords. */
  async refusalOf(key: string | undefined): Promise<{ readonly text: string; readonly status: 403 | 503 } | undefined> {
    if (this.#runtime.isSecured) return undefined;
    const known = this.#runtime.deployKey || (await this.#store.deployKey());
    if (known === undefined) return { text: `Nothing was changed: ${unreachable}.`, status: 503 };
    const advice = 'run this on the machine of a peer, as the user of that peer, with its folder as --data';
    return key === known ? undefined : { text: `Nothing was changed: ${advice}.`, status: 403 };
  }

  /** Begins a hand-over that can be undone. It has no effect on a peer that stops or leaves. */
  setDrained(isDrained: boolean): void {
    if (this.runner === undefined || this.#handedOver !== undefined) return;

    this.#root.send(() => this.#root.apps.setDrained({ isDrained }));
    this.#data.setLeaving(isDrained);
  }

  /** Moves the instances and the primaries of this peer to others, if those can take them. The ingress goes on. */
  async handOver(): Promise<void> {
    if (this.runner === undefined) return;

    this.#handedOver ??= this.#data.handOver(this.#root.request(this.#root.apps.leave, {}));
    await this.#handedOver;
  }

  /** Hands over, and stops the runner. `isHalted`: a bug has stopped the components, so a hand-over would never end. */
  async leave(isHalted: boolean): Promise<void> {
    this.#isOver = true;
    this.#certificateController?.stop();
    clearInterval(this.#sweepTimer);
    clearInterval(this.#previewTimer);

    if (!isHalted) await this.handOver();
    this.#dns?.stop();
    this.#data.stop();
    this.runner?.stop();
  }

  /** Waits a moment for the file with the deploy key, so that a command right after the first start finds it. */
  async untilKeyIsWritten(): Promise<void> {
    if (this.runner === undefined || this.#runtime.isSecured || existsSync(this.#keyPath)) return;

    await withTimeLimit(this.#learnKey(), deployKeyMsMax);
  }

  /** Reads the deploy key. Without passwords it is also written to a file that only the user of the peer can read. */
  async #learnKey(): Promise<void> {
    let key = await this.#store.deployKey();
    for (; key === undefined; key = await this.#store.deployKey()) {
      if (this.#isOver) return;
      await pause(deployKeyRetryMs, undefined, { ref: false });
    }
    if (this.#runtime.deployKey === key) return;

    this.#runtime.deployKey = key;
    this.runner?.followAgain();

    const isWritten = attempt(() => readFileSync(this.#keyPath, 'utf8')) === key;
    if (!this.#runtime.isSecured && !isWritten) publishFileSync(this.#keyPath, key, 0o600);
  }

  get #keyPath(): string {
    return join(this.#runtime.folder, '..', deployKeyFile);
  }
}
