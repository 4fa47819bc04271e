import { setTimeout as pause } from 'node:timers/promises';
import type { Random } from '../../src/foundation/base/index.ts';
import type { Machine } from '../fixtures/testBed/machine.ts';
import type { Action } from './actions.ts';
import { falseAlerts } from './checks/falseAlerts.ts';
import { failingClients, openConditions } from './checks/recovery.ts';
import { unnamedOutages } from './checks/unnamedOutages.ts';
import { Clients } from './clients.ts';
import type { Fault } from './faults.ts';
import { watchHost } from './hostWatch.ts';
import { quietMs, recoveryMsMax } from './limits.ts';
import type { Step } from './plan.ts';
import { readBack } from './readBack.ts';
import { watchStatus } from './statusWatch.ts';
import type { System } from './system.ts';
import { tell } from './timeline.ts';
import type { Verdict } from './verdict.ts';
import { backgroundWorkloads, writeWorkloads } from './workloads.ts';

/** A violation of check 3. It ends the run. */
class NoRecovery extends Error {}

/** Runs the steps of a plan on a system, and judges the result. */
export class Drill {
  readonly #system: System;
  readonly #clients: Clients;
  readonly #signal: AbortSignal;
  /** The end of the last fault or action. */
  #calmSinceMs = 0;
  /** The faults that have ended since the system was last green. */
  readonly #endedFaults = new Set<Fault>();

  constructor(system: System, signal: AbortSignal) {
    this.#system = system;
    this.#clients = new Clients(system);
    this.#signal = signal;
  }

  async run(checkout: string, steps: Iterable<Step>, lengthMs: number): Promise<Verdict> {
    const system = this.#system;

    void watchHost(system, this.#signal);
    await system.start(checkout);
    tell('drill', 'the application is live');

    for (const machine of system.bed.machines) void watchStatus(system, machine, this.#signal);
    this.#clients.start();

    const error = await this.#runSteps(steps, system.liveMs + lengthMs).catch((thrown: Error) => thrown);
    const problems = error === undefined ? [] : [error.message];
    await this.#clients.stop();

    return {
      lost: await readBack(system),
      unnamed: unnamedOutages(system.history, [...writeWorkloads, ...backgroundWorkloads]),
      unrecovered: error instanceof NoRecovery ? problems : [],
      falseAlerts: falseAlerts(system.history),
      failedSteps: error instanceof NoRecovery ? [] : problems,
    };
  }

  async #runSteps(steps: Iterable<Step>, endMs: number): Promise<void> {
    this.#calmSinceMs = performance.now();
    await this.#pause(quietMs);
    await this.#untilGreen();

    for (const { fault, action, random } of steps) {
      if (fault === undefined) await this.#act(action!, random);
      else await this.#inject(fault, action, random);

      // The next fault does not wait for repairs.
      await this.#untilNone(() => failingClients(this.#system.history, this.#clients.writers, this.#calmSinceMs));
      if (performance.now() >= endMs) break;
    }

    await this.#pause(Math.max(0, endMs - performance.now()));
    await this.#untilGreen();
  }

  async #act(action: Action, random: Random): Promise<void> {
    await this.#untilGreen();

    const { history, members } = this.#system;
    const machine = random.pick(members);
    const restarted = action.restarts === undefined ? [] : { own: [machine], all: members }[action.restarts];

    const machines = restarted.map(({ name }) => name);
    const record = { machines, startMs: performance.now(), endMs: Number.POSITIVE_INFINITY };
    if (action.canAlert) history.faults.push(record);

    await this.#runAction(action, machine, random);
    record.endMs = performance.now();
    this.#calmSinceMs = record.endMs;
  }

  async #runAction({ name, run }: Action, machine: Machine, random: Random): Promise<void> {
    tell('action', `${name} at ${machine.name}`);
    await run(this.#system, machine, random);
    tell('action', `${name} is done`);
  }

  async #inject(fault: Fault, action: Action | undefined, random: Random): Promise<void> {
    const machines = random.shuffle(this.#system.members);
    const victims = machines.slice(0, fault.victims);
    if (action === undefined) return this.#runFault(fault, victims, random);

    const outcome = this.#runAction(action, machines.at(-1)!, random.fork()).catch((error: Error) => error);
    await this.#pause(random.between(0, 5_000));
    await this.#runFault(fault, victims, random);

    const error = await outcome;
    if (error === undefined) return;

    // If the fault has rolled a release back, that condition lasts until the next deployment.
    tell('action', `${action.name} failed during the fault, and is repeated: ${error.message}`);
    await this.#untilGreen('rollback/shop');
    await this.#runAction(action, machines.at(-1)!, random);
    this.#calmSinceMs = performance.now();
  }

  async #runFault(fault: Fault, victims: readonly Machine[], random: Random): Promise<void> {
    const { history } = this.#system;
    const machines = victims.map(({ name }) => name);
    const seconds = random.between(...fault.seconds);
    tell('fault', `${fault.name} ${machines.join(' and ')} for ${seconds} s`);

    const record = { machines, startMs: performance.now(), endMs: Number.POSITIVE_INFINITY };
    history.faults.push(record);

    const end = await fault.begin(this.#system, victims, random);
    const beginning = { startMs: record.startMs, endMs: performance.now() };
    await this.#pause(seconds * 1_000);

    record.endMs = performance.now();
    this.#calmSinceMs = record.endMs;
    for (const span of fault.folderLosses?.(beginning, record.endMs) ?? [])
      history.folderLosses.push({ ...span, machines });

    tell('fault', `${fault.name} ends`);
    await end();
    this.#endedFaults.add(fault);
  }

  /** `expectedId`: a condition that may stay. */
  async #untilGreen(expectedId?: string): Promise<void> {
    const { history, members } = this.#system;
    const peers = members.map(({ name }) => name);
    const startMs = this.#calmSinceMs;

    await this.#untilNone(async () => [
      ...(await this.#cleanUp()),
      ...failingClients(history, this.#clients.all, startMs),
      ...openConditions(history, peers, { startMs, endMs: performance.now() }, expectedId),
    ]);
    this.#endedFaults.clear();
    tell('drill', 'everything works and is green');
  }

  /** Returns the errors. A command may fail while repairs go on. */
  async #cleanUp(): Promise<string[]> {
    // Several faults may need the same steps.
    const cleanUps = new Set([...this.#endedFaults].map(({ cleanUp }) => cleanUp));
    const outcomes = await Promise.allSettled([...cleanUps].map((cleanUp) => cleanUp?.(this.#system)));

    return outcomes.flatMap((one) => (one.status === 'rejected' ? String(one.reason) : []));
  }

  async #untilNone(findProblems: () => string[] | Promise<string[]>): Promise<void> {
    for (let problems = await findProblems(); problems.length > 0; problems = await findProblems()) {
      if (performance.now() - this.#calmSinceMs > recoveryMsMax) throw new NoRecovery(problems.join('\n'));

      await this.#pause(1_000);
    }

    this.#signal.throwIfAborted();
  }

  #pause(ms: number): Promise<void> {
    return pause(ms, undefined, { signal: this.#signal });
  }
}
