import { randomUUID } from 'node:crypto';
import { existsSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import {
  type Assignment,
  type Database,
  type InstanceReport,
  type Runner,
  type RunnerOrder,
  releasesKept,
} from '../../../apps/hosting/index.ts';
import {
  type BuildTask,
  blobFolderOf,
  ChildSockets,
  type DataMessage,
  type ExecTask,
  imagesName,
  type Job,
  type JobOutcome,
  type LocalAddress,
  type PlacedTask,
  type RunnerSettings,
  remove,
  removedName,
  restrictAppsFolder,
  type StateReport,
  storesName,
  type TaskOrder,
  type VideoRoute,
} from '../../../apps/runner/index.ts';
import { failure, formatAddress, type Result, splitAddress, success } from '../../../foundation/base/index.ts';
import type { Log } from '../../../foundation/world/index.ts';
import { clearanceRetryMs, filesAgainMs } from '../core/limits.ts';
import { foreignSecret, type SecretSeal } from '../core/secretSeal.ts';
import type { RunnerSockets } from '../network/index.ts';
import type { AppStore } from './appStore.ts';
import { buildName } from './buildFolders.ts';
import type { ClientCommand } from './clientCommand.ts';
import { EndedPreviews, type LocalUse } from './endedPreviews.ts';
import { InstanceLogs } from './instanceLogs.ts';
import { withOpenedLogins } from './openedLogins.ts';
import type { OwnAddresses } from './ownAddresses.ts';
import { ReleaseArchives } from './releaseArchives.ts';
import { RunnerData } from './runnerData.ts';
import type { RunnerHeartbeats } from './runnerHeartbeats.ts';
import { type Client, RunnerProcess, type WebhookHost } from './runnerProcess.ts';
import { commandTaskOf, type LocalValues, taskOf } from './tasks.ts';

const idle: StateReport = {
  ingress: '',
  relay: '',
  problem: '',
  freeBytes: 0,
  hasRoom: false,
  instances: [],
  traffic: [],
};

export interface SavedImage {
  readonly digest: string;
  readonly name: string;
  readonly folder: string;
}

/** The TLS fields of each order. */
type Secured = Pick<TaskOrder, 'certificates' | 'challenges' | 'admission' | 'authority'>;

/** The settings of the runner, and the parts of its peer that it uses. */
export interface HostRunnerInit {
  readonly settings: RunnerSettings;
  readonly seal: SecretSeal;
  readonly addresses?: OwnAddresses;
  /** The host at which others reach this peer, if that is not the one at which it listens. */
  readonly advertisedHost?: string | undefined;
  /** The address of a store for an application, with its password; undefined until this peer knows that. */
  readonly storeUrl: (app: string, service: string) => string | undefined;
}

/** The permission to run code of applications on this machine. */
export interface Clearance {
  readonly isGiven: boolean;
  /** Resolves with false if the store is unreachable. */
  request(): Promise<boolean>;
}

/** No application has this name. */
const plannerUser = '_planner';
const unclearedText = 'this peer cannot reach the store: try again';

/** Runs instances as processes on this machine. It fetches their files, and starts with the first application. */
export class HostRunner implements Runner {
  readonly #init: HostRunnerInit;
  readonly #archives: ReleaseArchives;
  readonly #endedPreviews: EndedPreviews;
  readonly logs: InstanceLogs;
  /** Is called when a preview has ended, and nothing of it runs on this machine any more. */
  onPreviewGone: (app: string) => void = () => undefined;
  readonly data = new RunnerData();
  readonly sockets: RunnerSockets = new ChildSockets();
  /** Missing if none is needed. */
  clearance: Clearance | undefined;
  nextTimerMs: Runner['nextTimerMs'];
  beginGuardWork: Runner['beginGuardWork'];
  webhookHost: WebhookHost | undefined;
  readonly #fetching = new Map<string, Promise<void>>();
  #store: AppStore | undefined;
  #log: Log | undefined;
  #process: RunnerProcess | undefined;
  #changed: () => void = () => undefined;
  #isOver = false;
  /** The files of instances that run, by their names, and of commands of operators. */
  #inUse = new Map<string, string>();
  readonly #commands = new Set<Assignment>();
  /** The tasks of the last order, by their names. */
  #tasks = new Map<string, PlacedTask>();
  /** Instances that do not start, because their secrets cannot be opened. */
  #withheld: readonly InstanceReport[] = [];
  /** Undefined until the peer has read the records. */
  #followed: RunnerOrder | undefined;
  #secured: Secured = { certificates: [], challenges: {} };
  #proxies: readonly string[] = [];
  #video: VideoRoute | undefined;
  #isResuming = false;
  #isAwaitingClearance = false;

  constructor(init: HostRunnerInit) {
    this.#init = init;
    this.#archives = new ReleaseArchives(join(init.settings.folder, 'releases'));
    this.logs = new InstanceLogs(join(init.settings.folder, 'run'));
    this.#endedPreviews = new EndedPreviews({
      useOf: (app) => this.#useOf(app),
      removeFilesOf: (app) => {
        this.logs.removeAllOf(app);
        this.onPreviewGone(app);
      },
    });
  }

  #useOf(app: string): LocalUse {
    const { assignments = [], routes = [] } = this.#followed ?? {};
    if ([...assignments, ...routes].some((one) => one.app === app)) return 'wanted';

    return [...this.report.instances, ...this.#commands].some((one) => one.app === app) ? 'stopping' : 'none';
  }

  /** From now on files can be fetched. */
  open(store: AppStore, log: Log): void {
    this.#log = log;
    this.#store = store;
    this.#removeLeft();
  }

  /** Removes unfinished builds and deletions that a crash has left. */
  #removeLeft(): void {
    const { folder } = this.#init.settings;
    if (!existsSync(folder)) return;

    restrictAppsFolder(folder);
    for (const place of [folder, join(folder, 'releases')])
      for (const name of readdirSync(place))
        if (name.startsWith(buildName) || name.startsWith(removedName)) void remove(join(place, name));

    // The runner removes old logs, also those of applications that are gone, and deleted data.
    const stores = join(folder, '..', storesName);
    const hasCopies = existsSync(stores) && readdirSync(stores).length > 0;
    this.#isResuming = hasCopies || readdirSync(join(folder, 'run')).length > 0;
    if (this.#isResuming) this.#running();
  }

  /** This peer had applications before its start, and its ingress is not open yet. */
  get isResuming(): boolean {
    return this.#isResuming;
  }

  get report(): StateReport {
    const { relay, instances, ...report } = this.#process?.report ?? idle;
    const { folders, pinned, volumes, databases, cannotMount } = this.data;
    return {
      ...report,
      relay: this.#advertised(relay),
      trustsProxies: Boolean(this.#init.settings.trustedProxies?.length),
      publicAddresses: this.#init.addresses?.report,
      instances: [...instances, ...this.#withheld],
      folders,
      pinned,
      volumes,
      databases,
      cannotMount,
    };
  }

  /** Undefined while no runner is needed. */
  get heartbeats(): RunnerHeartbeats | undefined {
    return this.#process?.heartbeats;
  }

  #advertised(relay: string): string {
    const { advertisedHost } = this.#init;
    if (advertisedHost === undefined || relay === '') return relay;
    return formatAddress({ host: advertisedHost, port: splitAddress(relay).port });
  }

  /** `isNeeded`: the runner starts if it does not run. */
  followData(order: DataMessage, isNeeded: boolean): void {
    if (this.#isOver || (!isNeeded && this.#process === undefined)) return;
    this.data.onOrder(order);
    this.#running().followData(order);
  }

  watch(changed: () => void): void {
    this.#changed = changed;
  }

  onMembersChanged(): void {
    setImmediate(() => this.data.onChange());
  }

  follow(order: RunnerOrder): void {
    if (this.#isOver) return;

    const { assignments, standby = [], routes, recipients, endpoints, isCut, isLeaving, images = [] } = order;
    this.#followed = order;
    this.data.specs = order.data ?? [];
    this.data.hasStores = order.hasStores === true;

    const tasks = { tasks: this.#tasksOf(assignments), standby: this.#tasksOf(standby) };
    this.#tasks = new Map(tasks.tasks.map((task) => [nameOf(task), task]));
    this.#withhold(assignments.filter((one) => !this.#tasks.has(nameOf(one)) && !this.#canOpen(one)));
    this.#running().follow({
      kind: 'order',
      ...tasks,
      servers: this.#tasksOf(order.servers ?? []),
      routes: routes.map((route) => withOpenedLogins(route, this.#init.seal)),
      recipients,
      failingData: order.failingData,
      sleepers: order.sleepers,
      endpoints,
      isCut,
      isLeaving,
      images,
      layers: order.layers ?? [],
      ...this.#secured,
      proxies: this.#proxies,
      video: this.#video,
    });
    this.#removeUnused(order);
    this.#endedPreviews.follow(order.previews ?? []);
    for (const { others } of routes) for (const { peer } of others) this.sockets.network?.demand(peer);
  }

  /** An instance whose files or passwords are still being fetched follows later. */
  #tasksOf(assignments: readonly Assignment[]): readonly PlacedTask[] {
    if (assignments.length > 0 && this.clearance?.isGiven === false) {
      void this.#followWhenCleared();
      return [];
    }

    return assignments.flatMap((one) => {
      if (this.#lacksPassword(one)) return [];

      const archive = this.#archives.find(one.files);
      // One that runs has its secrets already (ROT-3).
      if (archive !== undefined)
        return this.#canOpen(one)
          ? taskOf(one, this.#localValuesOf(one, archive))
          : (this.#tasks.get(nameOf(one)) ?? []);
      void this.#fetch(one.files);
      // A container that passes to the next release keeps running meanwhile.
      return this.#tasks.get(nameOf(one)) ?? [];
    });
  }

  async #followWhenCleared(): Promise<void> {
    if (this.#isAwaitingClearance) return;

    this.#isAwaitingClearance = true;
    while (!this.#isOver && !(await this.#awaitClearance())) await pause(clearanceRetryMs, undefined, { ref: false });
    this.followAgain();
  }

  async #awaitClearance(): Promise<boolean> {
    return this.clearance === undefined || this.clearance.isGiven || this.clearance.request();
  }

  /** A process keeps its environment, so it would never get the right password. */
  #lacksPassword({ app, uses }: Assignment): boolean {
    return uses.some(({ isStore, service }) => isStore && this.#init.storeUrl(app, service) === undefined);
  }

  #canOpen({ secrets, buildSecrets }: Assignment): boolean {
    return Object.values({ ...secrets, ...buildSecrets }).every(
      (sealed) => sealed === '' || this.#init.seal.canOpen(sealed),
    );
  }

  #withhold(assignments: readonly Assignment[]): void {
    const before = this.#withheld;
    this.#withheld = assignments.map(({ app, id, service, release }) => {
      const known = before.find((one) => nameOf(one) === nameOf({ app, id }));
      const waiting = {
        state: 'starting',
        sinceMs: Date.now(),
        restarts: 0,
        problem: foreignSecret,
        isolation: 'none',
      } as const;
      return known ?? { app, id, service, release, ...waiting };
    });
    if (this.#withheld.map(nameOf).join() !== before.map(nameOf).join()) setImmediate(() => this.#changed());
  }

  /** Instances that end need their files until the runner does not report them any more. */
  #removeUnused({ assignments, standby = [], servers = [] }: RunnerOrder): void {
    const ending = this.report.instances.flatMap((one) => {
      const files = this.#inUse.get(nameOf(one));
      return files === undefined ? [] : [[nameOf(one), files] as const];
    });
    this.#inUse = new Map([...ending, ...assignments.map((one) => [nameOf(one), one.files] as const)]);
    const others = [...this.#commands, ...standby, ...servers].map(({ files }) => files);
    const { installing = [], hasRoom, relay, ingress } = this.report;

    // The store has all releases, so on a short disk the unused ones go like a cache.
    const isDiskShort = !hasRoom && (relay !== '' || ingress !== '');
    this.#archives.removeUnused(
      new Set([...this.#inUse.values(), ...others, ...installing]),
      isDiskShort ? 0 : releasesKept,
    );
  }

  /** Updates the certificates of the ingress, or the peers that may connect to it. */
  secure(changed: Partial<Secured>): void {
    this.#secured = { ...this.#secured, ...changed };
    this.followAgain();
  }

  /** Passes the entries of `proxies` in the policy to the ingress. */
  trustProxies(entries: readonly string[]): void {
    if (entries.join() === this.#proxies.join()) return;

    this.#proxies = entries;
    this.followAgain();
  }

  /** Applies the last order after something has changed that it depends on. */
  followAgain(): void {
    if (this.#followed !== undefined) this.follow(this.#followed);
  }

  /** Starts the ingress if it does not run. It forwards `/.tv/` while there is a route. */
  routeVideo(route: VideoRoute | undefined): void {
    if (this.#isOver) return;
    this.#running();
    if (route === this.#video) return;
    this.#video = route;
    this.followAgain();
  }

  /** Starts the ingress if it does not run. It passes the connections of commands on while there is an address. */
  routeCommands(address: LocalAddress | undefined): void {
    if (this.#isOver || (address === undefined && this.#process === undefined)) return;

    this.#running().routeCommands(address);
  }

  /** Runs a command of an operator beside the instances. Returns its exit code. */
  async run(assignment: Assignment, client: Client): Promise<number> {
    if (this.#lacksPassword(assignment)) throw new Error('this peer is still starting: try again');
    if (!(await this.#awaitClearance())) throw new Error(unclearedText);

    return this.#withFiles(assignment, (local) => this.#running().run(commandTaskOf(assignment, local), client));
  }

  /** The commands of operators that run on this peer. */
  get commands(): readonly Pick<Assignment, 'app' | 'id'>[] {
    return [...this.#commands];
  }

  hasCommandOf(app: string): boolean {
    return [...this.#commands].some((command) => command.app === app);
  }

  /** `say` gets the progress. */
  async runJob<T extends Job>(job: T, say: (line: string) => void, left: AbortSignal): Promise<JobOutcome<T['kind']>> {
    return (await this.#awaitClearance()) ? this.#running().runJob(job, say, left) : failure(unclearedText);
  }

  /** Runs a `ConversionJob`. Both assignments are of one release. */
  convertDatabase(
    source: Assignment,
    server: Assignment,
    record: Database,
    say: (line: string) => void,
    left: AbortSignal,
  ): Promise<JobOutcome> {
    const convert = (local: LocalValues): Promise<JobOutcome> => {
      const tasks = {
        source: commandTaskOf(source, local),
        server: taskOf(server, this.#localValuesOf(server, local.archive)),
      };
      const job = { kind: 'conversion', id: source.id, record, ...tasks } as const;

      return this.runJob(job, say, left);
    };

    return this.#withFiles(source, convert).catch(({ message }: Error) => failure(message));
  }

  /** Keeps the files of a release on this machine while `use` runs. Throws if they cannot be fetched. */
  async #withFiles<T>(assignment: Assignment, use: (local: LocalValues) => Promise<T>): Promise<T> {
    this.#commands.add(assignment);
    try {
      if (this.#archives.find(assignment.files) === undefined) await this.#fetch(assignment.files);
      const archive = this.#archives.find(assignment.files);
      if (archive === undefined) throw new Error('the files of the release cannot be read now');
      return await use(this.#localValuesOf(assignment, archive));
    } finally {
      this.#commands.delete(assignment);
    }
  }

  /** The images that this peer backs up. */
  get savedImages(): readonly SavedImage[] {
    const store = join(this.#init.settings.folder, imagesName);
    const own = this.#followed?.images?.filter(({ isSavedHere }) => isSavedHere) ?? [];
    const names = new Map(own.map(({ digest, name }) => [digest, name]));

    return [...names].map(([digest, name]) => ({ digest, name, folder: blobFolderOf(store, digest) }));
  }

  /** Returns a running command of an operator. */
  commandOf(app: string, id: string): ClientCommand | undefined {
    return this.#process?.commandOf(app, id);
  }

  /** Returns an instance or a run that is placed on this peer. */
  taskOf(app: string, id: string): PlacedTask | undefined {
    return this.#tasks.get(nameOf({ app, id }));
  }

  /** Runs a command of an operator in an instance. Returns its exit code. */
  exec(request: Omit<ExecTask, 'kind' | 'id'>, client: Client): Promise<Result<number, string>> {
    const task = { ...request, kind: 'exec', id: `exec-${randomUUID()}` } as const;

    return this.#running()
      .run(task, client)
      .then(success, ({ message }: Error) => failure(message));
  }

  /** Runs a command in a folder, which it may change. */
  async build(task: Omit<BuildTask, 'kind' | 'id'>, client: Client): Promise<number> {
    if (!(await this.#awaitClearance())) throw new Error(unclearedText);

    const id = `build-${Math.random().toString(36).slice(2)}`;
    return this.#running().run({ ...task, kind: 'build', id }, client);
  }

  /** Runs the planner like a build. Its user is that of no application, because it gets the logins of repositories. */
  async plan(command: string, folder: string, client: Client): Promise<number> {
    if (!(await this.#awaitClearance())) throw new Error(unclearedText);

    const task = { kind: 'build', app: plannerUser, id: `plan-${randomUUID()}`, command, folder } as const;
    // It runs no code of the project, and the repository may be on this machine.
    return this.#running().run({ ...task, secrets: {}, needsKnownUser: true, localPorts: ['all'] }, client);
  }

  stop(): void {
    this.#isOver = true;
    this.#process?.stop();
  }

  #running(): RunnerProcess {
    const warn = (problem: string): void =>
      this.#log?.note('warn', 'applications', () => `this peer does not serve applications: ${problem}`);
    if (this.#process !== undefined) return this.#process;

    const onChange = (): void => {
      this.#isResuming = false;
      this.#changed();
    };
    this.#process = new RunnerProcess(this.#init.settings, this.sockets, onChange, warn);
    this.#process.onFault = (text) => this.#log?.note('error', 'ingress', () => text);
    this.#process.webhookHost = () => this.webhookHost;
    this.#process.onData = (report) =>
      this.data.onReport(report && { ...report, relay: this.#advertised(report.relay) });
    return this.#process;
  }

  #localValuesOf(assignment: Assignment, archive: string): LocalValues {
    const { app, uses } = assignment;
    const opened = (sealed: Assignment['secrets']) =>
      Object.fromEntries(Object.entries(sealed).map(([name, value]) => [name, value && this.#init.seal.open(value)]));
    const stores = uses.filter(({ isStore }) => isStore);
    return {
      archive,
      secrets: opened(assignment.secrets),
      ...(assignment.buildSecrets && { buildSecrets: opened(assignment.buildSecrets) }),
      stores: Object.fromEntries(stores.map(({ service }) => [service, this.#init.storeUrl(app, service)!])),
    };
  }

  /** Files are fetched once; after a failure again with some later order. */
  #fetch(hash: string): Promise<void> {
    const known = this.#fetching.get(hash);
    if (known !== undefined) return known;

    const fetching = this.#keep(hash).then(
      () => {
        this.#fetching.delete(hash);
        this.#changed();
      },
      (error: Error) => {
        this.#log?.note('warn', 'applications', () => `the files of a release cannot be fetched: ${error.message}`);
        setTimeout(() => this.#fetching.delete(hash), filesAgainMs).unref();
      },
    );

    this.#fetching.set(hash, fetching);
    return fetching;
  }

  async #keep(hash: string): Promise<void> {
    const packed = await this.#store!.readFiles(hash);
    if (packed === undefined) throw new Error('the store does not have all of them now');
    await this.#archives.keep(hash, packed);
  }
}

function nameOf({ app, id }: Pick<Assignment, 'app' | 'id'>): string {
  return `${app} ${id}`;
}
