import { availableParallelism, cpus } from 'node:os';
import { bucketOf } from '../../../apps/hosting/index.ts';
import { expiryWarning } from '../../../foundation/security/index.ts';
import type { RealPlatform } from '../../../foundation/world/real/index.ts';
import { splitCeilingTimes } from '../../../management/autopilot/index.ts';
import type { Figures } from '../../../redis/gateway/index.ts';
import { isReservedCell } from '../../../store/cell/index.ts';
import type { EventualFigures } from '../../../store/router/index.ts';
import { type Interval, type MachineState, slowCommandMs } from '../../health/index.ts';
import type { PeerState } from '../../index.ts';
import type { Monitor } from '../monitor/index.ts';
import { runnableThreads } from '../monitor/index.ts';
import type { NetworkService } from '../network/index.ts';
import type { AppRuntime } from '../runtime/index.ts';
import type { PeerSecurity } from '../security/index.ts';
import { differenceKeptMs, intervalsKept } from './limits.ts';

type Counters = Readonly<Record<'atMs' | 'cpuMs' | 'waitMs' | 'commands' | 'failed' | 'slow' | 'lostWrites', number>>;

/** The parts of a peer that know the state of its machine. */
export interface MeasuredParts {
  readonly platform: RealPlatform;
  readonly runtime: AppRuntime;
  readonly network: NetworkService;
  readonly monitor: Monitor;
  readonly security: PeerSecurity | undefined;
  readonly figures: Figures;
  readonly eventual: EventualFigures;
}

/** Measures the facts that only this peer knows. */
export class MachineSensor {
  readonly #parts: MeasuredParts;
  /** The cores of the whole machine, because runnable threads are counted for all of it. */
  readonly #cores = cpus().length || availableParallelism();
  #intervals: readonly Interval[] = [];
  #counters: Counters;
  /** By cell: the scrubbing rounds that found different rows, and when that number last grew. */
  #differences = new Map<string, { readonly count: number; readonly atMs: number }>();

  constructor(parts: MeasuredParts) {
    this.#parts = parts;
    this.#counters = this.#readCounters();
  }

  endInterval(): void {
    const before = this.#counters;
    this.#counters = this.#readCounters();
    const growthOf = (name: keyof Counters): number => this.#counters[name] - before[name];

    // A command that began in an earlier interval may end in this one.
    const failed = growthOf('failed');
    const slow = growthOf('slow');
    const interval = {
      ms: growthOf('atMs'),
      cpuMs: growthOf('cpuMs'),
      waitMs: growthOf('waitMs'),
      runnable: runnableThreads(),
      commands: { ended: Math.max(growthOf('commands'), failed, slow), failed, slow },
      lostWrites: growthOf('lostWrites'),
      requests: this.#parts.runtime.runner?.heartbeats?.takeRequests() ?? [],
    };
    this.#intervals = [...this.#intervals, interval].slice(-intervalsKept);
  }

  read(replicas: PeerState['replicas'], undelivered: MachineState['undelivered'], cellBytesMax: number): MachineState {
    const { platform, runtime, network, monitor, security } = this.#parts;
    const { runner } = runtime;

    return {
      peer: platform.identity.name,
      cores: this.#cores,
      intervals: this.#intervals,
      pendingSyncMs: platform.meter?.read().pendingSyncMs ?? 0,
      runner: runner?.heartbeats && {
        silentMs: runner.heartbeats.silentMs,
        problem: runner.report.problem,
        confinementGap: runner.report.confinementGap,
      },
      forwarded: network.peers.links.flatMap(({ to, path }) => (path?.via === undefined ? [] : { to, via: path.via })),
      surges: monitor.surgeDetector.surges,
      clocks: network.peers.clocks,
      logAheadMs: replicas.reduce((most, { timeMs }) => Math.max(most, timeMs - Date.now()), 0),
      largestCell: largestLedCell(replicas, cellBytesMax),
      differingCells: this.#differingCells(replicas),
      undelivered,
      authorityWarning: security && expiryWarning(security.credential.keys.authority, Date.now()),
    };
  }

  #differingCells(replicas: PeerState['replicas']): readonly string[] {
    const nowMs = performance.now();
    const entries = replicas
      .filter(({ counters }) => counters.differences > 0)
      .map(({ cell, counters: { differences: count } }) => {
        const known = this.#differences.get(cell);
        return [cell, known?.count === count ? known : { count, atMs: nowMs }] as const;
      });
    this.#differences = new Map(entries);

    return entries.filter(([, { atMs }]) => nowMs - atMs < differenceKeptMs).map(([cell]) => cell);
  }

  #readCounters(): Counters {
    const { monitor, figures, eventual } = this.#parts;
    const { atMs, cpuMs, waitMs, commands, latencies } = monitor.totals();
    const slow = latencies.slice(bucketOf(slowCommandMs) + 1).reduce((sum, count) => sum + count, 0);

    return { atMs, cpuMs, waitMs, commands, slow, failed: figures.busy + figures.unknown, lostWrites: eventual.lost };
  }
}

function largestLedCell(replicas: PeerState['replicas'], cellBytesMax: number): MachineState['largestCell'] {
  const led = replicas.filter((replica) => replica.role === 'leader' && replica.keys > 1 && !isReservedCell(replica));
  const [largest] = led.sort((a, b) => b.bytes - a.bytes);
  return largest && { cell: largest.cell, ceilingShare: largest.bytes / (splitCeilingTimes * cellBytesMax) };
}
