import { effectiveSettings } from '../../autopilot/index.ts';
import { assert, bytesOfKey, failure, type Key, type Result } from '../../base/index.ts';
import {
  type CellPolicy,
  Cells,
  checkpointBytes,
  type DataLoss,
  type PinReply,
  memberDeadMs as usualDeadMs,
  usualReplicas,
} from '../../cell/index.ts';
import { bytes, bytesKey, json, Store, textKey } from '../../client/index.ts';
import type { AdminRequest } from '../../command/index.ts';
import { type Fault, System } from '../../component/index.ts';
import { Figures } from '../../gateway/index.ts';
import type { StatusReport } from '../../httpApi/index.ts';
import { EventualFigures } from '../../router/index.ts';
import {
  type FileBudget,
  fileBudget,
  formatAddress,
  openFileLimit,
  parseAddress,
  type RealPlatform,
} from '../../world/real/index.ts';
import { readNote, removeNote, writeNote } from '../folder/index.ts';
import { adminReplyOf } from './adminReply.ts';
import { backupDuty } from './backups/backupDuty.ts';
import { BackupSchedule } from './backups/backupSchedule.ts';
import { BackupStatus } from './backups/backupStatus.ts';
import { folderNote, localAddress } from './folderNote.ts';
import { HostedApps } from './hosting/hostedApps.ts';
import { type HttpServer, serveHttp } from './http/httpServer.ts';
import type { WatchBegin } from './http/lateStream.ts';
import type { MemberAdmin } from './http/memberRoutes.ts';
import { ownNames } from './http/ownNames.ts';
import type { RecordPeer } from './http/recordRoutes.ts';
import type { ReplicationAdmin } from './http/replicationRoutes.ts';
import { joinWarning, missingPeers } from './http/startupWait.ts';
import { statusReport } from './http/statusReport.ts';
import { isLastPeer, type LeaveOutcome } from './leaveOutcome.ts';
import {
  arrangeMsMax,
  backupLookMs,
  backupStopMsMax,
  contactsMax,
  expectationMs,
  goodbyeMsMax,
  handOnLookMs,
  handOnMsMax,
  leaveMsMax,
  mergeMsMax,
  pinMsMax,
  policyCheckMsMax,
  redirectMs,
  reportMsMax,
  splitMsMax,
  standDownMsMax,
} from './limits.ts';
import { makeLog } from './log.ts';
import { type LoopAdmin, loopAdminOf, startingLoopAdmin } from './loops/loopAdmin.ts';
import { openMachine } from './machine.ts';
import { reasonAgainst } from './operatingSystem.ts';
import { ignoredOptions, settingsIn } from './optionSettings.ts';
import { type CheckedOptions, checkOptions, type PeerOptions } from './options.ts';
import { restoreRecords } from './records/recordRestore.ts';
import { type PolicyAdmin, SystemPolicy } from './records/systemPolicy.ts';
import { redisPortAmong } from './redisPort.ts';
import { Reflection } from './reflection.ts';
import { replicationFactorsIn, setDegree } from './replicationFactors.ts';
import { type Hands, machineRoot } from './root.ts';
import { securedPeerAmong } from './securedContact.ts';
import { expelledText, isOpen } from './security/ownKeys.ts';
import { fetchOf, type PeerSecurity, type SecurityHost } from './security/peerSecurity.ts';
import type { EndReason } from './startup.ts';
import { StartError, StartupStatus, sentence } from './startup.ts';
import { PeerThreads } from './threads/peerThreads.ts';
import { planThreads } from './threads/threadPlan.ts';

/** A running peer, which is a part of the system and gives the program access to the store. */
export class Peer {
  /** The store with strings as keys and JSON as values. `store.as(keys, values)` gives other types. */
  readonly store: Store<string, unknown>;
  /**
   * Resolves when the peer ends by itself: it left, its disk failed, or another peer thread of this process failed.
   * Never resolves after `stop`.
   */
  readonly ended: Promise<EndReason>;
  readonly #options: CheckedOptions;
  readonly #platform: RealPlatform;
  readonly #system: System;
  readonly #hands: Hands;
  readonly #policy: SystemPolicy;
  readonly #figures: Figures;
  readonly #eventual: EventualFigures;
  readonly #http: HttpServer | undefined;
  readonly #startupStatus: StartupStatus;
  readonly #seats: PeerThreads;
  readonly #security: PeerSecurity | undefined;
  readonly #backups: BackupSchedule;
  readonly #backupStatus: BackupStatus;
  readonly #apps: HostedApps;
  readonly #startedMs = performance.now();
  /** Resolves when the peer stops, so that nothing waits for work that is no longer done. */
  readonly #stopping: Promise<undefined>;
  #announceStop = (): void => {};
  #stopped: Promise<void> | undefined;
  /** Empty until the peer has joined a system; undefined for a folder of an older version until then. */
  #systemId: string | undefined;

  private constructor(parts: Parts) {
    this.#options = parts.options;
    this.#systemId = (readNote(parts.options.data) ?? { systemId: '' }).systemId;
    this.#platform = parts.platform;
    this.#system = parts.system;
    this.#hands = parts.hands;
    this.#policy = new SystemPolicy(parts.hands, parts.platform.identity.name, settingsIn(parts.options));
    this.#figures = parts.figures;
    this.#eventual = parts.eventual;
    this.#startupStatus = parts.startupStatus;
    this.#http = parts.http;
    this.#seats = parts.seats;
    this.#security = parts.security;
    this.#apps = parts.apps;
    const { hands, platform } = parts;
    const own = { by: this.name, status: () => this.status(), fetch: fetchOf(parts.security) };
    const duty = { hands, policy: this.#policy, log: platform.world.log, ...own };
    this.#backups = new BackupSchedule(backupDuty(duty), backupLookMs);
    this.#backupStatus = new BackupStatus(hands.records, this.#policy);
    this.#stopping = new Promise((resolve) => {
      this.#announceStop = () => resolve(undefined);
    });
    this.store = new Store(parts.hands.bridge, textKey, json());
    this.ended = parts.startupStatus.ended.then(async (endReason) => {
      if (endReason.kind === 'left') this.#note({ hasLeft: true });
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
    const peer = await begin(checked.value, plan.value, budget.value, progress);
    void peer.#checkPolicy();
    return peer;
  }

  /** @internal Starts an additional peer of this process in the current thread. */
  static startSeat(options: CheckedOptions, budget: FileBudget, progress: (text: string) => void): Promise<Peer> {
    return begin(options, [], budget, progress);
  }

  /** @internal */
  static of(parts: Parts): Peer {
    const peer = new Peer(parts);
    parts.reporter.policy = peer.#policy;
    parts.reporter.restoreRecords = async (records) => {
      const stored = await restoreRecords(parts.hands, records);
      return stored.ok ? (parts.security?.reseal() ?? stored) : stored;
    };
    parts.reporter.report = () => peer.status();
    parts.reporter.leave = () => peer.leave();
    parts.reporter.split = (at) => peer.#split(at);
    parts.reporter.merge = (at) => peer.#merge(at);
    parts.reporter.arrange = (at, wish) => peer.#arrange(at, wish);
    parts.reporter.degrees = async () => replicationFactorsIn((await parts.hands.report()).cells);
    parts.reporter.setDegree = (prefix, replicas) => setDegree(parts.hands.bridge, prefix, replicas);
    parts.reporter.loopAdmin = loopAdminOf(parts.hands);
    parts.security?.open({
      ...{ name: peer.name, address: peer.address, log: parts.platform.world.log, records: parts.hands.records },
      contacts: () => peer.#contacts(),
      membership: () => peer.#membership(),
      onExpelled: () => parts.startupStatus.tell(expelledText(peer.data), true),
    });
    parts.apps.open(
      parts.hands,
      localAddress(parts.options, parts.options.redis, peer.redis),
      parts.platform.world.log,
    );
    parts.reporter.pin = (cell) => peer.#pin(cell);
    parts.reporter.rescue = (cell, consent) => parts.hands.rescue(cell, consent);
    parts.reporter.watch = (prefix, resume, locks) => peer.#watch(prefix, resume, locks);
    peer.#note({ hasLeft: false });
    void parts.startupStatus.joined.then(async () => {
      parts.reporter.systemId = peer.#systemId = (await parts.hands.report()).view?.systemId ?? '';
      if (peer.#stopped === undefined) peer.#note({ hasLeft: false });
    });
    return peer;
  }

  /** Name of the peer, as stored in its folder at the first start. */
  get name(): string {
    return this.#platform.identity.name;
  }

  /** Address for other peers, which use it as `join`. */
  get address(): string {
    return this.#platform.address;
  }

  /** Address for Redis clients; empty if there is no Redis server. */
  get redis(): string {
    return this.#platform.clientAddress ?? '';
  }

  /** `host:port` of the web page and the HTTP interface; empty if there is no HTTP server. */
  get http(): string {
    return this.#http?.address ?? '';
  }

  /** Whether its system has TLS and passwords. */
  get isSecured(): boolean {
    return this.#security !== undefined;
  }

  /** Folder of this peer's data. */
  get data(): string {
    return this.#options.data;
  }

  /** The state of the system as this peer sees it. Includes peers with `isHidden`, which `GET /status` leaves out. */
  async status(): Promise<StatusReport> {
    const state = await withTimeLimit(this.#hands.report(), reportMsMax);
    const policy = this.#system.query(Cells).first()?.attributes;
    return statusReport({
      state,
      self: {
        id: `${this.name}#${this.#platform.identity.incarnation}`,
        name: this.name,
        address: this.address,
        redis: this.redis,
        http: this.http,
        data: this.data,
        processId: process.pid,
        uptimeMs: Math.round(performance.now() - this.#startedMs),
        isInsecure: isOpen(this.#options) && this.#security === undefined,
        memberDeadMs: policy?.memberDeadMs.get() ?? this.#options.memberDeadMs ?? usualDeadMs,
      },
      figures: this.#figures,
      eventual: this.#eventual,
      platform: this.#platform,
      events: this.#system.eventsHandled,
      troubles: this.#startupStatus.current,
      security: this.#security,
      backups: this.#backupStatus.report,
    });
  }

  /**
   * Moves the data of this peer to others, leaves the system for good and stops. Its folder can be deleted then. If
   * there is no other peer to take over, nothing changes and the result is `alone`.
   */
  async leave(): Promise<LeaveOutcome> {
    const state = await withTimeLimit(this.#hands.report(), reportMsMax);
    if (state?.view !== undefined && isLastPeer(state.withoutData.leaveOut(state.view))) return 'alone';
    // The other peer threads leave first: after this peer has left, the process cannot be started again, and their data
    // would be unreachable.
    if ((await this.#seats.leave()) === 'not yet') return 'not yet';
    this.#hands.leave();
    // Not `this.ended`: it waits for the HTTP server to close, which waits for the response to this very request.
    const endReason = await withTimeLimit(Promise.race([this.#startupStatus.ended, this.#stopping]), leaveMsMax);
    return endReason?.kind === 'left' ? 'left' : 'not yet';
  }

  /** Addresses of peers that a newcomer can call: this one first. */
  async #contacts(): Promise<readonly string[]> {
    const { peers } = await this.status();
    const others = peers.filter(({ status, address }) => status === 'alive' && address !== this.address);
    return [this.address, ...others.map(({ address }) => address)].slice(0, contactsMax);
  }

  async #membership(): ReturnType<SecurityHost['membership']> {
    const { view, versions } = await this.#hands.report();
    const alive = view?.peers.filter(({ status }) => status === 'alive').map(({ name }) => name) ?? [];
    // After a restart the format of the folder tells the level sooner than other peers do.
    return { level: Math.max(versions.level, this.#platform.folder.format - 1), alive };
  }

  /** Reports options of this peer that do not hold. */
  async #checkPolicy(): Promise<void> {
    const policy = await this.#policy.read(policyCheckMsMax);
    if (policy.ok && policy.value !== undefined)
      this.#startupStatus.report(ignoredOptions(this.#options, policy.value.values));
  }

  async #split(at: Key): Promise<Result<unknown, string>> {
    return adminReplyOf(await this.#hands.bridge.call({ kind: 'border', at }, splitMsMax), 'split');
  }

  async #merge(at: Key): Promise<Result<unknown, string>> {
    return adminReplyOf(await this.#hands.bridge.call({ kind: 'merge', at }, mergeMsMax), 'been merged');
  }

  async #arrange(at: Key, wish: AdminRequest): Promise<Result<unknown, string>> {
    return adminReplyOf(await this.#hands.bridge.call({ kind: 'arrange', at, wish }, arrangeMsMax), 'done this');
  }

  #watch(prefix: Key, resume: string | undefined, locks: boolean): Promise<WatchBegin> {
    // Without a prefix a token may continue any watch: the user may read all keys then.
    const query = {
      locks,
      ...(prefix !== '' && { prefix: bytesOfKey(prefix) }),
      ...(resume !== undefined && { resume }),
    };
    return this.store.as(bytesKey, bytes).watch(query);
  }

  async #pin(cell: string): Promise<PinReply> {
    const pinning = this.#hands.pin(cell);
    const reply = await withTimeLimit(pinning, pinMsMax);
    if (reply !== undefined) return reply;
    // Releases the snapshot if it still arrives.
    void pinning.then((late) => late.kind === 'pinned' && late.pinnedSnapshot.close());
    return { kind: 'refused', reason: `its leader could not write it to disk within ${pinMsMax / 1000} s` };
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
    this.#announceStop();
    this.#backupStatus.stop();
    await this.#apps.leave();
    await Promise.all([this.#seats.stop(), this.#standDown(), withTimeLimit(this.#backups.stop(), backupStopMsMax)]);
    await this.#handOn();
    if (!this.#options.holds) await this.#leaveAtOnce();
    this.#hands.stop();
    await this.#platform.close();
    await this.#http?.close();
    this.#security?.close();
  }

  /**
   * Leaves the system as a peer without data, which does not come back: the others stop calling its address, and its
   * folder is cleared.
   */
  async #leaveAtOnce(): Promise<void> {
    if (!this.#system.isHalted) await withTimeLimit(this.#hands.sayGoodbye(), goodbyeMsMax);
    removeNote(this.data);
    this.#platform.folder.removeAtClose();
  }

  /** Transfers the leadership of its cells before the stop, so that clients hardly notice it. */
  async #standDown(): Promise<void> {
    if (this.#system.isHalted) return;
    const hasLed = await withTimeLimit(this.#hands.standDown(), standDownMsMax);
    // Redirects commands that are still on their way to this peer. Otherwise their senders would wait for a timeout.
    if (hasLed) await new Promise((resolve) => setTimeout(resolve, redirectMs));
  }

  /**
   * Waits until pending writes are done, because no other peer knows them. Clients may continue to write, so the wait
   * is limited.
   */
  async #handOn(): Promise<void> {
    const endMs = performance.now() + handOnMsMax;
    const isOwing = (): boolean => this.#eventual.owed + this.#hands.openWrites > 0 && !this.#system.isHalted;
    while (isOwing() && performance.now() < endMs) {
      await new Promise((resolve) => setTimeout(resolve, handOnLookMs));
    }
  }

  /** Writes the addresses to the folder, for commands on this machine. */
  #note(fate: { readonly hasLeft: boolean }): void {
    writeNote(
      this.data,
      { ...folderNote(this.#options, this), systemId: this.#systemId, ...fate },
      this.#platform.world.log,
    );
  }
}

interface Foundation {
  /** Missing in a system without TLS. */
  readonly security: PeerSecurity | undefined;
  readonly options: CheckedOptions;
  readonly platform: RealPlatform;
  readonly startupStatus: StartupStatus;
  readonly figures: Figures;
  readonly seats: PeerThreads;
  readonly eventual: EventualFigures;
  readonly apps: HostedApps;
  readonly budget: FileBudget;
}

interface Parts extends Foundation {
  readonly system: System;
  readonly hands: Hands;
  readonly http: HttpServer | undefined;
  readonly reporter: LateReporter;
}

/**
 * The interface between the HTTP server and the peer. The server starts first, so the methods are replaced when the
 * peer exists.
 */
interface LateReporter extends MemberAdmin, ReplicationAdmin {
  readonly apps: HostedApps;
  readonly security: PeerSecurity | undefined;
  policy: PolicyAdmin;
  restoreRecords: RecordPeer['restoreRecords'];
  loopAdmin: LoopAdmin;
  report(): Promise<StatusReport>;
  systemId: string;
  readonly reflection: Reflection;
  leave(): Promise<LeaveOutcome>;
  split(at: Key): Promise<Result<unknown, string>>;
  merge(at: Key): Promise<Result<unknown, string>>;
  pin(cell: string): Promise<PinReply>;
  rescue(cell: string, consent: string | undefined): Promise<Result<DataLoss, string>>;
  watch(prefix: Key, resume: string | undefined, locks: boolean): Promise<WatchBegin>;
}

/**
 * Opens the disk and the sockets and starts all peer threads in parallel: the first peer may wait for cells whose
 * members are on the others.
 */
async function begin(
  options: CheckedOptions,
  plan: readonly CheckedOptions[],
  budget: FileBudget,
  told: ((text: string) => void) | undefined,
): Promise<Peer> {
  const log = makeLog(options.name);
  const { security, platform } = await openMachine(options, budget, log);
  const progress = told ?? (() => {});
  progress(`Peer ${platform.identity.name} has opened ${options.data} and listens at ${platform.address}.`);
  const startupStatus = new StartupStatus(progress, told ?? ((text) => log.note('warn', 'start', () => text)));
  const own = parseAddress(platform.address);
  assert(own.ok, () => `${platform.address} is where this peer listens`);
  const join = [own.value, ...options.join];
  for (const { data } of plan) security?.share(data);
  const seats = new PeerThreads(
    plan.map((seat) => ({ ...seat, join, beginWith: undefined, new: false })),
    budget,
    progress,
  );
  void seats.failed.then((reason) => startupStatus.end({ kind: 'failed', reason: sentence(reason) }));
  try {
    const eventual = new EventualFigures();
    const apps = new HostedApps(options, security?.credential);
    const parts = { options, platform, security, startupStatus, apps, budget };
    return await assemble({ ...parts, figures: new Figures(), eventual, seats });
  } catch (thrown) {
    await seats.stop();
    await platform.close();
    throw thrown;
  }
}

/** The responses of the HTTP server until the peer exists. */
function startingReporter(security: PeerSecurity | undefined, apps: HostedApps): LateReporter {
  const refuse = () => Promise.resolve(failure('the peer is starting'));
  return {
    policy: { options: {}, read: refuse, write: refuse },
    restoreRecords: refuse,
    report: () => Promise.reject(new Error('the peer is starting')),
    systemId: '',
    reflection: new Reflection(),
    security,
    leave: () => Promise.resolve('not yet'),
    split: refuse,
    merge: refuse,
    arrange: refuse,
    loopAdmin: startingLoopAdmin(),
    apps,
    degrees: () => Promise.reject(new Error('the peer is starting')),
    setDegree: refuse,
    pin: () => Promise.resolve({ kind: 'refused', reason: 'the peer is starting' }),
    rescue: refuse,
    watch: () => Promise.resolve(failure({ kind: 'unavailable', message: 'the peer is starting' })),
  };
}

async function assemble(foundation: Foundation): Promise<Peer> {
  const { options, platform, security, startupStatus, figures, eventual, apps, budget } = foundation;
  const reporter = startingReporter(security, apps);
  const names = ownNames(options);
  const http =
    options.http &&
    (await serveHttp(options.http, platform.address, names, reporter, security?.credential, budget.http));
  if (http !== undefined && !http.ok) throw new StartError(http.error);
  const system = new System({
    scheduler: platform.scheduler,
    onFault: (fault) => platform.world.log.note('error', 'fault', () => describe(fault)),
    onHalt: (fault) => startupStatus.end({ kind: 'failed', reason: `A bug stopped this peer, at ${describe(fault)}` }),
  });
  reporter.reflection.open(system);
  const hands = machineRoot(system, {
    platform,
    users: security?.directory,
    runner: apps.runner,
    stores: apps.stores,
    figures,
    clientsMax: budget.clients,
    eventual,
    policy: policyOf(options),
    loopOptions: settingsIn(options),
    contacts: options.join.map(formatAddress),
    beginsTogether: options.beginWith !== undefined,
    isNew: options.new || options.listen.port === 0,
    holds: options.holds,
    http: http?.value.address ?? '',
    zone: options.zone,
    host: options.host,
    joined: (isFounding) => {
      startupStatus.becomeJoined();
      if (!isFounding) return;
      const { address, identity } = platform;
      const how = security === undefined ? `Others join it with --join ${address}` : 'It has TLS and passwords';
      startupStatus.progress(`Peer ${identity.name} creates a new system. ${how}.`);
    },
    ready: () => startupStatus.becomeReady(),
    startupStatus: (reason, isFinal) => {
      if (isFinal || startupStatus.isOver) startupStatus.tell(reason, isFinal);
      else void adviceOn(options, security).then((advice) => startupStatus.report(advice ?? reason));
    },
    endReason: (endReason) => startupStatus.end(endReason),
  });
  const peer = Peer.of({ ...foundation, system, hands, http: http?.value, reporter });
  await untilReady(peer, foundation);
  const advice = joinWarning(await peer.status(), options.join.map(formatAddress));
  if (advice !== undefined) startupStatus.progress(advice);
  void http?.value.load();
  return peer;
}

/** Says meanwhile which peers are missing. If the start fails, the peer is stopped. */
async function untilReady(peer: Peer, { security, startupStatus, seats }: Foundation): Promise<void> {
  const looking = setInterval(async () => {
    startupStatus.report(security?.credential.obstacle ?? missingPeers(await peer.status()));
  }, expectationMs);
  try {
    await Promise.race([Promise.all([startupStatus.ready, seats.ready]), peer.ended.then(failOnEnd)]);
  } catch (thrown) {
    await peer.stop();
    throw thrown;
  } finally {
    clearInterval(looking);
  }
}

/** Why none of the contacts may have answered; undefined if nothing more is known. */
async function adviceOn({ join }: CheckedOptions, security: PeerSecurity | undefined): Promise<string | undefined> {
  return (
    security?.credential.obstacle ?? (await redisPortAmong(join)) ?? (security ? undefined : securedPeerAmong(join))
  );
}

function failOnEnd(endReason: EndReason): never {
  throw new StartError(endReason.kind === 'left' ? 'The peer left while it was starting.' : sentence(endReason.reason));
}

function describe({ path, event, error }: Fault): string {
  return `${path}, ${event}: ${error instanceof Error ? error.message : String(error)}`;
}

function withTimeLimit<T>(promise: Promise<T>, limitMs: number): Promise<T | undefined> {
  let timer: NodeJS.Timeout | undefined;
  const limit = new Promise<undefined>((resolve) => {
    timer = setTimeout(() => resolve(undefined), limitMs);
  });
  return Promise.race([promise, limit]).finally(() => clearTimeout(timer));
}

function policyOf(options: CheckedOptions): CellPolicy {
  const { memberDeadMs, scrubEveryMs } = effectiveSettings({}, settingsIn(options)).settings;
  const every = Number.isFinite(scrubEveryMs) ? scrubEveryMs : undefined;
  return { replicas: usualReplicas, reads: options.reads, memberDeadMs, checkpointBytes, scrubEveryMs: every };
}
