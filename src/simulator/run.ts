import type { Moment, TraceFilter } from '../foundation/world/simulated/index.ts';
import { AppOperators } from './apps/appOperators.ts';
import { ChangeLogCheck } from './checks/changeLogCheck.ts';
import { checkExpiries } from './checks/expiryCheck.ts';
import { History, shortened } from './checks/history.ts';
import { checkLinearizable } from './checks/linearizability.ts';
import { PayingComponents } from './components/payingComponents.ts';
import { coverageNames, type Seen } from './coverage.ts';
import type { DataRun } from './data/dataRun.ts';
import { PostgresRun } from './data/postgresRun.ts';
import { Nemesis } from './faults/nemesis.ts';
import { chaosMs, quietMsMax, settleMs, upgradeBeginsMs } from './limits.ts';
import { localitiesOf } from './localities.ts';
import type { AppliedEntry } from './observedState.ts';
import { QuarantineRun } from './quarantine/quarantineRun.ts';
import { RingRun } from './rings/ringRun.ts';
import type { Scenario } from './scenario.ts';
import { SimulatedSystem } from './simulatedSystem.ts';
import type { Script, Step } from './step.ts';
import { VideoRun } from './video/videoRun.ts';
import { VolumeRun } from './volume/volumeRun.ts';
import { AdminOperations } from './workloads/adminOperations.ts';
import { Bank } from './workloads/bank.ts';
import { EventualWriters } from './workloads/eventualWriters.ts';
import { Beginnings } from './workloads/firstStarts.ts';
import { LockingClients } from './workloads/lockingClients.ts';
import { LoopInstances } from './workloads/loopInstances.ts';
import { Merges } from './workloads/merges.ts';
import { MultiCellTransactions } from './workloads/multiCellTransactions.ts';
import { PipelineClients } from './workloads/pipelineClients.ts';
import { RedisClients } from './workloads/redisClients.ts';
import { RemoteClients } from './workloads/remoteClients.ts';
import { ScriptClients } from './workloads/scriptClients.ts';
import { dividesCells, Splits } from './workloads/splits.ts';
import { StaleReaders } from './workloads/staleReaders.ts';
import { TicketWorkers } from './workloads/ticketWorkers.ts';
import { ChangeRecord, isWatched, WatchClients } from './workloads/watchClients.ts';
import { Workload } from './workloads/workload.ts';

/** The result of one run of a scenario. */
export interface RunReport {
  readonly scenario: string;
  readonly seed: number;
  /** One sentence for each violation. Empty if all checks hold. */
  readonly violations: readonly string[];
  readonly seen: readonly Seen[];
  readonly operations: number;
  readonly faults: number;
  readonly simulatedMs: number;
  /** True if the run was stopped before its end. Then nothing was checked. */
  readonly isStopped: boolean;
  /** Hash of everything that happened in the run. The same seed always gives the same hash. */
  readonly traceHash: string;
  /** The trace lines that the options asked for. */
  readonly trace: readonly string[];
}

/** Options of one run. */
export interface RunOptions {
  /** Which trace lines to keep. Default: none. */
  readonly trace?: TraceFilter | undefined;
  /** Where to stop the run without checks. Default: at its end. */
  readonly until?: Moment | undefined;
  /** All peers run the program of the first release until this time. Default: as the scenario says. */
  readonly upgradesFromMs?: number | undefined;
  /** The feature level of that program instead. Default: 0. */
  readonly releasedLevel?: number | undefined;
  /** Called once for each entry that a cell applies. */
  readonly onApplied?: ((entry: AppliedEntry) => void) | undefined;
  /** @deprecated Use `onApplied`. */
  readonly onDeed?: ((entry: AppliedEntry) => void) | undefined;
}

/** Runs one seed: a phase with faults, then a quiet phase, then every check. */
export function runSeed(scenario: Scenario, seed: number, options: RunOptions = {}): RunReport {
  const run = begin(scenario, settingOf(scenario, seed), options);
  run.improvise();
  return run.report();
}

/** Runs one seed and records its steps as a script. */
export function recordSeed(scenario: Scenario, seed: number): { readonly report: RunReport; readonly script: Script } {
  const setting = settingOf(scenario, seed);
  const run = begin(scenario, setting, {});
  run.improvise();
  return { report: run.report(), script: { scenario: scenario.name, ...setting, steps: run.steps() } };
}

/**
 * Runs a script: its steps at their times, then a quiet phase, then every check. The run ends at the first violation.
 * Redis clients are not part of the steps: in scenarios that have them, they act at random by the seed of the script.
 */
export function runScript(scenario: Scenario, script: Script, options: RunOptions = {}): RunReport {
  const run = begin(scenario, script, options);
  run.follow(script.steps);
  return run.report();
}

/** Runs the seed of a report again. Returns a violation if the second run differs, which must never happen. */
export function checkRepeats(scenario: Scenario, report: RunReport): string[] {
  const again = runSeed(scenario, report.seed).traceHash;
  if (again === report.traceHash) return [];
  return [`SIM-1: the seed does not repeat: the trace hash was ${report.traceHash}, and then ${again}`];
}

function begin(
  scenario: Scenario,
  setting: Setting,
  options: RunOptions,
): Run | RingRun | VideoRun | DataRun | QuarantineRun {
  if (scenario.hasSuspect) return new QuarantineRun(scenario.name, setting, options);
  if (scenario.hasDatabase) return new PostgresRun(scenario.name, setting, options);
  if (scenario.hasVolume) return new VolumeRun(scenario.name, setting, options);
  if (scenario.hasViewers) return new VideoRun(scenario.name, setting, options);
  const { rings } = scenario;
  return rings === undefined ? new Run(scenario, setting, options) : new RingRun(scenario, rings, setting, options);
}

type Setting = Pick<Script, 'seed' | 'peers' | 'reads'>;

/** Draws the number of peers and the read mode from the seed, but apart from the draws of its universe. */
function settingOf(scenario: Scenario, seed: number): Setting {
  const draw = Math.imul(seed, 0x9e3779b1) >>> 0;
  const { least, most } = scenario.peers;
  const peers = least + ((draw >>> 8) % (most - least + 1));
  return { seed, peers, reads: (draw >>> 4) % 2 === 0 ? 'quorum' : 'lease' };
}

/** Clients that take part in some runs only, and act at random also in a script. */
interface Clients {
  start(): void;
  /** Missing if the clients continue to the end of the run. */
  stop?(): void;
  /** Reads all their keys after the last fault. `then` gets false if that failed. */
  readAll?(then: (isDone: boolean) => void): void;
  readonly violations: readonly string[];
}

class Run {
  readonly #scenario: Scenario;
  readonly #seed: number;
  readonly #subject: SimulatedSystem;
  readonly #history = new History();
  readonly #workload: Workload;
  readonly #bank: Bank;
  readonly #nemesis: Nemesis;
  readonly #splits: Splits;
  readonly #merges: Merges;
  readonly #adminOperations: AdminOperations;
  readonly #redis: RedisClients | undefined;
  readonly #remoteClients: RemoteClients | undefined;
  /** Set if cells are split between keys that transactions use together. */
  readonly #multiCellTransactions: MultiCellTransactions | undefined;
  /** Set in some runs of scenarios with watch clients. */
  readonly #watchClients: WatchClients | undefined;
  readonly #eventualWriters: EventualWriters | undefined;
  readonly #lockingClients: LockingClients | undefined;
  readonly #loopInstances: LoopInstances | undefined;
  readonly #components: PayingComponents | undefined;
  readonly #scriptClients: ScriptClients | undefined;
  readonly #beginnings: Beginnings | undefined;
  /** Set in scenarios with applications. */
  readonly #apps: AppOperators | undefined;
  /** In the order in which they start. */
  readonly #clients: readonly Clients[];
  readonly #steps: Step[] = [];
  readonly #violations: string[] = [];

  constructor(scenario: Scenario, { seed, peers, reads }: Setting, options: RunOptions) {
    this.#scenario = scenario;
    this.#seed = seed;
    if (scenario.hasApps) this.#apps = new AppOperators(() => this.#subject, seed);

    const changeLog = scenario.hasChangeLog ? new ChangeLogCheck(() => this.#subject) : undefined;
    this.#subject = new SimulatedSystem({
      machines: this.#apps,
      openChangeLog: changeLog?.open,
      seed,
      peers,
      reads,
      localities: localitiesOf(seed, scenario.stands ?? 0),
      memberDeadMs: scenario.memberDeadMs,
      loops: scenario.loops,
      beginsTogether: scenario.beginsTogether,
      ...(scenario.isUpgraded ? { upgradesFromMs: upgradeBeginsMs } : {}),
      ...options,
      onApplied: options.onApplied ?? options.onDeed,
    });

    const { random } = this.#subject.universe;
    const record = (step: Step): void => void this.#steps.push(step);
    if (scenario.hasRemoteClients) this.#remoteClients = new RemoteClients(this.#subject, seed);

    const subject = this.#remoteClients ?? this.#subject;
    const home = { subject, history: this.#history, record };
    const calls = { timeoutMs: 2_000, pauseMs: 150 };
    this.#workload = new Workload(home, random.fork(), {
      ...calls,
      clients: scenario.clients ?? 5,
      keys: 12,
      expiringKeys: 3,
    });

    const isDivided = dividesCells(seed, scenario.divides ?? 0);
    const bank = { ...calls, accounts: 5, balance: 100, tellers: scenario.tellers, isDivided };
    this.#bank = new Bank(home, random.fork(), bank);
    if (isDivided) this.#multiCellTransactions = new MultiCellTransactions(subject, seed, scenario);

    const changes = () => (this.#subject.log.changes ??= new ChangeRecord());
    if (isWatched(seed, scenario.watches ?? 0)) this.#watchClients = new WatchClients(subject, seed, changes());
    if (scenario.hasAppLoops) this.#loopInstances = new LoopInstances(subject, seed, changes());
    if (scenario.hasComponents) this.#components = new PayingComponents(this.#subject, seed, changes());
    if (scenario.hasScripts) this.#scriptClients = new ScriptClients(this.#subject, seed);

    const staleReaders = scenario.hasStaleReaders ? new StaleReaders(this.#subject, seed) : undefined;
    if (scenario.hasEventualWriters) this.#eventualWriters = new EventualWriters(this.#subject, seed);
    if (scenario.hasEditors) this.#lockingClients = new LockingClients(subject, seed);
    this.#nemesis = new Nemesis(this.#subject, random.fork(), scenario.nemesis, record);
    if (scenario.beginsTogether) this.#beginnings = new Beginnings(this.#subject, seed);
    this.#splits = new Splits(this.#subject, record, seed);
    this.#merges = new Merges(this.#subject, record, seed);
    this.#adminOperations = new AdminOperations(this.#subject, record, seed);
    if (scenario.hasRedisClients) this.#redis = new RedisClients(this.#subject, random.fork(), this.#history);

    const clients = [this.#watchClients, staleReaders, this.#eventualWriters, this.#lockingClients, this.#apps];
    const pipelines = scenario.hasPipelines ? new PipelineClients(this.#subject, seed) : undefined;
    const tickets = scenario.hasScripts || scenario.hasPipelines ? new TicketWorkers(this.#subject, seed) : undefined;
    const others = [this.#loopInstances, this.#components, this.#scriptClients, pipelines, tickets, changeLog];
    this.#clients = [...clients, ...others].filter((one) => one !== undefined);
  }

  /** The recorded steps, in order of time. */
  steps(): readonly Step[] {
    return this.#steps.sort((a, b) => a.atMs - b.atMs);
  }

  /** Clients and nemesis act at random. */
  improvise(): void {
    const { universe, coverage } = this.#subject;
    const withinMs = this.#scenario.chaosMs ?? chaosMs;
    this.#beginnings?.start();
    universe.runFor(settleMs);
    this.#workload.start();
    this.#bank.start();
    this.#redis?.start();
    this.#nemesis.start();
    this.#splits.scatter(this.#scenario.cells ?? 1, withinMs / 3);
    this.#splits.start(this.#scenario.splits ?? 0, withinMs);
    this.#merges.start(this.#scenario.merges ?? 0, withinMs);
    this.#adminOperations.start(this.#scenario.arrangements ?? 0, withinMs);

    if (this.#multiCellTransactions !== undefined) {
      this.#multiCellTransactions.start();
      this.#splits.divide(withinMs);
    }

    for (const clients of this.#clients) clients.start();
    coverage.begin();
    universe.runFor(withinMs);
    this.#nemesis.stop();
    universe.runFor(this.#scenario.afterMs ?? settleMs);
    this.#quieten(true);
  }

  follow(steps: readonly Step[]): void {
    const { universe, coverage } = this.#subject;
    const hasBank = steps.some(({ kind }) => kind === 'transfer');
    const isWrong = (): boolean => this.#isWrong();
    this.#beginnings?.start();
    universe.runFor(settleMs);
    if (hasBank) this.#bank.follow();
    this.#redis?.start();
    this.#multiCellTransactions?.start();
    for (const clients of this.#clients) clients.start();
    this.#nemesis.follow();
    coverage.begin();
    for (const step of steps) universe.after(step.atMs - universe.nowMs, () => this.#perform(step));
    universe.run(endOf(steps), isWrong);
    if (isWrong()) return;

    this.#nemesis.stop();
    universe.runFor(settleMs, isWrong);
    if (!isWrong()) this.#quieten(hasBank);
  }

  report(): RunReport {
    const { universe, coverage } = this.#subject;
    if (!universe.isStopped) this.#judge();
    if (this.#subject.cells > 1) coverage.seen.add('cell split');
    if ((this.#lockingClients?.edits ?? 0) > 0 && (this.#lockingClients?.counts ?? 0) > 0)
      coverage.seen.add('reserved and written');
    if (this.#workload.resolved > 0) coverage.seen.add('unknown outcome resolved');
    if (this.#remoteClients?.lostWrites) coverage.seen.add('write with a lost connection');
    if (this.#loopInstances?.takeovers) coverage.seen.add('loop taken over');
    if (this.#components?.hasPaid) coverage.seen.add('component called');
    if (this.#scriptClients?.commits) coverage.seen.add('script committed');

    for (const host of universe.hosts.values()) {
      if (host.disk.tornWrites > 0) coverage.seen.add('torn-write recovery');
    }

    return {
      scenario: this.#scenario.name,
      seed: this.#seed,
      violations: this.#violations,
      seen: coverageNames.filter((name) => coverage.seen.has(name)),
      operations:
        this.#history.operations.length +
        this.#bank.transfers +
        this.#bank.audits +
        (this.#multiCellTransactions?.done ?? 0),
      faults: this.#nemesis.faults,
      simulatedMs: universe.nowMs,
      isStopped: universe.isStopped,
      traceHash: universe.trace.hash,
      trace: universe.trace.lines(),
    };
  }

  #perform(step: Step): void {
    // The nemesis records a fault itself, if it can inject it.
    if (step.kind !== 'fault') this.#steps.push(step);
    switch (step.kind) {
      case 'fault':
        return this.#nemesis.perform(step);
      case 'call':
        return this.#workload.perform(step);
      case 'transfer':
        return this.#bank.perform(step);
      case 'split':
        return this.#splits.perform(step);
      case 'merge':
        return this.#merges.perform(step);
      case 'arrange':
        return this.#adminOperations.perform(step);
    }
  }

  /** Liveness: after the last fault every command is answered, every key can be read and no outcome stays unknown. */
  #quieten(hasBank: boolean): void {
    const operators = [this.#splits, this.#merges, this.#adminOperations];
    const clients: (Clients | undefined)[] = [this.#multiCellTransactions, ...this.#clients];
    for (const one of [this.#workload, this.#bank, this.#redis, ...operators, ...clients]) one?.stop?.();

    const readers = [hasBank ? this.#bank : undefined, ...clients, this.#workload].filter(
      (one) => one?.readAll !== undefined,
    );
    let open = readers.length;
    const read = (reader: Pick<Clients, 'readAll'>): void =>
      reader.readAll?.((isDone) => (isDone ? open-- : this.#subject.after(500, () => read(reader))));

    this.#subject.after(settleMs, () => {
      for (const reader of readers) read(reader!);
    });

    const unresolved = (): number => this.#workload.unresolved + (this.#multiCellTransactions?.unresolved ?? 0);
    const isSettled = (): boolean => this.#subject.undecided() + this.#subject.reserved() === 0;
    const isAnswered = (): boolean => open === 0 && unresolved() === 0 && isSettled();
    const untold = (): number => this.#watchClients?.untold ?? 0;
    const isQuiet = (): boolean => isAnswered() && untold() === 0 && this.#discord().length === 0;
    this.#subject.universe.runFor(quietMsMax, isQuiet);
    if (this.#subject.universe.isStopped) return;

    if (open > 0)
      this.#violations.push(`liveness: ${quietMsMax / 1000} s after the last fault not every key can be read`);

    const { owed, lost } = this.#eventualWriters ?? { owed: 0, lost: 0 };
    if (owed > 0) this.#violations.push(`liveness: ${owed} eventual writes are still pending`);
    if (lost > 0) this.#violations.push(`TX-23: ${lost} eventual writes were given up by running peers`);
    if (unresolved() > 0) {
      this.#violations.push(`liveness: the outcome of ${unresolved()} operations stays unknown`);
    }

    if (this.#subject.reserved() > 0) {
      this.#violations.push(`TX-22: ${this.#subject.reserved()} keys stay reserved, although no client renews them`);
    }

    if (this.#subject.undecided() > 0) {
      this.#violations.push(`liveness: ${this.#subject.undecided()} votes stay undecided, and keys locked`);
    }

    if (untold() > 0) this.#violations.push(`liveness: watch clients were not told of ${untold()} changes`);
    this.#violations.push(...this.#discord());
  }

  /**
   * Disagreements between peers, gaps between cells, members in the same failure domain, and cells that cross the
   * border of a prefix. One sentence each.
   */
  #discord(): string[] {
    return [
      ...this.#subject.disagreements(),
      ...this.#subject.gaps(),
      ...this.#subject.crowds(),
      ...this.#subject.strays(),
      ...(this.#apps?.missing() ?? []),
    ];
  }

  /** Whether a violation has already been found that no later event can undo. */
  #isWrong(): boolean {
    const { universe, log, coverage, refusals } = this.#subject;
    const parts = [universe.faults, log.violations, coverage.violations, refusals];
    return parts.some(({ length }) => length > 0) || this.#workload.surprises.length + this.#bank.violations.length > 0;
  }

  #judge(): void {
    const { universe, log, coverage, refusals } = this.#subject;
    for (const { host, fault, atMs, isFatal } of universe.faults) {
      const how = isFatal ? 'was stopped by' : 'had';
      this.#violations.push(
        `at ${atMs.toFixed(1)} ${host} ${how} a bug, in ${fault.path} at ${fault.event}: ${textOf(fault.error)}`,
      );
    }

    this.#violations.push(...log.violations, ...coverage.violations, ...refusals);
    this.#violations.push(...this.#workload.surprises, ...this.#bank.violations, ...(this.#redis?.violations ?? []));

    // If clocks jump, the right expiry time is unknown. That an expired value never comes back is checked anyway.
    if (this.#scenario.nemesis.weights.jump === undefined) this.#violations.push(...checkExpiries(this.#history));
    for (const one of [this.#multiCellTransactions, ...this.#clients, this.#beginnings])
      this.#violations.push(...(one?.violations ?? []));
    for (const violation of checkLinearizable(this.#history)) this.#violations.push(shortened(violation));
  }
}

/** When the last step ends. */
function endOf(steps: readonly Step[]): number {
  const ends = steps.map((step) => step.atMs + (step.kind === 'fault' ? step.lastsMs : settleMs));
  return Math.min(settleMs + chaosMs, Math.max(settleMs, ...ends));
}

function textOf(error: unknown): string {
  return error instanceof Error ? `${error.message}\n${error.stack ?? ''}` : String(error);
}
