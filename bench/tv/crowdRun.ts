import { Random } from '../../dist/foundation/base/index.js';
import { Universe } from '../../dist/foundation/world/simulated/index.js';
import { SimulatedAudience, type Watcher } from '../../dist/simulator/video/simulatedAudience.js';
import { latencyFor } from '../../dist/video/stream/index.js';
import { defaultBandwidths, drawHome } from './accessLines.mjs';

export const loss = 0.01;
export const flashShare = 0.2;
export const churnPerMinute = 0.05;
export const cutShare = 0.1;
/** In seconds of simulated time. */
export const times = { arrived: 40, flash: 70, flashEnd: 80, cut: 130, cutEnd: 160 };

interface Visit {
  readonly watcher: Watcher;
  readonly line: { readonly kind: string; readonly up: number; readonly down: number };
  /** Its figures when it left. */
  final?: Experience;
}

export interface Experience {
  readonly line: Visit['line'];
  readonly watchedMs: number;
  readonly startupMs: number;
  readonly stalls: number;
  readonly stalledMs: number;
  readonly playedBytes: number;
  readonly playedMs: number;
}

/** An audience that comes and goes. A seed gives the same lines at the same times, with and without sharing. */
export class CrowdRun {
  readonly audience: SimulatedAudience;
  readonly visits: Visit[] = [];
  readonly #random: Random;

  constructor(seed: number, viewers: number, share: 'all' | 'off') {
    this.audience = new SimulatedAudience(new Universe({ seed }), { bandwidths: defaultBandwidths, share });
    this.#random = new Random(seed);

    for (let i = 0; i < viewers; i++) {
      const [from, to] = i < viewers * flashShare ? [times.flash, times.flashEnd] : [0, times.arrived];
      this.#after(from + this.#random.fraction() * (to - from), () => this.#join());
    }

    this.#after(times.arrived, () => this.#replaceOne());
    this.#after(times.cut, () => this.#cutOff(cutShare));
    this.#after(times.cutEnd, () => this.#cutOff(0));
  }

  get experiences(): readonly Experience[] {
    return this.visits.map((visit) => visit.final ?? this.#experienceOf(visit));
  }

  #experienceOf({ line, watcher: { playback, joinedMs, playedBytes, playedMs } }: Visit): Experience {
    const watchedMs = this.audience.universe.nowMs - joinedMs;
    const { startupMs = watchedMs, stalls, stalledMs } = playback;
    return { line, watchedMs, startupMs, stalls, stalledMs, playedBytes, playedMs };
  }

  #join(): void {
    const { line, nat } = drawHome(this.#random);
    const site = this.audience.addSite({ ...line, loss }, nat);
    const latencyMs = latencyFor(this.visits.length);
    const watcher = this.audience.join(site, { rendition: 'auto', latencyMs, httpLosses: this.#random.fork() });
    this.visits.push({ line, watcher });
  }

  #replaceOne(): void {
    const present = this.visits.filter(({ final }) => final === undefined);
    const leaving = this.#random.pick(present);
    leaving.final = this.#experienceOf(leaving);
    this.audience.leave(leaving.watcher, this.#random.chance(0.5));

    this.#join();
    this.#after(60 / (churnPerMinute * present.length), () => this.#replaceOne());
  }

  #cutOff(share: number): void {
    for (const { host } of this.audience.watchers) host.side = this.#random.chance(share) ? 1 : 0;
  }

  #after(seconds: number, run: () => void): void {
    this.audience.universe.after(1_000 * seconds, run);
  }
}
