import type { Random } from '../../foundation/base/index.ts';
import { beginFailpoints } from '../../foundation/membership/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import type { FaultTarget } from '../faults/nemesis.ts';
import { beginCutMsMax, beginPollMs, lateStartMsMax } from '../limits.ts';
import { seededRandom } from '../seededDraw.ts';

/** A system whose peers start with the same list of addresses. */
export interface Begun extends FaultTarget {
  after(delayMs: number, run: () => void): void;
  note(who: string, kind: string, text: () => string): void;
  /** The ids of the systems that running peers belong to. */
  systems(): ReadonlySet<string>;
}

/**
 * Starts the machines of a new system one after the other and cuts links between them. One of them, most often the
 * first in the list, loses its power or its disk at one of the steps of founding. There must never be two systems
 * (FND-2).
 */
export class Beginnings {
  readonly violations: string[] = [];
  readonly #subject: Begun;
  readonly #random: Random;

  constructor(subject: Begun, seed: number) {
    this.#subject = subject;
    this.#random = seededRandom(seed, 0x2c1b3c6d);
  }

  start(): void {
    const random = this.#random;
    const { hosts } = this.#subject;
    for (const host of hosts) {
      this.#subject.after(random.chance(0.5) ? 0 : random.fraction() * lateStartMsMax, () => {
        if (!host.isRunning) this.#subject.start(host);
      });
    }

    if (random.chance(0.6)) this.#cut(hosts);
    if (random.chance(0.5)) this.#slowDown(random.pick(hosts));
    if (random.chance(0.6)) this.#delay(hosts, lateStartMsMax + beginCutMsMax);
    if (random.chance(0.8)) this.#strike(random.chance(0.7) ? hosts[0]! : random.pick(hosts));
    this.#poll();
  }

  /** Some machines cannot reach the others for a while. */
  #cut(hosts: readonly SimulatedHost[]): void {
    const random = this.#random;
    const { network } = this.#subject.universe;
    const side = hosts.filter(() => random.chance(0.5));
    const others = hosts.filter((host) => !side.includes(host));
    this.#subject.after(random.fraction() * lateStartMsMax, () => network.partition([side, others]));
    this.#subject.after(random.fraction() * (lateStartMsMax + beginCutMsMax), () => network.heal());
    this.#subject.after(lateStartMsMax + beginCutMsMax, () => network.heal());
  }

  /** Messages of one machine are slow for a while, and later ones are not. So an old message may arrive last. */
  #delay(hosts: readonly SimulatedHost[], leftMs: number): void {
    const random = this.#random;
    const { network } = this.#subject.universe;
    const from = random.chance(0.6) ? hosts[0]! : random.pick(hosts);
    const others = hosts.filter((host) => host !== from);
    const lastsMs = random.fraction() * 1_000;
    for (const to of others) network.clog(from, to, random.fraction() * 6_000);

    this.#subject.after(lastsMs, () => {
      for (const to of others) network.healBetween(from, to);
    });

    if (leftMs > lastsMs) this.#subject.after(lastsMs, () => this.#delay(hosts, leftMs - lastsMs));
  }

  /** The disk of this machine is slow, so that messages overtake its writes. */
  #slowDown({ disk }: SimulatedHost): void {
    disk.slowness = this.#random.between(5, 200);
    this.#subject.after(lateStartMsMax + beginCutMsMax, () => {
      disk.slowness = 1;
    });
  }

  /** This machine loses its power at one of the steps, and in half of the runs its disk as well. */
  #strike(victim: SimulatedHost): void {
    const random = this.#random;
    const failpoint = random.pick(beginFailpoints);
    const losesDisk = random.chance(0.5);
    const backMs = random.chance(0.5) ? 0 : random.fraction() * 3_000;
    const laterMs = random.chance(0.5) ? 0 : random.fraction() * 500;

    const strike = (): void => {
      this.#subject.note('nemesis', 'fault', () => `${victim.name} at ${failpoint}${losesDisk ? ', disk lost' : ''}`);
      if (victim.isRunning) this.#subject.crash(victim);
      if (losesDisk) victim.disk.wipe();
      this.#subject.after(backMs, () => {
        if (!victim.isRunning) this.#subject.start(victim);
      });
    };

    const wait = (): void =>
      void this.#subject.universe.atFailpoint(failpoint, (host) => {
        // Not at once: the universe is still notifying all listeners of this step.
        if (host !== victim) this.#subject.after(0, wait);
        else if (laterMs === 0) strike();
        else this.#subject.after(laterMs, strike);
      });

    wait();
  }

  #poll(): void {
    const systems = this.#subject.systems();
    if (systems.size > 1) this.violations.push(`FND-2: there are ${systems.size} systems: ${[...systems].join(', ')}`);
    else this.#subject.after(beginPollMs, () => this.#poll());
  }
}
