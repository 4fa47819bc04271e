import { resolve } from 'node:path';
import { textOfAuthorities } from '../../foundation/security/index.ts';
import { type FileBudget, fileBudget, openFileLimit } from '../../foundation/world/real/index.ts';
import { effectiveSettings, entriesOfList, type GivenSettings } from '../../management/autopilot/index.ts';
import { Repository } from '../../management/backup/repository/index.ts';
import type { PeerFetch } from '../../management/httpApi/client/index.ts';
import type { StatusReport } from '../../management/httpApi/index.ts';
import { json, Store, textKey } from '../../sdk/client/index.ts';
import { Cells, memberDeadMs as usualDeadMs } from '../../store/cell/index.ts';
import { readNote, removeNote, writeNote } from '../folder/index.ts';
import { agreedTime } from '../health/index.ts';
import { install } from '../installer/index.ts';
import { RepositoryService } from './backupRounds/index.ts';
import { BackupSchedule, BackupStatus, backupHost } from './backups/index.ts';
import { isLastPeer, type LeaveOutcome } from './core/leaveOutcome.ts';
import {
  backupCheckMs,
  backupStopMsMax,
  contactsMax,
  goodbyeMsMax,
  handOnMsMax,
  handOnPollMs,
  leaveMsMax,
  policyCheckMsMax,
  redirectMs,
  reportMsMax,
  standDownMsMax,
} from './core/limits.ts';
import { ignoredOptions, settingsIn } from './core/optionSettings.ts';
import { type CheckedOptions, checkOptions, type PeerOptions } from './core/options.ts';
import { type EndReason, StartError, sentence } from './core/startupStatus.ts';
import { withTimeLimit } from './core/timeLimit.ts';
import { HostedData } from './data/index.ts';
import { DiskSurvey } from './disk/index.ts';
import { HealthService } from './health/index.ts';
import { HostedApps } from './hosting/index.ts';
import type { PeerServices } from './http/index.ts';
import { LongOperations } from './longOperations/index.ts';
import { AppLoops, AppStores, AppTimers, LoopAdmin } from './loops/index.ts';
import { MachineUpdates } from './machines/index.ts';
import type { ProgramHost } from './maintenance/index.ts';
import { Maintenance } from './maintenance/index.ts';
import { peerFetchOf } from './network/index.ts';
import { MaintenanceTerm, SystemPolicy } from './records/index.ts';
import { repositorySources } from './recovery/index.ts';
import { repositoryFolderIn } from './repository/index.ts';
import type { SecurityHost } from './security/index.ts';
import { expelledText, isOpen, PeerKeyService } from './security/index.ts';
import { Sources } from './sources/index.ts';
import { folderNote, localAddress, type PeerParts, reasonAgainst, startPeer } from './startup/index.ts';
import { CachedReport, statusReport } from './status/index.ts';
import { planThreads } from './threads/index.ts';
import { UpdateLoop } from './updates/index.ts';
import { HostedStreams } from './video/index.ts';

/** A running peer, which is a part of the system and gives the program access to the store. */
export class Peer {
  /** The store with strings as keys and JSON as values. `store.as(keys, values)` gives other types. */
  readonly store: Store<string, unknown>;
  /**
   * Resolves when the peer ends by itself: it left, its disk failed, or another peer thread of this process failed.
   * Never resolves after `stop`.
   */
  readonly ended: Promise<EndReason>;
  /** Like `ended`, but it resolves before the stop. */
  readonly #ending: Peer['ended'];
  readonly #parts: PeerParts;
  readonly #policy: SystemPolicy;
  readonly #backups: BackupSchedule;
  readonly #backupStatus: BackupStatus;
  readonly #repository: RepositoryService;
  readonly #apps: HostedApps;
  readonly #data: HostedData;
  readonly #longOperations: LongOperations;
  readonly #updateLoop: UpdateLoop;
  readonly #sources: Sources;
  readonly #streams: HostedStreams;
  readonly #health: HealthService;
  readonly #fetch: PeerFetch;
  readonly #status = new CachedReport(() => this.status());
  readonly #upkeep: Pick<PeerServices, 'maintenance' | 'machine'>;
  /** Missing in a system with TLS. */
  readonly #peerKey: PeerKeyService | undefined;
  readonly #startedMs = performance.now();
  /** Resolves when the peer stops, so that nothing waits for work that is no longer done. */
  readonly #stopping: Promise<undefined>;
  #announceStop = (): void => {};
  #stopped: Promise<void> | undefined;
  /** Empty until the peer has joined a system; undefined for a folder of an older version until then. */
  #systemId: string | undefined;
  #hasOtherPeers: boolean;

  private constructor(parts: PeerParts) {
    const { options, root, platform, security, runtime } = parts;
    const { log } = platform.world;
    this.#parts = parts;
    this.#health = new HealthService(parts);
    this.#systemId = (readNote(options.data) ?? { systemId: '' }).systemId;
    this.#hasOtherPeers = readNote(options.data)?.hasOtherPeers ?? false;
    this.#policy = new SystemPolicy(root, this.name, settingsIn(options));

    const manager = new MaintenanceTerm(root, this.name);
    const self = { name: this.name, http: localAddress(options, options.http, this.http) };
    this.#fetch = peerFetchOf(self, parts.network.peers, security?.credential);

    const own = { by: this.name, status: () => this.status(), fetch: this.#fetch, records: root.records };
    this.#backups = new BackupSchedule(backupHost({ manager, policy: this.#policy, log, ...own }), backupCheckMs);
    this.#backupStatus = new BackupStatus(root.records, this.#policy);
    this.#repository = new RepositoryService({
      peer: this.name,
      records: root.records,
      seal: runtime.seal,
      folder: repositoryFolderIn(options.data),
      root,
      log,
      spool: parts.spool,
      systemId: () => this.#systemId ?? '',
      open: (access, options) => new Repository(access, options),
      manager,
      policy: this.#policy,
      entry: { ...own, onWait: () => undefined },
      authority: () => security && textOfAuthorities({ authority: security.credential.keys.authority }),
      hasStores: () => runtime.runner?.data.hasStores ?? false,
      savedImages: () => this.#apps.runner?.savedImages ?? [],
      storedVideos: () => this.#streams.stored,
    });
    this.#openSecurity();
    this.#policy.onRead = (values) => this.#followPolicy(values);
    runtime.redis = localAddress(options, options.redis, this.redis).replace(/^(0\.0\.0\.0|\[::\]):/, '127.0.0.1:');
    this.#peerKey = parts.peerKey && new PeerKeyService(parts, parts.peerKey, () => this.#systemId);
    if (runtime.runner !== undefined) runtime.runner.clearance = this.#peerKey?.registration;

    this.#data = this.#createData();
    this.#apps = new HostedApps(runtime, root, manager, log, this.#data);
    this.#streams = new HostedStreams({ name: this.name, options, runtime, root, log }, parts.startupStatus.joined);
    this.#longOperations = this.#createLongOperations(manager);
    this.#updateLoop = this.#createUpdateLoop(manager);
    this.#sources = this.#createSources(manager);
    this.#upkeep = this.#createUpkeep();

    this.#stopping = new Promise((resolve) => {
      this.#announceStop = () => resolve(undefined);
    });

    this.store = new Store(root.bridge, textKey, json());
    this.#ending = parts.startupStatus.ended.then(async (endReason) => {
      if (endReason.kind !== 'left') return endReason;

      this.#note({ hasLeft: true });
      await this.#health.onLeft();
      return endReason;
    });
    this.ended = this.#ending.then(async (endReason) => {
      await this.stop();
      return endReason;
    });
  }

  /**
   * Starts a peer. Resolves after it and its other peer threads have joined the system and can serve clients.
   * `progress` is called with a sentence for each step. Without it, problems are logged as warnings.
   * Rejects with a StartError whose message says what happened and what to do.
   */
  static async start(options: PeerOptions, progress?: (text: string) => void): Promise<Peer> {
    const reason = reasonAgainst(process.platform);
    if (reason !== undefined) throw new StartError(reason, true);

    const checked = checkOptions(options);
    if (!checked.ok) throw new StartError(checked.error, true);

    const plan = planThreads(checked.value);
    if (!plan.ok) throw new StartError(plan.error, true);

    const budget = fileBudget(openFileLimit(), checked.value.seats);
    if (!budget.ok) throw new StartError(sentence(budget.error));

    const peer = await startPeer(Peer.of, checked.value, plan.value, budget.value, progress);
    void peer.#checkPolicy();
    return peer;
  }

  /** @internal Starts an additional peer of this process in the current thread. */
  static startSeat(options: CheckedOptions, budget: FileBudget, progress: (text: string) => void): Promise<Peer> {
    return startPeer(Peer.of, options, [], budget, progress);
  }

  /** @internal */
  static of(parts: PeerParts): { readonly peer: Peer; readonly services: PeerServices } {
    const { root, system, security } = parts;
    const peer = new Peer(parts);
    let systemId = '';
    peer.#note({ hasLeft: false });
    parts.network.onOthers = (count) => peer.#noteOthers(count > 0);

    void parts.startupStatus.joined.then(async () => {
      systemId = peer.#systemId = (await root.state()).view?.systemId ?? '';
      if (peer.#stopped === undefined) peer.#note({ hasLeft: false });
    });

    const appStores = new AppStores(peer.store, root.records);
    const timers = new AppTimers(appStores, () => root.send(root.apps.reconcile));
    if (parts.runtime.runner !== undefined)
      parts.runtime.runner.nextTimerMs = (app, name) => timers.nextMsOf(app, name);

    const services = {
      root,
      system,
      security,
      store: peer.store,
      policy: peer.#policy,
      apps: peer.#apps,
      longOperations: peer.#longOperations,
      updateLoop: peer.#updateLoop,
      sources: peer.#sources,
      streams: peer.#streams,
      status: peer.#status,
      ...peer.#upkeep,
      loops: new LoopAdmin(root.records),
      data: peer.#data,
      backups: peer.#backupStatus,
      repository: peer.#repository,
      seal: parts.runtime.seal,
      disk: new DiskSurvey(peer.name, resolve(parts.options.data), () => peer.#apps.owners()),
      health: peer.#health,
      monitor: parts.monitor,
      network: parts.network,
      fetch: peer.#fetch,
      appStores,
      appLoops: new AppLoops(appStores),
      systemId: () => systemId,
      isStarted: () => parts.startupStatus.isComplete,
      hasPeerKey: () => parts.peerKey?.key.value !== undefined,
      leave: () => peer.leave(),
    };
    return { peer, services };
  }

  /** Name of the peer, as stored in its folder at the first start. */
  get name(): string {
    return this.#parts.platform.identity.name;
  }

  /** Address for other peers, which use it as `join`. */
  get address(): string {
    return this.#parts.platform.address;
  }

  /** Address for Redis clients; empty if there is no Redis server. */
  get redis(): string {
    return this.#parts.platform.clientAddress ?? '';
  }

  /** `host:port` of the web page and the HTTP interface; empty if there is no HTTP server. */
  get http(): string {
    return this.#parts.http?.address ?? '';
  }

  /** Whether its system has TLS and passwords. */
  get isSecured(): boolean {
    return this.#parts.security !== undefined;
  }

  /** Folder of this peer's data. */
  get data(): string {
    return this.#parts.options.data;
  }

  /** The state of the system as this peer sees it. Includes peers with `isHidden`, which `GET /status` leaves out. */
  async status(): Promise<StatusReport> {
    const { root, system, options, platform, security, figures, eventual, startupStatus } = this.#parts;
    const state = await withTimeLimit(root.state(), reportMsMax);
    const policy = system.query(Cells).first()?.attributes;
    return statusReport({
      state,
      self: {
        id: `${this.name}#${platform.identity.incarnation}`,
        name: this.name,
        address: this.address,
        redis: this.redis,
        http: this.http,
        data: this.data,
        processId: process.pid,
        uptimeMs: Math.round(performance.now() - this.#startedMs),
        isInsecure: isOpen(options) && security === undefined,
        memberDeadMs: policy?.memberDeadMs.get() ?? options.memberDeadMs ?? usualDeadMs,
        publicAddresses: this.#parts.runtime.addresses.report,
      },
      figures,
      eventual,
      platform,
      security,
      events: system.eventsHandled,
      machine: state && this.#health.machineReport(state),
      troubles: startupStatus.current,
      backups: this.#backupStatus.report,
    });
  }

  /**
   * Moves the data of this peer to others, leaves the system for good and stops. Its folder can be deleted then. If
   * there is no other peer to take over, nothing changes and the result is `alone`. It is `only copy` if no
   * other peer could continue a database or a kept folder.
   */
  async leave(): Promise<LeaveOutcome> {
    const { root, seats } = this.#parts;
    const state = await withTimeLimit(root.state(), reportMsMax);
    if (state?.view !== undefined && isLastPeer(state.withoutData.leaveOut(state.view))) return 'alone';
    if ((await this.#data.admin.onlyOn(this.name)).length > 0) return 'only copy';

    // The other peer threads leave first: after this peer has left, the process cannot be started again, and their data
    // would be unreachable.
    if ((await seats.leave()) === 'not yet') return 'not yet';

    // Only a member can hand over. Later, the others would treat its databases and folders as after a crash.
    await this.#apps.handOver();
    if (this.#stopped !== undefined || (await this.#data.admin.holdsFolder(this.name))) return 'not yet';

    root.send(root.lifecycle.leave);
    // Not `this.ended`: it waits for the HTTP server to close, which waits for the response to this very request.
    const endReason = await withTimeLimit(Promise.race([this.#ending, this.#stopping]), leaveMsMax);
    return endReason?.kind === 'left' ? 'left' : 'not yet';
  }

  /** @internal The commands that its replicas have executed. Zero if the peer does not answer. */
  async countCommands(): Promise<number> {
    const state = await withTimeLimit(this.#parts.root.state(), reportMsMax).catch(() => undefined);
    return state?.replicas.reduce((sum, { commands }) => sum + commands, 0) ?? 0;
  }

  /** @internal Lets upgrades restart this peer. Only a program that consists of nothing else can allow that. */
  followUpgrades(program: ProgramHost): void {
    const { maintenance, machine } = this.#upkeep;

    void maintenance.followUpgrades(program).then(() => machine.start());
  }

  /** @internal Makes this peer and its other threads hand over their work, or accept work again. */
  setDrained(isDrained: boolean): void {
    if (this.#stopped !== undefined) return;

    const { root, seats } = this.#parts;
    root.send(() => root.lifecycle.setDrained({ isDrained }));
    seats.setDrained(isDrained);
    this.#apps.setDrained(isDrained);
  }

  #openSecurity(): void {
    const { root, platform, security, startupStatus } = this.#parts;

    security?.open({
      name: this.name,
      address: this.address,
      log: platform.world.log,
      records: root.records,
      contacts: () => this.#contacts(),
      status: () => this.status(),
      membership: () => this.#membership(),
      folderLevel: () => platform.folder.format - 1,
      onExpelled: () => startupStatus.tell(expelledText(this.data), true),
    });
  }

  #followPolicy({ commands, proxies }: GivenSettings): void {
    void this.#serveCommands(commands === 'public');
    this.#parts.runtime.runner?.trustProxies(entriesOfList(proxies));
  }

  /** After a failure the next read of the policy tries again. */
  async #serveCommands(isPublic: boolean): Promise<void> {
    const { http, runtime } = this.#parts;
    const port = http?.publicCommands;
    if (port === undefined || this.#stopped !== undefined) return;

    if (!isPublic) port.close();
    runtime.runner?.routeCommands(isPublic ? await port.open().catch(() => undefined) : undefined);
  }

  #createLongOperations(manager: MaintenanceTerm): LongOperations {
    const { root, runtime, options, security } = this.#parts;
    const { storeBackups, localStores, scratch, recovery } = this.#repository;
    const all = new LongOperations({
      peer: this.name,
      root,
      seal: runtime.seal,
      runner: runtime.runner,
      apps: this.#apps,
      data: this.#data,
      backups: storeBackups,
      localStores,
      recovery: {
        policy: this.#policy,
        streams: this.#streams.admin,
        security,
        recovery,
        openSource: repositorySources(scratch),
      },
      updates: {
        runner: runtime.runner,
        pullImages: (name, plan, client) => this.#apps.pullImages(name, plan, client),
        fetch: this.#fetch,
        status: () => this.#status.get(),
        settings: () => effectiveSettings(this.#policy.lastValues ?? {}, this.#policy.options).settings,
      },
    });

    // A peer without data may be part of any program, and end at any time.
    if (options.holds) all.start(manager);
    if (runtime.runner !== undefined) runtime.runner.beginGuardWork = (app) => all.guardWork.begin(app);
    return all;
  }

  #createData(): HostedData {
    const { root, runtime, network, security, startupStatus } = this.#parts;
    const { repository } = this.#repository;
    const isExpelled = (name: string): boolean => security?.isExpelled(name) ?? false;

    return new HostedData(
      { name: this.name, root, runtime, policy: this.#policy, network: network.peers, repository, isExpelled },
      startupStatus.joined,
    );
  }

  #createUpdateLoop(manager: MaintenanceTerm): UpdateLoop {
    const { root, options, platform, network } = this.#parts;
    const nowMs = (): number => agreedTime(Date.now(), network.peers.clocks);
    const admin = this.#longOperations.updates;

    const loop = new UpdateLoop({ root, admin, manager, policy: this.#policy, log: platform.world.log, nowMs });
    if (options.holds) void loop.run();
    return loop;
  }

  #createSources(manager: MaintenanceTerm): Sources {
    const { root, runtime, options, platform } = this.#parts;

    const sources = new Sources({
      root,
      runtime,
      apps: this.#apps,
      policy: this.#policy,
      manager,
      log: platform.world.log,
    });
    if (options.holds) sources.start();
    return sources;
  }

  #createUpkeep(): Pick<PeerServices, 'maintenance' | 'machine'> {
    const { root, platform, network } = this.#parts;
    const access = { root, network, status: this.#status, health: this.#health, apps: this.#apps, fetch: this.#fetch };
    const own = { name: this.name, data: this.data, log: platform.world.log };
    const maintenance = new Maintenance(access, { ...own, install, setDrained: (is) => this.setDrained(is) });

    return { maintenance, machine: new MachineUpdates(access, { ...own, drain: maintenance.drain }) };
  }

  /** Addresses of peers that a newcomer can call: this one first. */
  async #contacts(): Promise<readonly string[]> {
    const { peers } = await this.status();
    const others = peers.filter(({ status, address }) => status === 'alive' && address !== this.address);
    return [this.address, ...others.map(({ address }) => address)].slice(0, contactsMax);
  }

  async #membership(): ReturnType<SecurityHost['membership']> {
    const { view, versions } = await this.#parts.root.state();
    const alive = view?.peers.filter(({ status }) => status === 'alive').map(({ name }) => name) ?? [];
    // After a restart the format of the folder tells the level sooner than other peers do.
    return { level: Math.max(versions.level, this.#parts.platform.folder.format - 1), alive };
  }

  /** Reports options of this peer that do not hold. */
  async #checkPolicy(): Promise<void> {
    const policy = await this.#policy.read(policyCheckMsMax);
    if (policy.ok && policy.value !== undefined)
      this.#parts.startupStatus.report(ignoredOptions(this.#parts.options, policy.value.values));
  }

  /**
   * Stops the peer after pending writes have completed, or after two seconds. The peer stays a member of its system and
   * can be started again with its folder. A peer without data (`holds: false`) leaves the system instead. Later calls
   * of the store fail.
   */
  stop(): Promise<void> {
    this.#stopped ??= this.#stop();
    return this.#stopped;
  }

  async #stop(): Promise<void> {
    const { root, system, seats, options, platform, http, security } = this.#parts;
    this.#announceStop();
    root.send(root.loops.announceStop);
    this.#backupStatus.stop();
    this.#longOperations.stop();
    this.#updateLoop.stop();
    this.#sources.stop();
    this.#repository.stop();
    this.#upkeep.machine.stop();
    this.#upkeep.maintenance.stop();
    this.#health.stop();
    this.#streams.stop();
    await Promise.all([this.#apps.leave(system.isHalted), this.#parts.monitor.stop()]);
    await Promise.all([seats.stop(), this.#standDown(), withTimeLimit(this.#backups.stop(), backupStopMsMax)]);
    await this.#handOn();
    if (!options.holds) await this.#leaveAtOnce();
    this.#peerKey?.stop();
    root.stop();
    await withTimeLimit(this.#parts.spool.close(), backupStopMsMax);
    this.#parts.network.close();
    await platform.close();
    await http?.close();
    security?.close();
  }

  /**
   * Leaves the system as a peer without data, which does not come back: the others stop calling its address, and its
   * folder is cleared.
   */
  async #leaveAtOnce(): Promise<void> {
    const { root, system, platform } = this.#parts;
    if (!system.isHalted) await withTimeLimit(root.request(root.lifecycle.sayGoodbye, {}), goodbyeMsMax);
    removeNote(this.data);
    platform.folder.removeAtClose();
  }

  /** Transfers the leadership of its cells before the stop, so that clients hardly notice it. */
  async #standDown(): Promise<void> {
    const { root, system } = this.#parts;
    if (system.isHalted) return;
    const hasLed = await withTimeLimit(root.request(root.lifecycle.standDown, {}), standDownMsMax);
    // Redirects commands that are still on their way to this peer. Otherwise their senders would wait for a timeout.
    if (hasLed) await new Promise((resolve) => setTimeout(resolve, redirectMs));
  }

  /**
   * Waits until pending writes are done, because no other peer knows them. Clients may continue to write, so the wait
   * is limited.
   */
  async #handOn(): Promise<void> {
    const endMs = performance.now() + handOnMsMax;
    const { eventual, root, system } = this.#parts;
    const isOwing = (): boolean =>
      eventual.owed + root.bridge.openWrites + root.recordBridge.openWrites > 0 && !system.isHalted;
    while (isOwing() && performance.now() < endMs) {
      await new Promise((resolve) => setTimeout(resolve, handOnPollMs));
    }
  }

  /** A start without `insecure` must not give TLS to one peer of several. */
  #noteOthers(hasOtherPeers: boolean): void {
    if (hasOtherPeers === this.#hasOtherPeers) return;
    if (this.#stopped !== undefined || readNote(this.data)?.hasLeft) return;

    this.#hasOtherPeers = hasOtherPeers;
    this.#note({ hasLeft: false });
  }

  /** Writes the addresses to the folder, for commands on this machine. */
  #note(fate: { readonly hasLeft: boolean }): void {
    writeNote(
      this.data,
      {
        ...folderNote(this.#parts.options, this),
        systemId: this.#systemId,
        hasOtherPeers: this.#hasOtherPeers,
        ...fate,
      },
      this.#parts.platform.world.log,
    );
  }
}
