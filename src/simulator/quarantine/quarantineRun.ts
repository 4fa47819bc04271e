import { newApp, withRelease } from '../../apps/hosting/index.ts';
import { nameOfPeer } from '../../foundation/membership/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { activeIn, type Quarantine } from '../../management/autopilot/index.ts';
import { putOf, systemRecords } from '../../store/records/index.ts';
import { program } from '../apps/appOperators.ts';
import { type Fault, faultText } from '../faults/fault.ts';
import { injectFault } from '../faults/faultInjector.ts';
import type { RunOptions, RunReport } from '../run.ts';
import { SimulatedSystem } from '../simulatedSystem.ts';
import type { Script, Step } from '../step.ts';
import { answerIn } from '../workloads/actor.ts';
import { type FaultPlan, faultPlans } from './faultPlans.ts';
import { WebMachines, webService } from './webMachines.ts';

const pollMs = 2_000;
const startMsMax = 60_000;
const detectionMsMax = 300_000;
const evictionMsMax = 60_000;
/** The length of a run without a harmful peer: enough for six rounds of a fault, or a whole diagnosis. */
const harmlessMs = 200_000;
const roundMsMin = 33_000;
const roundMsMax = 37_000;

/** One run of the scenario `quarantine`. Its faults follow from the seed alone, so a script has no steps. */
export class QuarantineRun {
  readonly #name: string;
  readonly #seed: number;
  readonly #plan: FaultPlan;
  readonly #system: SimulatedSystem;
  readonly #machines: WebMachines = new WebMachines(() => this.#system);
  readonly #victim: SimulatedHost;
  readonly #violations: string[] = [];
  /** The expected quarantine, once it was read. */
  #quarantine: Quarantine | undefined;
  #reads = 0;
  #faults = 0;

  constructor(name: string, { seed, peers, reads }: Pick<Script, 'seed' | 'peers' | 'reads'>, options: RunOptions) {
    this.#name = name;
    this.#seed = seed;
    this.#plan = faultPlans[seed % faultPlans.length]!;
    this.#system = new SimulatedSystem({
      ...options,
      seed,
      peers: this.#plan.peers ?? peers,
      reads,
      machines: this.#machines,
      memberDeadMs: detectionMsMax,
      observeEveryMs: pollMs,
      scrubEveryMs: this.#plan.scrubEveryMs,
    });
    this.#victim = this.#system.universe.random.pick(this.#system.hosts);
  }

  steps(): readonly Step[] {
    return [];
  }

  follow(): void {
    this.improvise();
  }

  improvise(): void {
    this.#deploy();
    this.#beginFaults();

    if (this.#plan.cause === undefined) {
      this.#runFor(harmlessMs, () => false);
      return;
    }

    const { name } = this.#victim;
    this.#await(`QUAR-5: ${name} is not quarantined`, detectionMsMax, () => this.#quarantine !== undefined);
    this.#system.note(name, 'quarantine', () => this.#quarantine?.cause ?? 'missing');

    this.#await(`QUAR-5: other peers have not taken the roles of ${name}`, evictionMsMax, () => this.#isEvicted());
  }

  report(): RunReport {
    const { universe, log, refusals } = this.#system;
    const bugs = universe.faults.map(({ host, fault }) => `${host} had a bug in ${fault.path}: ${fault.error}`);

    return {
      scenario: this.#name,
      seed: this.#seed,
      violations: universe.isStopped ? [] : [...bugs, ...log.violations, ...refusals, ...this.#violations.slice(0, 1)],
      seen: this.#quarantine === undefined ? [] : ['peer quarantined'],
      operations: this.#reads,
      faults: this.#faults,
      simulatedMs: universe.nowMs,
      isStopped: universe.isStopped,
      traceHash: universe.trace.hash,
      trace: universe.trace.lines(),
    };
  }

  /** Starts one instance on each peer. */
  #deploy(): void {
    const system = this.#system;
    this.#await(
      'liveness: the system has not formed',
      startMsMax,
      () => system.allLeaders().length > 1 && system.isWhole(),
    );

    const { length } = system.hosts;
    const services = [{ ...program, instances: { min: length, max: length } }];
    const content = { services, jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
    const app = withRelease(newApp(webService.app), content, system.nowMs);

    // Peers report only once an application exists, and the first placement should know all of them.
    for (const isStopped of [true, false]) {
      const command = putOf(systemRecords.apps.at(app.name), { ...app, isStopped });
      system.askRecords(this.#victim.name, command, startMsMax, () => undefined);
      system.universe.runFor(2 * pollMs);
    }

    const isServing = (): boolean => this.#machines.ready === length && this.#machines.hasInstances(this.#victim);
    this.#await('liveness: the application does not serve', startMsMax, isServing);

    // Crashes may also begin in the last moment of the rollout. Other defects would make it fail.
    if (this.#plan.mayHitRollout !== true) system.universe.runFor(pollMs);
  }

  #beginFaults(): void {
    const { hosts, universe } = this.#system;
    universe.note('nemesis', 'plan', () => `${this.#plan.name}, victim ${this.#victim.name}`);
    this.#faults++;

    this.#plan.begin({
      machines: this.#machines,
      hosts,
      victim: this.#victim,
      random: universe.random,
      after: (delayMs, run) => universe.after(delayMs, run),
      repeat: (lastsMs, faultOf) => this.#repeat(lastsMs, faultOf, 0),
    });
  }

  /** The faults end with the quarantine, because they would take the victim's roles by themselves. */
  #repeat(lastsMs: number, faultOf: (round: number) => Fault | undefined, round: number): void {
    const { universe } = this.#system;
    const fault = faultOf(round);
    if (fault === undefined || this.#quarantine !== undefined) return;

    const undo = injectFault(this.#system, fault, lastsMs, universe.random);
    if (undo !== 'not now') {
      this.#faults++;
      universe.note('nemesis', 'fault', () => faultText(fault));
      universe.after(lastsMs, () => undo?.());
    }

    universe.after(universe.random.between(roundMsMin, roundMsMax), () => this.#repeat(lastsMs, faultOf, round + 1));
  }

  #isEvicted(): boolean {
    const system = this.#system;
    const isLeading = system.allLeaders().some(({ leader }) => nameOfPeer(leader) === this.#victim.name);
    const hasRoles = isLeading || this.#machines.hasInstances(this.#victim);
    return !hasRoles && system.isWhole() && this.#machines.ready === system.hosts.length;
  }

  #await(violation: string, limitMs: number, isDone: () => boolean): void {
    this.#runFor(limitMs, isDone);
    if (!isDone()) this.#violations.push(`${violation} after ${limitMs / 1_000} s (${this.#plan.name})`);
  }

  #runFor(limitMs: number, isDone: () => boolean): void {
    for (let passedMs = 0; passedMs < limitMs && this.#violations.length === 0 && !isDone(); passedMs += pollMs) {
      this.#machines.serve();
      this.#readQuarantines();
      this.#system.universe.runFor(pollMs);
    }
  }

  #readQuarantines(): void {
    const { key, codec } = systemRecords.orders;
    const witness = this.#system.hosts.find((host) => host !== this.#victim)!;

    this.#system.askRecords(witness.name, { kind: 'get', key }, pollMs, (reply) => {
      const answer = answerIn(reply);
      if (answer !== undefined) this.#reads++;
      if (answer?.kind !== 'value') return;

      for (const quarantine of activeIn(codec.decode(answer.value).quarantines)) this.#check(quarantine);
    });
  }

  #check(quarantine: Quarantine): void {
    const { name, cause } = this.#plan;
    const peer = nameOfPeer(quarantine.peer);
    const isExpected = cause !== undefined && peer === this.#victim.name && quarantine.cause.includes(cause);

    if (isExpected) this.#quarantine = quarantine;
    else this.#violations.push(`QUAR-3: ${peer} is quarantined because ${quarantine.cause} (${name})`);
  }
}
