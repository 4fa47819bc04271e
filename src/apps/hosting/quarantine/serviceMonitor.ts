import type { InstanceReport } from '../instance.ts';
import { failingMs, restartsMax, slowStartTimes } from '../limits.ts';
import { type Counts, ErrorMeter } from './errorMeter.ts';

/** The part of a peer's report that is about one release of a service. */
export interface ServiceReport {
  readonly peer: string;
  readonly instances: readonly InstanceReport[];
  readonly counts: Counts;
}

/** The state of one release of a service on one peer. */
export interface ServiceHealth {
  readonly peer: string;
  /** `troubled`: an instance has ended, fails its check or answers with errors, perhaps only for a moment. */
  readonly state: 'starting' | 'working' | 'troubled';
  /** A trouble that has lasted. */
  readonly failure: 'unready' | 'errors' | undefined;
  /** The most restarts of an instance that is down. */
  readonly restarts: number;
  readonly errorsPerMs: number;
  /** The requests since the last pass. */
  readonly added: Counts;
}

interface Progress {
  readonly restarts: number;
  readonly wasReady: boolean;
  /** Undefined while it is ready or its files are prepared. */
  readonly unreadySinceMs: number | undefined;
  /** It has restarted since the last pass, or has failed and is not ready again. */
  readonly isDown: boolean;
}

interface Tracked {
  readonly meter: ErrorMeter;
  readonly instances: ReadonlyMap<string, Progress>;
}

/** Turns the reports about one release of a service into its health on each peer. */
export class ServiceMonitor {
  /** The last peer on which an instance crashed until it was replaced. */
  crashedOn: string | undefined;
  #peers = new Map<string, Tracked>();
  /** The longest start that succeeded; undefined if none was seen. */
  #startMs: number | undefined;

  observe(reports: readonly ServiceReport[], nowMs: number): readonly ServiceHealth[] {
    this.#peers = new Map(reports.map((report) => [report.peer, this.#track(report, nowMs)]));

    const health = [...this.#peers].map(([peer, tracked]) => this.#healthOf(peer, tracked, nowMs));
    this.crashedOn = health.find(({ restarts }) => restarts >= restartsMax)?.peer ?? this.crashedOn;
    return health;
  }

  #track({ peer, instances, counts }: ServiceReport, nowMs: number): Tracked {
    const before = this.#peers.get(peer);
    const meter = before?.meter ?? new ErrorMeter(counts, nowMs);
    meter.observe(counts, nowMs);

    const followed = instances.map((one) => [one.id, this.#follow(one, before?.instances.get(one.id), nowMs)] as const);
    return { meter, instances: new Map(followed) };
  }

  #follow({ state, restarts }: InstanceReport, before: Progress | undefined, nowMs: number): Progress {
    const sinceMs = before?.unreadySinceMs ?? nowMs;
    const wasReady = before?.wasReady ?? false;

    if (state !== 'ready') {
      const isDown = wasReady || restarts > 0 || state === 'failing';
      return { restarts, wasReady, unreadySinceMs: state === 'preparing' ? undefined : sinceMs, isDown };
    }

    if (before?.wasReady === false && restarts === 0) this.#startMs = Math.max(this.#startMs ?? 0, nowMs - sinceMs);
    return { restarts, wasReady: true, unreadySinceMs: undefined, isDown: restarts > (before?.restarts ?? restarts) };
  }

  #healthOf(peer: string, { meter, instances }: Tracked, nowMs: number): ServiceHealth {
    const all = [...instances.values()];
    const down = all.filter(({ isDown }) => isDown);
    const restarts = Math.max(0, ...down.map((one) => one.restarts));
    const figures = { peer, restarts, errorsPerMs: meter.errorsPerMs, added: meter.added };

    const unreadyMsMax = Math.max(failingMs, slowStartTimes * (this.#startMs ?? 0));
    const isOverdue = ({ unreadySinceMs = nowMs }: Progress): boolean => nowMs - unreadySinceMs >= unreadyMsMax;
    if (all.some(isOverdue)) return { ...figures, state: 'troubled', failure: 'unready' };
    if (meter.errorsForMs >= failingMs) return { ...figures, state: 'troubled', failure: 'errors' };
    if (down.length > 0 || meter.hasErrors) return { ...figures, state: 'troubled', failure: undefined };

    return { ...figures, state: all.every(({ wasReady }) => wasReady) ? 'working' : 'starting', failure: undefined };
  }
}
