import { cooldownLeftMs, RecentPeak } from '../../../foundation/control/index.ts';
import {
  addedMax,
  busyShareMin,
  calmMs,
  changeShareMin,
  demandMs,
  easyShare,
  jumpFactor,
  learnMs,
  removedShareMax,
  reserveShare,
  scaleMs,
  usageCut,
  usageFirst,
  usageGrowth,
  usageMax,
  usageMin,
} from '../limits.ts';
import type { Count } from '../service/index.ts';
import { countIn, quantile } from './latency.ts';
import type { Figures } from './trafficHistory.ts';

/** The input of autoscaling. */
export interface Demand {
  readonly nowMs: number;
  readonly running: number;
  readonly count: Count;
  readonly goalMs: number;
  /** The recent traffic, and that of the last interval alone. */
  readonly recent: Figures;
  readonly last: Figures;
}

/** Why a service does not get more instances although its responses are too slow. */
export type Obstacle = 'elsewhere' | 'limit' | undefined;

export interface Choice {
  readonly instances: number;
  readonly requestsPerSecond: number;
  readonly latencyMs: number;
  /** Cores that each instance uses, and how much it may. */
  readonly usage: number;
  readonly usageMost: number;
  readonly obstacle: Obstacle;
}

/**
 * Autoscaling: chooses how many instances a service needs to meet its latency goal. The demand is the processor time
 * that its requests need, counted where they arrive, so that a queue neither hides nor inflates it. The share of a core
 * that an instance may use is learned from the goal.
 */
export class Scaler {
  #usage = usageFirst;
  #learnedMs = Number.NEGATIVE_INFINITY;
  #shrunkMs = Number.NEGATIVE_INFINITY;
  readonly #beganMs: number;
  /** The needed numbers of instances in the last minutes. */
  readonly #needs = new RecentPeak(calmMs);

  constructor(nowMs: number) {
    this.#beganMs = nowMs;
  }

  choose(demand: Demand): Choice {
    const { nowMs, running, count, goalMs, recent, last } = demand;
    const latencyMs = quantile(last.latencies, 0.99);
    const cores = Math.max(recent.cpuMs / demandMs, 0);
    const now = last.cpuMs / scaleMs;
    const usage = running === 0 ? 0 : now / running;
    const isSlow = countIn(last.latencies) > 0 && latencyMs > goalMs;

    // More instances help only if those that run are busy, and if a request to an idle one is answered in time.
    const isElsewhere = isSlow && (usage < busyShareMin * this.#usage || quantile(last.idleLatencies, 0.5) > goalMs);
    const more = this.#learn(nowMs, isSlow && !isElsewhere, latencyMs < easyShare * goalMs);
    const needed = Math.ceil((now > jumpFactor * cores ? now : cores) / this.#usage) + more;
    const wanted = isElsewhere ? running : this.#limited(nowMs, running, Math.max(needed, isSlow ? running : 0));
    const instances = Math.min(count.max, Math.max(count.min, wanted));
    const obstacle = isElsewhere ? 'elsewhere' : wanted > count.max ? 'limit' : undefined;
    const requestsPerSecond = last.requests / (scaleMs / 1_000);
    return { instances, requestsPerSecond, latencyMs, usage, usageMost: this.#usage, obstacle };
  }

  /** Returns how many instances are added because responses are too slow. */
  #learn(nowMs: number, isSlow: boolean, isEasy: boolean): number {
    if (nowMs - this.#learnedMs < learnMs) return 0;
    this.#learnedMs = nowMs;
    if (isSlow) this.#usage = Math.max(usageMin, this.#usage * usageCut);
    else if (isEasy) this.#usage = Math.min(usageMax, this.#usage * usageGrowth);
    return isSlow ? 1 : 0;
  }

  #limited(nowMs: number, running: number, needed: number): number {
    const highest = this.#needs.add(nowMs, needed);
    if (needed > running) {
      const isSmall = needed - running < changeShareMin * running;
      return isSmall ? running : Math.min(needed, Math.max(2 * running, running + addedMax));
    }

    // Without the figures of some minutes nothing is removed.
    if (nowMs - this.#beganMs < calmMs || cooldownLeftMs(nowMs - this.#shrunkMs, 60_000) > 0) return running;

    const enough = Math.ceil(highest * (1 + reserveShare));
    if (running - enough < Math.max(1, changeShareMin * running)) return running;

    this.#shrunkMs = nowMs;
    return Math.max(enough, Math.ceil(running * (1 - removedShareMax)));
  }
}
