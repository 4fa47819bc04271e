import type { Random } from '../../../foundation/base/index.ts';
import type { Scheduler } from '../../virtualTime/index.ts';
import { faultChances, latencyMsMax, outagePeriodMs, outagesMax, pauseMsMax } from './limits.ts';

const handlerFaults = ['crash', 'pause', 'replace'] as const;
/** `conflict` runs the handlers again. `lostAnswer` leaves the outcome of the commit unknown. */
const commitFaults = ['conflict', 'conflict', 'lostAnswer', 'crashBefore', 'crashAfter', 'pause'] as const;

export type HandlerFault = (typeof handlerFaults)[number];
export type CommitFault = (typeof commitFaults)[number];

/**
 * Draws the faults of one seed. They strike at handlers and commits, and not at random times: those would all fall into
 * the idle days of a test.
 */
export class Faults {
  /** No instance fails while the test changes them. */
  holds = 0;
  readonly #scheduler: Scheduler;
  readonly #random: Random;
  readonly #chance: number;
  #outagesMs: number[] = [];

  constructor(scheduler: Scheduler, random: Random) {
    this.#scheduler = scheduler;
    this.#random = random;
    this.#chance = random.pick(faultChances);
  }

  latencyMs(): number {
    return this.#random.fraction() * latencyMsMax;
  }

  pauseMs(): number {
    return this.#random.between(1, pauseMsMax);
  }

  atHandler(): HandlerFault | undefined {
    return this.#random.chance(this.#chance / 2) && this.#beginOutage() ? this.#random.pick(handlerFaults) : undefined;
  }

  atCommit(): CommitFault | undefined {
    if (!this.#random.chance(this.#chance)) return undefined;

    const fault = this.#random.pick(commitFaults);
    return fault === 'conflict' || fault === 'lostAnswer' || this.#beginOutage() ? fault : undefined;
  }

  #beginOutage(): boolean {
    const { elapsedMs } = this.#scheduler;
    this.#outagesMs = this.#outagesMs.filter((atMs) => elapsedMs - atMs < outagePeriodMs);
    if (this.holds > 0 || this.#outagesMs.length >= outagesMax) return false;

    this.#outagesMs.push(elapsedMs);
    return true;
  }
}
