import type { Random } from '../../foundation/base/index.ts';
import { natTypes, Universe } from '../../foundation/world/simulated/index.ts';
import { segmentMs } from '../../video/stream/index.ts';
import { copiesMax, uploadBurstSeconds } from '../../video/swarm/index.ts';
import type { RunOptions, RunReport } from '../run.ts';
import type { Step } from '../step.ts';
import { quietMs, takeoverMs, videoChaosMs, videoFaultMs } from './limits.ts';
import type { Site } from './lines.ts';
import { SimulatedAudience, type Watcher } from './simulatedAudience.ts';

const bandwidths = [664_000, 1_200_000];
const fileSegments = 120;
/** A stall of this length is a violation even under faults: the takeover of the ingest, and some retries. */
const stallMsMax = takeoverMs + 3 * segmentMs;

/** One run of the scenario `tv`. Its faults follow from the seed alone, so a script has no steps. */
export class VideoRun {
  readonly #name: string;
  readonly #seed: number;
  readonly #audience: SimulatedAudience;
  readonly #random: Random;
  readonly #sites: readonly Site[];
  readonly #violations: string[] = [];
  #faults = 0;
  #segments = 0;

  constructor(name: string, { seed, peers }: { readonly seed: number; readonly peers: number }, options: RunOptions) {
    const universe = new Universe({ seed, trace: options.trace, until: options.until });
    const random = universe.random;
    const segments = random.chance(0.2) ? fileSegments : 0;
    const audience = new SimulatedAudience(universe, {
      bandwidths,
      segments,
      share: random.chance(0.2) ? 'site' : 'all',
    });
    this.#name = name;
    this.#seed = seed;
    this.#random = random;
    this.#audience = audience;
    audience.onSegment = () => void this.#segments++;
    this.#sites = Array.from({ length: random.pick([1, 3, peers]) }, () =>
      audience.addSite(undefined, random.pick([random.pick(natTypes), random.pick(natTypes), 'open', 'blocked'])),
    );
    for (let i = 0; i < peers; i++) universe.after(random.fraction() * videoFaultMs, () => this.#join());
  }

  steps(): readonly Step[] {
    return [];
  }

  follow(): void {
    this.improvise();
  }

  improvise(): void {
    const { universe } = this.#audience;
    while (universe.nowMs < videoChaosMs && !universe.isStopped) {
      universe.runFor(videoFaultMs * this.#random.fraction());
      this.#inject();
    }

    for (const { host } of this.#audience.watchers) host.side = 0;
    universe.runFor(quietMs);

    const before = new Map(this.#audience.watching.map((one) => [one, one.playback.stalls]));
    universe.runFor(quietMs);
    for (const [watcher, stalls] of before)
      if (watcher.playback.stalls > stalls) this.#violations.push('TV-4: a viewer stalled although no fault was left');
    for (const watcher of this.#audience.watchers) this.#check(watcher);
  }

  report(): RunReport {
    const { universe, violations } = this.#audience;
    return {
      scenario: this.#name,
      seed: this.#seed,
      violations: universe.isStopped ? [] : [...violations, ...this.#violations],
      seen: [],
      operations: this.#segments,
      faults: this.#faults,
      simulatedMs: universe.nowMs,
      isStopped: universe.isStopped,
      traceHash: universe.trace.hash,
      trace: universe.trace.lines(),
    };
  }

  #join(): void {
    const random = this.#random;
    const misconduct = random.chance(0.1) ? random.pick(['corrupts', 'withholds'] as const) : undefined;
    const options = { rendition: random.chance(0.2) ? 1 : 0, mayUpload: random.chance(0.9), misconduct };
    this.#audience.join(random.pick(this.#sites), options);
  }

  #inject(): void {
    const random = this.#random;
    const audience = this.#audience;
    const some = audience.watching.filter(() => random.chance(0.2));
    const alive = audience.peers.peers.filter(({ isAlive }) => isAlive);
    const faults = {
      leave: () => some.map((one) => audience.leave(one, false)),
      crash: () => some.map((one) => audience.leave(one, true)),
      join: () => some.map(() => this.#join()),
      cut: () => some.map(({ host }) => Object.assign(host, { side: 1 })),
      heal: () => audience.watchers.map(({ host }) => Object.assign(host, { side: 0 })),
      toggle: () => some.map(({ playback }) => playback.viewer.setSharing(random.chance(0.5))),
      seek: () => audience.peers.info().isLive || some.map(({ playback }) => playback.seek(random.below(fileSegments))),
      // The system survives the loss of one peer.
      kill: () =>
        alive.length < audience.peers.peers.length ||
        audience.peers.kill(random.pick(alive), { isCoordinator: random.chance(0.5), isIngest: random.chance(0.5) }),
    };
    const [name, inject] = random.pick(Object.entries(faults));
    audience.universe.note('', 'fault', () => `${name}, for ${some.length} viewers or a peer`);
    inject();
    this.#faults++;
  }

  #check({ host, playback, joinedMs, finalStallMs }: Watcher): void {
    const stallMs = finalStallMs ?? playback.longestStallMs;
    if (stallMs > stallMsMax) this.#violations.push(`TV-4: a viewer stalled for ${Math.round(stallMs)} ms`);
    if (finalStallMs === undefined && playback.startupMs === undefined)
      this.#violations.push('TV-4: a viewer never started');

    const seconds = (host.nowMs() - joinedMs) / 1_000 + uploadBurstSeconds;
    if (host.remoteBytes > (copiesMax * Math.max(...bandwidths) * seconds) / 8)
      this.#violations.push(`TV-7: a viewer sent ${host.remoteBytes} bytes to other sites`);
    if (this.#audience.peers.info().share === 'site' && host.remoteBytes > 0)
      this.#violations.push('TV-6: a viewer sent pieces to another site, although sharing is limited to sites');
  }
}
