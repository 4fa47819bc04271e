import { Random } from '../../src/foundation/base/index.ts';
import { MaintenanceWindow } from '../../src/management/autopilot/document/index.ts';
import type {
  MaintenanceReport,
  PeerReport,
  SelfTestResult,
  ServerReport,
} from '../../src/management/httpApi/index.ts';
import { agreedTime } from '../../src/peer/health/index.ts';
import {
  absenceIn,
  afterTest,
  type Backlog,
  backlogAfter,
  deadlineOf,
  type JobState,
  nextTurnStep,
  type Preparation,
  Steadiness,
  searchMs,
  type TurnStep,
  withFailedRequest,
  withFailedTurn,
  withNewTurn,
  withoutTurn,
  withoutWaiting,
  withRequest,
  withTurn,
} from '../../src/peer/maintenance/index.ts';
import { hourMs, minuteMs, type SteppingClock } from './steppingClock.ts';

const timeoutMs = 15 * minuteMs;

/** An update that breaks the containers of a machine, or keeps it from booting, until the operator repairs it. */
type Harm = 'none' | 'containers' | 'boot';

interface Patch {
  readonly needsReboot: boolean;
  harm: Harm;
}

/** The part of a peer that a restart loses. */
class Memory {
  preparation: Preparation = { kind: 'due' };
  preparedUntilMs = 0;
  setback: { readonly reason: string; readonly untilMs: number } | undefined;
  isDrained = false;
  health = new Steadiness();
  progress = { state: '', atMs: 0 };
  searchAtMs = 0;
}

export class ModelMachine {
  readonly name: string;
  memory = new Memory();
  /** Undefined while it runs. */
  downUntilMs: number | undefined;
  boots = 0;
  /** The numbers of the published patches that it knows, has installed, and runs. */
  known = 0;
  installed = 0;
  active = 0;
  job: { readonly id: string; state: JobState } | undefined;
  hasSearchFailed = false;
  backlog: Backlog = {};
  deadlineMs = Number.POSITIVE_INFINITY;

  constructor(name: string) {
    this.name = name;
  }

  get isUp(): boolean {
    return this.downUntilMs === undefined;
  }
}

export interface ModelOptions {
  readonly names: string;
  readonly window: string;
  readonly allowsDowntime?: boolean;
}

/**
 * Machines that follow the real rules of maintenance. Their steps mirror `TurnSteps`, which the tests on servers cover.
 * A drain is weaker than the real one: it succeeds whatever the other machines do.
 */
export class MaintainedMachines {
  readonly machines: readonly ModelMachine[];
  readonly patches: Patch[] = [];
  readonly window: MaintenanceWindow;
  record: MaintenanceReport = {};
  /** Called before maintenance changes or reboots a machine, and when a turn begins. */
  onTaken = (_machine: ModelMachine): void => undefined;
  onBegin = (_machine: ModelMachine, _before: MaintenanceReport): void => undefined;
  isMirrorDown = false;
  readonly #clock: SteppingClock;
  readonly #random: Random;
  readonly #allowsDowntime: boolean;
  #turnCount = 0;

  constructor(clock: SteppingClock, seed: number, { names, window, allowsDowntime = false }: ModelOptions) {
    this.machines = [...names].map((name) => new ModelMachine(name));
    this.window = MaintenanceWindow.parse(window)!;
    this.#clock = clock;
    this.#random = new Random(seed);
    this.#allowsDowntime = allowsDowntime;
  }

  /** The time on which a machine agrees with those that it reaches. */
  timeAt({ name }: ModelMachine): number {
    const ownMs = this.#clock.wallMs(name);
    const others = this.machines.filter((other) => other.isUp && other.name !== name);

    return agreedTime(
      ownMs,
      others.map((other) => ({ peer: other.name, aheadMs: this.#clock.wallMs(other.name) - ownMs })),
    );
  }

  /** Whether one of the conditions `unpatched` and `maintenance-stopped` holds at a machine. */
  isReported(machine: ModelMachine): boolean {
    const isStalled = this.#clock.elapsedMs - machine.memory.progress.atMs > timeoutMs;
    const { turn } = this.record;

    return this.timeAt(machine) >= machine.deadlineMs || turn?.phase === 'failed' || (turn !== undefined && isStalled);
  }

  isHarmed({ installed }: ModelMachine): boolean {
    return this.patches.slice(0, installed).some(({ harm }) => harm !== 'none');
  }

  powerOff(machine: ModelMachine, forMs: number): void {
    machine.downUntilMs = this.#clock.elapsedMs + forMs;
    if (machine.job?.state.kind === 'running') machine.job = undefined;
  }

  restartPeer(machine: ModelMachine): void {
    machine.memory = new Memory();
  }

  /** The operator fixes all patches, and runs `machine update`. */
  repair(): void {
    for (const patch of this.patches) patch.harm = 'none';

    const waiting = this.machines.map(({ name }) => ({ name }));
    const isPossible = this.machines.every(({ isUp }) => isUp) && (this.machines.length > 2 || this.#allowsDowntime);
    if (isPossible)
      this.record = withRequest(this.record, { id: `r${++this.#turnCount}`, allowsDowntime: false, waiting });
  }

  /** All machines read the record before any writes it, so their steps race. */
  tick(): void {
    for (const machine of this.machines) this.#runMachine(machine);

    const running = this.machines.filter(({ isUp }) => isUp);
    if (2 * running.length <= this.machines.length) return;

    const seen = this.record;
    const steps = running.map((machine) => ({ machine, step: this.#stepOf(machine), order: this.#random.below(100) }));
    for (const { machine, step } of steps.sort((a, b) => a.order - b.order)) this.#take(machine, step, seen);
  }

  #runMachine(machine: ModelMachine): void {
    const nowMs = this.#clock.elapsedMs;
    const boots = this.patches.slice(0, machine.installed).every(({ harm }) => harm !== 'boot');

    if (machine.downUntilMs !== undefined && nowMs >= machine.downUntilMs && boots) {
      machine.downUntilMs = undefined;
      machine.boots++;
      machine.active = machine.installed;
      this.restartPeer(machine);
    }
    if (!machine.isUp) return;

    if (machine.job?.state.kind === 'running') {
      if (
        !this.#serverOf(machine).rebootReason &&
        !this.patches.slice(machine.installed, machine.known).some(({ needsReboot }) => needsReboot)
      )
        machine.active = machine.known;

      machine.installed = machine.known;
      machine.job.state = { kind: 'done' };
    }

    if (nowMs >= machine.memory.searchAtMs) this.#search(machine);
    this.#inspect(machine);
  }

  #search(machine: ModelMachine): void {
    machine.memory.searchAtMs = this.#clock.elapsedMs + searchMs;
    machine.hasSearchFailed = this.isMirrorDown;
    if (!this.isMirrorDown) machine.known = this.patches.length;
  }

  #inspect(machine: ModelMachine): void {
    const backlog = backlogAfter(machine.backlog, this.#serverOf(machine), this.timeAt(machine));
    if (JSON.stringify(backlog) === JSON.stringify(machine.backlog)) return;

    machine.backlog = backlog;
    machine.deadlineMs = deadlineOf(backlog, (ms) => this.window.secondEndAfter(ms));
  }

  #serverOf({ known, installed, active, hasSearchFailed }: ModelMachine): ServerReport {
    return {
      distribution: { id: 'debian', version: '13', codename: 'trixie' },
      nodeVersion: '24.0.0',
      updates: known - installed,
      securityUpdates: known > installed ? ['patch'] : [],
      keptBack: [],
      changesRelease: false,
      rebootReason: active < installed ? `patch ${installed} is installed` : undefined,
      checkProblem: hasSearchFailed ? 'the mirror is down' : undefined,
    };
  }

  get #peers(): readonly PeerReport[] {
    return this.machines.map(
      ({ name, isUp }) => ({ name, id: name, host: name, status: isUp ? 'alive' : 'dead' }) as PeerReport,
    );
  }

  #stepOf(machine: ModelMachine): TurnStep {
    const { name, memory, job } = machine;
    const { turn, request } = this.record;
    const nowMs = this.#clock.elapsedMs;

    const state = [turn?.id, turn?.phase, request?.id, request?.waiting.length].join();
    if (state !== memory.progress.state)
      Object.assign(memory, { progress: { state, atMs: nowMs }, health: new Steadiness() });
    if (turn?.peer !== name || turn.phase === 'recovering' || turn.phase === 'failed') memory.isDrained = false;
    memory.health.observe(undefined, nowMs);

    return nextTurnStep(this.record, {
      name,
      id: name,
      bootId: String(machine.boots),
      nodeVersion: '24.0.0',
      peers: this.#peers,
      isDue: this.window.isOpenAt(this.timeAt(machine)),
      allowsDowntime: this.#allowsDowntime,
      preparation: nowMs < memory.preparedUntilMs ? memory.preparation : { kind: 'due' },
      setback: nowMs < (memory.setback?.untilMs ?? 0) ? memory.setback!.reason : undefined,
      isDrained: memory.isDrained,
      job: job !== undefined && job.id === turn?.id ? job.state : { kind: 'none' },
      health: memory.health,
      lack: absenceIn(this.#peers),
      stalledMs: nowMs - memory.progress.atMs,
      timeoutMs,
    });
  }

  #take(machine: ModelMachine, step: TurnStep, seen: MaintenanceReport): void {
    const { memory } = machine;
    const turn = seen.turn!;

    if (step.kind === 'wait' && step.obstacle !== undefined) memory.isDrained = false;
    if (step.kind === 'prepare') this.#prepare(machine);
    if (step.kind === 'report') this.record = withoutWaiting(this.record, step.peer, step.leftover);
    if (step.kind === 'giveUp') this.record = withFailedRequest(this.record, step.reason);
    if (step.kind === 'begin') this.#begin(machine);
    if (step.kind === 'drain') this.#drain(machine);
    if (step.kind === 'advance') this.record = withTurn(this.record, turn, { phase: step.phase });
    if (step.kind === 'fail') this.record = withFailedTurn(this.record, turn, step.reason);
    if (step.kind === 'end') this.record = withoutTurn(this.record, turn);

    if (step.kind === 'install') {
      this.onTaken(machine);
      machine.job = { id: turn.id, state: { kind: 'running' } };
    }

    if (step.kind === 'test') {
      memory.preparedUntilMs = 0;
      this.record = afterTest(this.record, turn, {
        results: [this.#testOf(machine)],
        server: this.#serverOf(machine),
        bootId: String(machine.boots),
      });
    }

    if (step.kind === 'reboot' && this.#drain(machine)) {
      this.onTaken(machine);
      this.powerOff(machine, (1 + this.#random.below(8)) * minuteMs);
    }
  }

  #prepare(machine: ModelMachine): void {
    this.#search(machine);

    const server = this.#serverOf(machine);
    const isStuck = this.isMirrorDown && server.updates > 0;
    machine.memory.preparation = isStuck
      ? { kind: 'failed', reason: 'the mirror is down' }
      : { kind: 'ready', server, node: undefined };
    machine.memory.preparedUntilMs = this.#clock.elapsedMs + hourMs;
  }

  #begin(machine: ModelMachine): void {
    const { name } = machine;
    const passed = this.#testOf(machine).outcome === 'passed' ? (['container'] as const) : [];
    const turn = {
      id: `t${++this.#turnCount}`,
      peer: name,
      peerId: name,
      phase: 'draining',
      reason: 'it had updates',
      allowsDowntime: false,
      passed,
      knownProblems: [],
    } as const;

    const before = this.record;
    this.record = withNewTurn(before, turn);
    if (this.record.turn === turn) this.onBegin(machine, before);
  }

  #drain({ memory }: ModelMachine): boolean {
    memory.isDrained = this.#random.below(10) > 0;
    if (!memory.isDrained)
      memory.setback = { reason: 'an instance crashes', untilMs: this.#clock.elapsedMs + 20 * minuteMs };

    return memory.isDrained;
  }

  #testOf({ installed }: ModelMachine): SelfTestResult {
    const isBroken = this.patches.slice(0, installed).some(({ harm }) => harm === 'containers');

    return isBroken
      ? { kind: 'container', outcome: 'failed', problem: 'runc fails', remedy: '' }
      : { kind: 'container', outcome: 'passed' };
  }
}
