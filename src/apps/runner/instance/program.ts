import type { IncomingHttpHeaders, IncomingMessage, ServerResponse } from 'node:http';
import type { Socket } from 'node:net';
import type { Duplex } from 'node:stream';
import { setTimeout as pause } from 'node:timers/promises';
import type { Pool } from 'undici';
import { attempt } from '../../../foundation/base/index.ts';
import {
  type FailedCheck,
  type InstanceMemory,
  type InstanceReport,
  type InstanceState,
  startMsDefault,
} from '../../hosting/index.ts';
import { cutOffStopMs } from '../drivers/index.ts';
import {
  affinityKeyOf,
  type Backend,
  forward,
  lingerMs,
  newPool,
  type Outcome,
  RequestTracker,
  type ResponseObserver,
  streamsMs,
} from '../ingress/index.ts';
import { hungMsMax, measuresMax, restartFirstMs, restartMsMax, stableMs } from '../limits.ts';
import type { PortOfService } from '../links/index.ts';
import { linkPollMs } from '../links/index.ts';
import {
  ErrorTail,
  hardMemoryFactor,
  type InstanceLog,
  memoryProblem,
  memoryUseOf,
  outputMsMax,
  type Process,
  type ProcessGroup,
} from '../machine/index.ts';
import {
  type CheckHost,
  type InstanceTask,
  InstanceTls,
  type StorageClaim,
  type Workload,
  type WorkloadEntry,
  workOf,
} from '../workload/index.ts';
import { Instance } from './instance.ts';
import type { Workloads } from './workloads.ts';

const safeMethods = ['GET', 'HEAD', 'OPTIONS'];

/** An instance of a program: its processes, health checks and restarts. */
export class Program extends Instance<InstanceTask> implements Backend {
  readonly tracker = new RequestTracker();
  readonly headers = {};
  readonly affinityKey: string;
  readonly #folder: string;
  readonly #log: InstanceLog;
  readonly #errorTail = new ErrorTail(this.task.container && []);
  /** The reason for its last exit, which explains the restart. */
  #ending = '';
  #lastRunMs: number | undefined;
  #group: ProcessGroup | undefined;
  /** The programs of operators. They end with its own, because they use the same folders. */
  readonly #entered = new Set<ProcessGroup>();
  /** By the ports of extra addresses; undefined is the port of its service. */
  #pools = new Map<number | undefined, Pool>();
  #workload: Workload | undefined;
  #tls = new InstanceTls();
  /** Processor time of earlier starts, and of the running processes. */
  #cpuMsBefore = 0;
  #isHurried = false;
  #cpuMs = 0;
  #memory: Pick<InstanceMemory, 'bytes' | 'ownBytes'> = { bytes: 0 };
  #largeMeasures = 0;
  /** The reason why the runner stopped its processes; empty if it did not. */
  #endedFor = '';
  #wasReady = false;
  #standing = this.task.standing;
  /** The starts that have missed a deadline since it was last ready. */
  #lateStarts = 0;
  /** The state of the current start, for its checks and from them. */
  #outputMs = Number.NEGATIVE_INFINITY;
  #isOverdue = false;
  #failedCheck: FailedCheck | undefined;
  /** Its processes were stopped for the sake of its folder, which is no failure. */
  #isEvicted = false;

  readonly #claim: StorageClaim | undefined;

  /** `folder`: for its log and its temporary files. */
  constructor(task: InstanceTask, folder: string, workloads: Workloads) {
    super(task, workloads);
    this.#claim = workloads.claimStorage(task);
    this.affinityKey = affinityKeyOf(task.app, task.id);
    this.#folder = folder;
    this.#log = workloads.machine.logIn(folder);
    void this.#supervise();
  }

  override follow(task: InstanceTask): void {
    super.follow(task);
    this.#standing = task.standing;

    // A full disk must not end the runner. The next order tries again.
    if (this.#group !== undefined) attempt(() => this.workloads.layers.use(this.#folder, this.task.layer));
  }

  get isEnding(): boolean {
    return this.state === 'stopping' && this.#group !== undefined;
  }

  get cpuMs(): number {
    return this.#cpuMsBefore + this.#cpuMs;
  }

  /** The memory of its processes when they were last measured. */
  get memory(): InstanceMemory {
    const { app, service, id } = this.task;
    return { app, service, id, ...this.#memory };
  }

  override get report(): InstanceReport {
    const warning = this.isReady && this.problem !== '' && { checkWarning: this.problem };
    const { ports, udpPorts = [], speaksHttp, portWarning } = this.#workload ?? {};
    return {
      ...super.report,
      ...warning,
      ...(this.isReady && this.#failedCheck && { failedCheck: this.#failedCheck }),
      ...(this.state === 'starting' && this.#isOverdue && { isOverdue: true }),
      ...(ports && { ports }),
      ...(portWarning && { portWarning }),
      ...(speaksHttp && { speaksHttp }),
      ...(udpPorts.length > 0 && { udpPorts }),
      lastRunMs: this.#lastRunMs,
      problem: this.problem || this.#ending,
    };
  }

  serve(
    request: IncomingMessage,
    response: ServerResponse,
    headers: IncomingHttpHeaders,
    observer?: ResponseObserver,
    port?: number,
  ): Promise<Outcome> {
    const pass = (): Promise<Outcome> =>
      this.#workload === undefined
        ? Promise.resolve('again')
        : forward(this.#poolTo(port), request, response, headers, this.tracker, observer);

    const mayWrite = !safeMethods.includes(request.method ?? '');
    const delay = mayWrite ? this.#claim?.delayWrite(() => this.isReady) : undefined;

    return delay === undefined ? pass() : delay.then(() => (this.isReady ? pass() : 'again'));
  }

  #poolTo(port: number | undefined): Pool {
    const known = this.#pools.get(port);
    if (known !== undefined) return known;

    const pool = newPool('127.0.0.1', {
      connect: (_options, done) =>
        void this.connect(port).then(
          (socket) => done(null, socket),
          (error) => done(error, null),
        ),
    });
    this.#pools.set(port, pool);
    return pool;
  }

  async connect(port?: number): Promise<Socket> {
    const plain = await this.#workload?.connect(port);
    const isOwnPort = port === undefined || port === this.task.container?.port;
    const socket = isOwnPort ? await this.#tls.secure(plain) : plain;
    if (socket === undefined) throw Object.assign(new Error('the connection was refused'), { code: 'ECONNREFUSED' });

    return socket;
  }

  /** Opens a connection for a client of a TCP service; undefined if the instance refuses it. */
  async openStream({ port, protocol, caller }: PortOfService): Promise<Duplex | undefined> {
    if (this.isStopping) return undefined;
    if (protocol === 'udp') return this.#workload?.connectUdp?.(port!, caller);

    const socket = await this.#workload?.connect(port, caller);
    // A single instance has no successor yet, so it ends its connections itself.
    if (!this.task.isOnce)
      socket?.once(
        'close',
        this.tracker.stream(() => socket.destroy()),
      );

    return socket;
  }

  get isRunning(): boolean {
    return this.#group?.hasEnded === false && !this.isStopping;
  }

  /** Starts a further program in it; undefined if it does not run. */
  enter(entry: WorkloadEntry): ProcessGroup | undefined {
    if (!this.isRunning) return undefined;

    const entered = this.#workload!.enter(entry);
    this.#entered.add(entered);
    void entered.isGone.then(() => this.#entered.delete(entered));
    return entered;
  }

  /** Kills a stopping container before its successor starts on another peer. */
  hurry(): void {
    const { container, isOnce } = this.task;
    if (!this.isStopping || !isOnce || container === undefined || this.#isHurried) return;

    this.#isHurried = true;
    this.#log.note('Its peer has lost contact with the majority, which may start it elsewhere. So it must stop here.');
    void this.#group?.end(cutOffStopMs);
  }

  /** Returns its processes. */
  measure(all: readonly Process[]): readonly Process[] {
    const members = this.#group?.membersIn(all) ?? [];
    const cpuMs = members.reduce((sum, one) => sum + one.cpuMs, 0);
    this.#cpuMs = Math.max(this.#cpuMs, cpuMs);

    this.#limitMemory(members);
    return members;
  }

  /** An instance that exceeds its memory is restarted after some time, or at once at the hard limit. */
  #limitMemory(members: readonly Process[]): void {
    // The kernel limits a container.
    const allowedBytes = this.task.container === undefined ? this.task.memoryBytes : Number.POSITIVE_INFINITY;
    const use = memoryUseOf(members, allowedBytes);
    this.#memory = members.length > 0 ? use : { bytes: 0 };

    const { bytes } = use;
    this.#largeMeasures = bytes > allowedBytes ? this.#largeMeasures + 1 : 0;

    const mustKill = bytes > hardMemoryFactor * allowedBytes;
    if (this.#largeMeasures < measuresMax && !mustKill) return;

    this.#largeMeasures = 0;
    this.#endedFor = memoryProblem(bytes, allowedBytes);
    void this.#group?.end(mustKill ? 0 : this.task.stopMs);
  }

  /** Graceful shutdown: accepts no new clients, drains open requests, then stops the processes. */
  async stop(): Promise<void> {
    await this.#stop();
    await this.#endEntered();
    this.#claim?.release();
  }

  async #stop(): Promise<void> {
    this.isStopping = true;
    const hasServed = this.isReady;
    if (this.state === 'ended') return;
    this.#update('stopping');

    // The successor of an instance with a folder waits for its end.
    const withdrawal = this.#workload?.withdraw?.(hasServed && !this.task.isOnce ? lingerMs + streamsMs : 0);
    if (hasServed) await this.tracker.drain(this.#claim && 0);
    await withdrawal;
    // Open responses may continue until the program exits.
    for (const pool of this.#pools.values()) void pool.close().catch(() => undefined);

    const group = this.#group;
    if (group === undefined) return;

    await group.end(this.task.stopMs);
    this.#group = undefined;

    // Its last output arrives a moment later.
    await Promise.race([group.outputEnded, pause(outputMsMax)]);
    this.#log.note('The instance was stopped.');
  }

  /** Health checks repeat the same state, so only changes are reported. */
  #update(state: InstanceState, problem = this.problem): void {
    if (this.state !== state) this.setState(state, problem);
    else if (this.problem !== problem) this.setState(state, problem, this.sinceMs);
  }

  /** Restarts the program with exponential backoff until the instance is stopped. */
  async #supervise(): Promise<void> {
    let waitMs = restartFirstMs;
    while (!this.isStopping) {
      const beganMs = performance.now();
      this.#isEvicted = false;
      const problem = await this.#run().catch((error: Error) => error.message);
      if (this.isStopping || this.state === 'ended') return;
      if (this.#isEvicted) continue;

      this.#ending = problem;
      this.#lastRunMs = Math.round(performance.now() - beganMs);
      this.#update('failing', problem);
      this.#log.note(`The instance ended: ${problem}`);
      if (this.#lastRunMs > stableMs) waitMs = restartFirstMs;
      await pause(waitMs * (0.75 + Math.random() / 2));
      waitMs = Math.min(2 * waitMs, restartMsMax);
      this.restarts++;
    }
  }

  /** Runs the program once. Returns the reason for its exit. */
  async #run(): Promise<string> {
    const onWait = (reason: string): void => void (this.isStopping || this.#update('preparing', reason));
    while (this.#group === undefined && this.task.reasonToWait !== undefined && !this.isStopping) {
      onWait(this.task.reasonToWait);
      await pause(linkPollMs);
    }
    while (!this.isStopping && !this.workloads.layers.use(this.#folder, this.task.layer)) await pause(linkPollMs);
    if (this.isStopping) return '';

    const workload = await this.workloads.prepare(this.task, this.#folder);
    try {
      if (this.task.isOnce) await this.workloads.machine.isAlone;
      const kept = await this.#claim?.open(workload.release, onWait);

      // A process that starts after `stop` would never be stopped.
      if (this.isStopping) return '';

      const print = (chunk: Buffer): void => {
        this.#outputMs = performance.now();
        this.#errorTail.append(chunk);
        this.#log.write(chunk);
      };
      return await this.#watch(workload, workload.start({ kept, print }));
    } finally {
      await this.#group?.isGone;
      await this.#endEntered();
      workload.close();
    }
  }

  async #watch(workload: Workload, group: ProcessGroup): Promise<string> {
    this.#endedFor = '';
    this.#outputMs = Number.NEGATIVE_INFINITY;
    this.#isOverdue = false;
    this.#failedCheck = undefined;
    this.#workload = workload;
    this.#group = group;
    this.#pools = new Map();
    this.#tls = new InstanceTls(this.task.checkRules?.domains[0]);
    this.#claim?.attach(group, () => this.#onEvict(), workload.container);
    this.#update('starting', '');

    const failure = await this.#failureOf(workload, group);
    const hasSucceeded = group.hasEnded && (await group.ended).code === 0;
    if (this.isStopping) return '';

    const problem = this.#endedFor || (workload.fault ?? failure);
    const isFinal = hasSucceeded || (group.hasEnded && this.task.mayFail === true);
    const isComplete = isFinal && workload.mayComplete && workload.fault === undefined && !this.#isEvicted;
    if (!this.#isEvicted && !isComplete) this.#update('failing', problem);

    await group.end(this.task.stopMs);
    this.#cpuMsBefore += this.#cpuMs;
    this.#cpuMs = 0;
    for (const pool of this.#pools.values()) void pool.destroy();

    if (isComplete) this.#onComplete(hasSucceeded ? '' : problem);
    return problem;
  }

  async #endEntered(): Promise<void> {
    await Promise.all([...this.#entered].map((group) => group.kill()));
  }

  /** `failure`: empty after a success. */
  #onComplete(failure: string): void {
    this.#ending = '';
    this.#log.note(
      failure === '' ? 'The container has completed.' : `The container has failed, and is not restarted: ${failure}`,
    );
    this.#update('ended', failure);
  }

  #onEvict(): void {
    this.#isEvicted = true;
    void this.#endEntered();
    if (!this.isStopping) this.#update('preparing', 'it waits for its folder');
  }

  /** Resolves with the reason when the program exits or fails its health checks. */
  async #failureOf(workload: Workload, group: ProcessGroup): Promise<string> {
    const { app, check: path, protocol, checkRules, firstStartMs = startMsDefault } = this.task;
    const startMsMax = this.#wasReady ? startMsDefault : firstStartMs;

    // The task dates from the first start, and its release may be live by now.
    const rules = checkRules && this.#wasReady ? { ...checkRules, isStrict: false } : checkRules;

    let phase: 'starting' | 'started' | 'over' = 'starting';
    const isCurrent = (): boolean => phase !== 'over' && !this.isStopping && !this.#isEvicted;
    const host = this.#checkHostFor(group, isCurrent);

    const onResult = (isReady: boolean, problem: string): void => {
      if (!isCurrent()) return;

      if (isReady) {
        phase = 'started';
        this.#wasReady = true;
        this.#isOverdue = false;
        this.#lateStarts = 0;
      }
      this.#update(isReady ? 'ready' : 'starting', problem);
    };

    const failure = await Promise.race([
      group.ended.then(({ text }) => this.#errorTail.explain(text, workload.secretValues)),
      workload
        .runChecks({ app, path, protocol, rules, group, host, startMsMax, hungMsMax }, onResult)
        .catch((error: Error) => error.message),
    ]);

    if (phase === 'starting' && !group.hasEnded) this.#lateStarts++;
    phase = 'over';
    return failure;
  }

  /** `isCurrent`: whether the results of this start still count. */
  #checkHostFor(group: ProcessGroup, isCurrent: () => boolean): CheckHost {
    return {
      hasData: this.task.hasData === true,
      startTimeoutMs: this.task.startMs,
      migrationMsMax: this.task.migrationMsMax,
      lateStarts: this.#lateStarts,
      traffic: this.tracker,
      tls: this.#tls,
      standing: () => this.#standing ?? { isLive: false, hasHealthySibling: false },
      activity: () => ({ ...workOf(group), outputMs: this.#outputMs }),
      onImpliedCheck: (failure) => {
        this.#failedCheck = failure;
      },
      onOverdue: (problem) => {
        if (!isCurrent()) return;
        if (!this.#isOverdue)
          this.#log.note('The start is late. It gets more time, because it may be working on its data.');

        this.#isOverdue = true;
        this.#update('starting', problem);
      },
    };
  }
}
