import { levelFor } from '../../foundation/base/index.ts';
import { type Context, component, type Ref } from '../../foundation/component/index.ts';
import { Membership, nameOfPeer, type PeerId, type View } from '../../foundation/membership/index.ts';
import { patientClockOf, type World } from '../../foundation/world/index.ts';
import { LoopControl, type Symptoms } from '../../management/autopilot/index.ts';
import { type CellReport, CellStatus, isReservedCell, ledRecordCell } from '../../store/cell/index.ts';
import { RecordClient, systemRecords, type WriteOutcome } from '../../store/records/index.ts';
import { type Reply, StorePort } from '../../store/router/index.ts';
import { type App, isAsleep, isRollingOut } from './app.ts';
import { AppController, type Change, type ReconcileInput } from './appController.ts';
import { adviceIn, noteChange } from './appDecisions.ts';
import { AppRecords, type Stored, type StoredApp } from './appRecords.ts';
import { CalmWatch } from './calmWatch.ts';
import type { StoreAccess } from './contact/storeAccess.ts';
import { StoreContact } from './contact/storeContact.ts';
import { leavingLayersOf } from './containers/layerOrder.ts';
import { CrashRecorder } from './crashRecorder.ts';
import type { DataMember } from './data/situation.ts';
import { hostReportOf } from './hostReport.ts';
import type { Host } from './instance.ts';
import { jobStatusesOf } from './jobs/jobStatus.ts';
import { OwnRuns } from './jobs/ownRuns.ts';
import {
  backlogValidMs,
  busyReportMs,
  calmMs,
  calmPassMs,
  idleReconcileMs,
  leaveAloneMs,
  leaveMsMax,
  reconcileMs,
  reportMs,
} from './limits.ts';
import { orderFor, type PlacedApp, type Runner, withoutStore } from './order.ts';
import { OverloadLoop } from './overload/overloadLoop.ts';
import { hostsIn, isAlive, PeerReports } from './peerReports.ts';
import { isSettling, needsWorkflow } from './points/guard.ts';
import { Apps, type ServiceFigures } from './port.ts';
import { Diagnoses } from './quarantine/diagnoses.ts';
import { isUnproven } from './rollout/probation.ts';
import { Backlogs } from './scaling/backlog.ts';
import { figuresOf, SharedFigures } from './scaling/sharedFigures.ts';
import { TrafficHistory } from './scaling/trafficHistory.ts';
import { sleepersIn } from './sleep/sleepers.ts';
import type { SleepInput } from './sleep/sleepRules.ts';

export interface HostingInit {
  readonly world: World;
  readonly self: PeerId;
  readonly runner: Runner;
  readonly symptoms: Symptoms;
  readonly storeAccess: StoreAccess;
  /** Whether this peer belongs to a system. */
  readonly hasJoined: () => boolean;
  /** The feature level of the system. */
  readonly level: () => number;
}

const appLoops = ['instances', 'scale', 'memory', 'sleep'] as const;

const ports = {
  provides: { apps: Apps },
  requires: { membership: Membership, status: CellStatus, records: StorePort, access: StorePort },
} as const;
type Ports = Context<typeof ports.provides, typeof ports.requires>;

/** Runs the instances that are placed on this peer. On the manager it also reconciles all applications. */
export const Hosting = component('hosting', {
  ...ports,
  setup: (context, init: HostingInit) => void new HostingPeer(context, init),
});

class HostingPeer {
  readonly #ports: Ports;
  readonly #init: HostingInit;
  readonly #name: string;
  readonly #bootId: string;
  readonly #records: AppRecords;
  readonly #control: LoopControl;
  readonly #watch: CalmWatch;
  readonly #overload: OverloadLoop;
  readonly #runs: OwnRuns;
  readonly #reports = new PeerReports();
  readonly #diagnoses = new Diagnoses();
  readonly #shared: SharedFigures;
  readonly #backlogs = new Backlogs((command, done) => {
    const reply = this.#ports.ref<Reply>((one) => done(one.kind === 'done' ? one.answer : undefined));
    this.#ports.requires.access.emit.call({ command, timeoutMs: backlogValidMs, reply, tag: 0, connectionOrder: 0 });
  });
  #traffic = new TrafficHistory(calmMs);
  /** This peer has a copy of the records, so it may become the manager and needs the history of the traffic. */
  #isCandidate = false;
  #controller: AppController | undefined;
  #crashes: CrashRecorder | undefined;
  /** A second controller, whose changes are not written. */
  #adviser: AppController | undefined;
  #view: View | undefined;
  #stored: Stored = { apps: [], hosts: [], hasFigures: false };
  /** Undefined before the first read. */
  #contact: StoreContact | undefined;
  #reportedFailures = 0;
  #passes = 0;
  #actions = { instances: 0, scale: 0, memory: 0, sleep: 0 };
  #passMs = Number.NEGATIVE_INFINITY;
  /** The requests that all instances have had, as of the last pass. */
  #requests = 0;
  #isReconciling = false;
  #isDue = false;
  /** Stays true after the wait has ended, so that this peer gets no new instances. */
  #isLeaving = false;
  #leaving: { readonly reply: Ref<void>; readonly untilMs: number } | undefined;

  constructor(context: Ports, init: HostingInit) {
    this.#ports = context;
    this.#init = init;
    this.#name = nameOfPeer(init.self);
    this.#bootId = init.world.entropy.hex(8);

    const { membership, records } = context.requires;
    const replies = context.ref<Reply>((reply) => calls.onReply(reply));
    const calls = new RecordClient((call) => records.emit.call({ ...call, reply: replies }));
    this.#records = new AppRecords(calls, this.#name);
    this.#runs = new OwnRuns({ peer: this.#name, bootId: this.#bootId }, this.#records, () => this.#reconcile());
    this.#shared = new SharedFigures(calls);
    this.#control = new LoopControl({
      name: this.#name,
      records: calls,
      nowMs: () => this.#nowMs,
      wallMs: () => this.#wallMs,
    });
    this.#overload = new OverloadLoop(this.#control);

    const { apps, placements, hostStates } = systemRecords;
    const watchHost = { records: calls, nowMs: () => this.#nowMs, onChange: () => this.#reconcile() };
    this.#watch = new CalmWatch(watchHost, [apps, placements, hostStates]);

    membership.on.view((view) => {
      this.#view = view;
      this.#watch.noteNews();
      init.runner.onMembersChanged?.();
    });

    const changed = context.ref(() => this.#onNews());
    init.runner.watch(() => changed.tell());
    this.#serveRequests(context.provides.apps.on);

    context.onStart(() => {
      // After a restart of this component the view was already published.
      if (this.#view === undefined) membership.emit.repeat();
      this.#tick();
    });
  }

  #serveRequests(on: Ports['provides']['apps']['on']): void {
    on.reconcile(() => this.#onNews());
    on.leave(({ reply }) => {
      this.#isLeaving = true;
      this.#leaving = { reply, untilMs: this.#nowMs + leaveMsMax };
      this.#onNews();
    });
    on.setDrained(({ isDrained }) => {
      this.#isLeaving = isDrained;
      this.#onNews();
    });

    on.members(({ reply }) => reply.tell(this.#members()));
    on.hosts(({ reply }) => reply.tell(this.#hosts()));

    on.figures(({ reply }) => {
      if (this.#stored.hasFigures || this.#stored.apps.length === 0) reply.tell(this.#figures());
      else this.#shared.read(this.#figures(), (figures) => reply.tell(figures));
    });

    on.jobs(({ reply }) => reply.tell(this.#placedApps.flatMap(({ app, placed }) => jobStatusesOf(app, placed))));
    on.loops(({ reply }) =>
      reply.tell([
        ...appLoops.map((loop) => this.#control.reportOf(loop, this.#passes, this.#actions[loop])),
        this.#overload.report,
      ]),
    );
  }

  #onNews(): void {
    this.#watch.noteNews();
    this.#reconcile();
  }

  get #nowMs(): number {
    return this.#init.world.clock.monotonicMs();
  }

  /** The clock for times in the records. */
  get #wallMs(): number {
    return this.#init.world.clock.wallMs();
  }

  get #patientMs(): number {
    return patientClockOf(this.#init.world).monotonicMs();
  }

  #tick(): void {
    this.#init.storeAccess.onTick(this.#view, this.#patientMs);

    // A read may take long. Instances that must not run without the store are stopped in time anyway.
    if (this.#isReconciling) this.#run();
    if (!this.#watch.isCalm || this.#nowMs - this.#passMs >= calmPassMs * almost) this.#reconcile();
    this.#leaveInTime();

    const { timer, entropy } = this.#init.world;
    const everyMs = this.#stored.apps.length === 0 ? idleReconcileMs : this.#hasCanary ? busyReportMs : reconcileMs;
    timer.after(
      everyMs * (0.9 + entropy.fraction() / 5),
      this.#ports.ref(() => this.#tick()),
    );
  }

  /** Runs one pass at a time. A change during a pass causes another one. */
  #reconcile(): void {
    if (!this.#init.hasJoined()) return this.#endLeaving();

    this.#isDue = this.#isReconciling;
    if (this.#isReconciling) return;

    this.#isReconciling = true;
    this.#passMs = this.#nowMs;
    const askedMs = this.#patientMs;
    this.#records.read(this.#isCandidate || this.#init.level() < levelFor.hostStates, (stored) => {
      if (stored !== undefined) {
        if (this.#stored.hasFigures && !stored.hasFigures) this.#traffic = new TrafficHistory(calmMs);
        this.#stored = stored;
        this.#contact = new StoreContact(this.#init.world, this.#view);
        this.#init.storeAccess.onRead(stored.apps, askedMs, this.#patientMs);
        this.#reports.learn(stored.hosts, this.#patientMs);
        if (stored.hasFigures) this.#traffic.learn(this.#hosts(), this.#nowMs);
        this.#diagnose();
      }

      this.#followActivity(stored !== undefined);
      this.#run();
      const end = (): void => {
        this.#isReconciling = false;
        if (this.#isDue) this.#reconcile();
      };

      if (stored === undefined || stored.apps.length === 0) return end();

      // Every peer reads the policy: it shows its loops, and it may become the manager.
      this.#control.followPolicy(() => this.#reconcile());
      this.#ports.requires.status.emit.ask({ reply: this.#ports.ref((cells) => this.#manage(cells, end)) });
    });
  }

  /** Requests, rollouts and lost instances are judged by time, so they keep the passes frequent. */
  #followActivity(hasRead: boolean): void {
    const hosts = this.#hosts();
    const traffic = [this.#init.runner.report, ...hosts].flatMap((report) => report.traffic);
    const requests = traffic.reduce((sum, one) => sum + one.requests, 0);

    const isChanging = ({ app, placed }: PlacedApp): boolean =>
      isRollingOut(app) ||
      isSettling(app) ||
      isUnproven(app) ||
      placed.instances.some(({ peer, isDone }) => !isDone && hosts.every((one) => one.peer !== peer));
    const hasNews = !hasRead || this.#isLeaving || requests !== this.#requests || this.#placedApps.some(isChanging);
    if (hasNews) this.#watch.noteNews();

    this.#requests = requests;
    this.#watch.follow(this.#stored.apps.length > 0, this.#view?.peers.length ?? 0);
  }

  /** Returns the peers that are alive, with their reports. */
  #hosts(): readonly Host[] {
    const hosts = hostsIn(this.#reports.all, this.#view);
    return hosts.map((host) => (this.#control.isQuarantined(host.peer) ? { ...host, isQuarantined: true } : host));
  }

  /** Looks for peers on which a release fails that works elsewhere. */
  #diagnose(): void {
    const input = {
      nowMs: this.#patientMs,
      isQuarantined: this.#control.isQuarantined,
      isOverloaded: (name: string) => this.#members().some(({ peer, isBehind }) => peer === name && isBehind),
    };

    const isOn = this.#stored.hasFigures && this.#control.mayQuarantine && this.#init.level() >= levelFor.quarantine;
    if (isOn) this.#diagnoses.observe(this.#placedApps, this.#hosts(), input);
    else this.#diagnoses.clear();

    this.#init.symptoms.failingHosts = this.#diagnoses.failingHosts;
  }

  get #apps(): readonly App[] {
    return this.#placedApps.map(({ app }) => app);
  }

  get #placedApps(): readonly PlacedApp[] {
    return this.#stored.apps.flatMap(({ app, placed }) => (app === undefined ? [] : [{ app, placed }]));
  }

  /** Passes the desired state from the records to the runner, and reports its actual state. */
  #run(): void {
    if (this.#contact === undefined) return;

    const { runner } = this.#init;
    const isActive = this.#stored.apps.length > 0 || runner.report.instances.length > 0;
    if (isActive) {
      // Without the store this peer cannot know whether others have taken over.
      const isCut = this.#contact.hasExpired(this.#view, this.#init.level());
      if (isCut) this.#runs.stop();
      this.#runs.follow(this.#stored, runner.report.instances);
      const order = orderFor(this.#name, this.#placedApps, this.#hosts(), this.#runs.names);
      const routes = this.#overload.protect(order.routes, this.#placedApps, this.#init.level());
      this.#overload.observe(runner.report.throttled ?? [], this.#nowMs);
      runner.follow({
        ...order,
        routes,
        isCut,
        sleepers: sleepersIn(this.#placedApps, this.#control.settings.sleepAfterMs),
        isLeaving: this.#isLeaving,
        assignments: isCut ? withoutStore(order.assignments) : order.assignments,
      });
      this.#report();
    } else if (runner.report.relay !== '') runner.follow({ assignments: [], routes: [] });

    if (this.#leaving !== undefined && runner.report.instances.length === 0 && !this.#hasLeavingLayers)
      this.#endLeaving();
  }

  get #hasLeavingLayers(): boolean {
    const hosts = this.#hosts();

    return this.#placedApps.some(({ app, placed }) =>
      leavingLayersOf(app, placed, hosts).some(({ peer }) => peer === this.#name),
    );
  }

  /**
   * Stops waiting for other peers to take over the instances. Without the store they cannot learn that this peer
   * leaves.
   */
  #leaveInTime(): void {
    const hasOthers = this.#view?.peers.some((one) => one.name !== this.#name && isAlive(one));
    const aloneMs = this.#contact?.ageMs ?? Number.POSITIVE_INFINITY;
    if (this.#nowMs > (this.#leaving?.untilMs ?? 0) || aloneMs > (hasOthers ? leaveAloneMs : 2 * reconcileMs))
      this.#endLeaving();
  }

  #members(): readonly DataMember[] {
    const { busyPeers } = this.#init.world;
    const alive = this.#view?.peers.filter(isAlive) ?? [];
    return alive.map(({ name, zone, host, address }) => ({
      peer: name,
      zone,
      machine: host,
      isBehind: busyPeers?.isBehind(address),
    }));
  }

  #figures(): readonly ServiceFigures[] {
    return figuresOf(this.#apps, this.#traffic, this.#nowMs);
  }

  #endLeaving(): void {
    this.#leaving?.reply.tell();
    this.#leaving = undefined;
  }

  get #hasCanary(): boolean {
    return this.#stored.apps.some(({ app }) => app?.rollout?.phase === 'judging');
  }

  /** Reports after each change of state. Counters, such as the number of requests, are reported from time to time. */
  #report(): void {
    const own = this.#init.runner.report;
    if (own.relay === '' && own.ingress === '') return;

    const report = hostReportOf({ peer: this.#name, life: this.#bootId, isLeaving: this.#isLeaving }, own);
    const failures = report.traffic.reduce((sum, one) => sum + one.failures, 0);
    const everyMs = !this.#hasCanary ? reportMs : failures === this.#reportedFailures ? busyReportMs : 0;
    this.#reportedFailures = failures;
    this.#records.reports.write(report, this.#nowMs, everyMs * almost);
  }

  /** Decides about all applications, if this peer leads the cell of the records. */
  #manage(cells: readonly CellReport[], done: () => void): void {
    const led = ledRecordCell(cells);
    this.#isCandidate = cells.some(isReservedCell);
    this.#isDue ||= this.#isCandidate && !this.#stored.hasFigures;
    if (led === undefined || this.#view === undefined || !this.#stored.hasFigures) {
      this.#controller = undefined;
      this.#adviser = undefined;
      this.#crashes = undefined;
      return done();
    }
    this.#shared.publish(this.#nowMs, () => this.#figures());
    for (const { name } of this.#apps.filter(needsWorkflow)) this.#init.runner.beginGuardWork?.(name);
    if (!this.#control.isInformed || this.#suspectsBusyPeer() || this.#lacksBusyReport()) return done();
    const nowMs = this.#nowMs;
    this.#controller ??= new AppController(nowMs, this.#traffic);
    const { instancesMax, instanceBytesMax } = this.#control.settings;
    const input: ReconcileInput = {
      nowMs,
      wallMs: this.#wallMs,
      busyMs: this.#nowMs - this.#patientMs,
      apps: this.#placedApps,
      hosts: this.#hosts(),
      alive: new Set(this.#view.peers.filter(isAlive).map(({ name }) => name)),
      isWhole: this.#view.peers.every((one) => isAlive(one) || one.status === 'left'),
      backlogs: this.#backlogs.measure(this.#apps, this.#nowMs),
      diagnoses: this.#diagnoses,
      allowed: { instances: instancesMax, memoryBytes: instanceBytesMax },
      mayPlace: this.#control.mayAct('instances'),
      mayScale: this.#control.mayAct('scale'),
      mayRelieve: this.#mayAct('memory') && this.#control.mayAct('instances'),
      sleep: this.#sleepInput(this.#mayAct('sleep')),
      hasSafeDefaults: this.#init.level() >= levelFor.safeDefaults,
    };
    this.#advise(input);

    this.#crashes ??= new CrashRecorder(this.#control.log);
    this.#crashes.observe(input.hosts, this.#nowMs);

    const changes = this.#controller.reconcile(input);
    for (const action of this.#controller.memoryActions) this.#control.record(action);
    this.#actions.memory += this.#controller.memoryActions.length;

    const gone = this.#stored.apps.filter(({ app }) => app === undefined);
    this.#passes++;
    if (changes.length + gone.length === 0) return done();
    this.#records.term.acquire((fence) => {
      if (fence === undefined) return done();
      this.#write(changes, gone, led.level, done);
    });
  }

  #sleepInput(maySleep: boolean): SleepInput {
    const { runner } = this.#init;
    const nextTimerMs: SleepInput['nextTimerMs'] = (app, reading) =>
      runner.nextTimerMs === undefined ? Number.POSITIVE_INFINITY : runner.nextTimerMs(app, reading);

    return { policyMs: this.#control.settings.sleepAfterMs, maySleep, nextTimerMs };
  }

  /** Older peers could not show the decisions of the newer loops. */
  #mayAct(loop: 'memory' | 'sleep'): boolean {
    return this.#init.level() >= levelFor.resourceLoops && this.#control.mayAct(loop);
  }

  /** On a crowded machine a probe can fail before the first busy signal arrives. Such a suspicion ends in a moment. */
  #suspectsBusyPeer(): boolean {
    const { busyPeers } = this.#init.world;
    const peers = this.#view?.peers ?? [];
    return peers.some(({ status, address }) => status === 'suspected' && busyPeers?.isBusy(address));
  }

  /** Whether a busy peer runs anything, and its report had expired before this peer could read it (BUSY-4). */
  #lacksBusyReport(): boolean {
    const isReported = (name: string): boolean => this.#reports.all.some(({ peer }) => peer === name);
    const running = this.#placedApps.flatMap(({ placed }) => [
      ...placed.instances,
      ...placed.runs.filter(({ state }) => state === 'begun'),
    ]);
    const isUsed = (name: string): boolean => running.some(({ peer }) => peer === name);
    return this.#members().some(({ peer, isBehind }) => isBehind && !isReported(peer) && isUsed(peer));
  }

  /** Records the decisions that the loops would take if they did not only advise. */
  #advise(input: ReconcileInput): void {
    const mayPlace = this.#control.isAdvising('instances');
    const mayScale = this.#control.isAdvising('scale');
    const hasLevel = this.#init.level() >= levelFor.resourceLoops;
    const mayRelieve = hasLevel && this.#control.isAdvising('memory');
    const sleep = this.#sleepInput(hasLevel && this.#control.isAdvising('sleep'));
    const isAdvising = mayPlace || mayScale || mayRelieve || sleep.maySleep;
    this.#adviser = isAdvising ? (this.#adviser ?? new AppController(input.nowMs, this.#traffic)) : undefined;
    if (this.#adviser === undefined) return;

    const changes = this.#adviser.reconcile({ ...input, mayPlace, mayScale, mayRelieve, sleep });
    const actions = [...changes.flatMap((change) => adviceIn(change, input)), ...this.#adviser.memoryActions];
    for (const action of actions) this.#control.advise(action);
  }

  #note(change: Change, level: number): void {
    noteChange(this.#control, change, this.#hosts(), level);
    if (change.choices.size > 0) this.#actions.scale++;
    if (isAsleep(change.app) !== isAsleep(change.before.app)) this.#actions.sleep++;
    if (change.placed !== change.before.placed) this.#actions.instances++;
  }

  #write(changes: readonly Change[], gone: readonly StoredApp[], level: number, done: () => void): void {
    let open = changes.length + gone.length;
    const end = (written: WriteOutcome): void => {
      if (written === 'done') this.#isDue = true;
      if (--open === 0) done();
    };
    for (const stored of gone) this.#records.decide(stored, undefined, undefined, end);
    for (const change of changes) {
      const stored = this.#stored.apps.find(({ name }) => name === change.app.name)!;
      this.#records.decide(stored, change.app, change.placed, (written) => {
        if (written === 'done') this.#note(change, level);
        end(written);
      });
    }
  }
}

/** Passes run at irregular times, so a report that is due a moment later is sent now. */
const almost = 0.8;
