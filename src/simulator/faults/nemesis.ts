import type { Random } from '../../foundation/base/index.ts';
import type { SimulatedHost, Universe } from '../../foundation/world/simulated/index.ts';
import { faultLastsMsMax, faultLastsMsMin, longFaultMsMax, longFaultProbability } from '../limits.ts';
import type { FaultStep } from '../step.ts';
import type { DiskDamageLimit } from './diskDamageLimit.ts';
import { type FaultKind, faultText } from './fault.ts';
import { faultGenerators } from './faultGenerators.ts';
import { injectFault } from './faultInjector.ts';
import { drawFaults, type FaultWeights } from './swarm.ts';

/** The system that the nemesis injects faults into. Faults of hosts and links go through `universe`. */
export interface FaultTarget {
  readonly universe: Universe;
  readonly hosts: readonly SimulatedHost[];
  /** Power loss. Commands without an answer from this peer are reported as lost. */
  crash(host: SimulatedHost): void;
  kill(host: SimulatedHost): void;
  /** Stops a peer as its operator would: it hands over first. False if the peer is not ready for that. */
  stop(host: SimulatedHost): boolean;
  start(host: SimulatedHost): void;
  /** A new peer joins. Undefined if there are enough peers. */
  join(): SimulatedHost | undefined;
  /** A peer hands over and leaves for good. False if too few peers would stay. */
  leave(host: SimulatedHost): boolean;
  /** The leader with all peers that have no vote, and the other members. Undefined if there is no leader. */
  leaderApart(): readonly [SimulatedHost[], SimulatedHost[]] | undefined;
  /** Whether every cell has all its members in service. */
  isWhole(): boolean;
  /** Decides which disk may be damaged. */
  readonly diskDamageLimit: DiskDamageLimit;
}

/** Which faults happen, and how often. */
export interface NemesisOptions {
  /** The faults that may happen and their relative weights. Each seed leaves some out (swarm testing). */
  readonly weights: FaultWeights;
  /** Mean pause between two faults. */
  readonly pauseMs: number;
}

/** Injects one fault after the other, and undoes each after a while. */
export class Nemesis {
  readonly #faultTarget: FaultTarget;
  readonly #random: Random;
  readonly #record: (step: FaultStep) => void;
  readonly #choose: (random: Random) => FaultKind;
  readonly #pauseMs: number;
  #isActive = false;
  /** Number of faults so far, by name. */
  readonly counts = new Map<string, number>();

  /** `record` is called for every fault that began, with all its details. */
  constructor(faultTarget: FaultTarget, random: Random, options: NemesisOptions, record: (step: FaultStep) => void) {
    this.#faultTarget = faultTarget;
    this.#random = random;
    this.#record = record;
    this.#pauseMs = options.pauseMs;
    this.#choose = drawFaults(options.weights, random);
  }

  get faults(): number {
    let sum = 0;
    for (const count of this.counts.values()) sum += count;
    return sum;
  }

  /** Injects random faults from now on. */
  start(): void {
    this.#isActive = true;
    this.#strikeLater();
  }

  /** Injects no faults by itself, only those passed to `perform`. */
  follow(): void {
    this.#isActive = true;
  }

  /**
   * Ends all faults and repairs everything that can be repaired from outside. The system must recover from the rest by
   * itself.
   */
  stop(): void {
    this.#isActive = false;
    const { universe, hosts } = this.#faultTarget;
    universe.network.heal();
    universe.network.restoreConditions();

    for (const host of hosts) {
      host.disk.heal();
      host.clock.setDrift(0);
      host.wake();
      if (!host.isRunning) this.#faultTarget.start(host);
    }
  }

  #strikeLater(): void {
    const pauseMs = -Math.log(1 - this.#random.fraction()) * this.#pauseMs;
    this.#faultTarget.universe.after(Math.max(50, pauseMs), () => {
      if (!this.#isActive) return;
      this.#strike(this.#choose(this.#random));
      this.#strikeLater();
    });
  }

  #strike(kind: FaultKind): void {
    const isLong = this.#random.chance(longFaultProbability);
    const [least, most] = isLong ? [faultLastsMsMax, longFaultMsMax] : [faultLastsMsMin, faultLastsMsMax];
    const lastsMs = this.#random.between(least, most);
    const fault = faultGenerators[kind](this.#faultTarget, this.#random);
    if (fault === 'not now') return;
    this.perform({ kind: 'fault', atMs: this.#faultTarget.universe.nowMs, lastsMs, fault });
  }

  /** Injects a fault now, and undoes it after its time. */
  perform(step: FaultStep): void {
    const { universe } = this.#faultTarget;
    const { fault, lastsMs } = step;
    universe.note('nemesis', 'fault', () => `${faultText(fault)} for ${lastsMs} ms`);

    const undo = injectFault(this.#faultTarget, fault, lastsMs, this.#random);
    if (undo === 'not now') return;

    this.#record(step);
    this.counts.set(fault.kind, (this.counts.get(fault.kind) ?? 0) + 1);
    if (undo !== undefined) {
      universe.after(lastsMs, () => {
        if (this.#isActive) undo();
      });
    }
  }
}
