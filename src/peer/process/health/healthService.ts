import { join } from 'node:path';
import { narrowUnitTasks } from '../../../apps/runner/index.ts';
import { must } from '../../../foundation/base/index.ts';
import {
  defaultSettings,
  effectiveSettings,
  publishEveryMs,
  type Settings,
  slownessOf,
} from '../../../management/autopilot/index.ts';
import type { AppReport, HealthReport } from '../../../management/httpApi/index.ts';
import type { MachineState } from '../../health/index.ts';
import {
  agreedTime,
  assess,
  encodeMachineReport,
  type MachineReport,
  machineReportOf,
  type Observation,
  type ObservedPeer,
  parseMachineReport,
  type StoredObservation,
  unknownSources,
} from '../../health/index.ts';
import type { PeerState } from '../../index.ts';
import { AlertController, type AlertHost } from '../alerts/index.ts';
import { reportMsMax } from '../core/limits.ts';
import type { CheckedOptions } from '../core/options.ts';
import type { Root } from '../core/root.ts';
import type { StartupStatus } from '../core/startupStatus.ts';
import { withTimeLimit } from '../core/timeLimit.ts';
import { DiskSamples } from './diskSamples.ts';
import { componentsMsMax, cpuChangeMin, healthCheckMs, storedAgeMsMax } from './limits.ts';
import { MachineSensor, type MeasuredParts } from './machineSensor.ts';
import { type RecordReaders, StoredSources } from './storedSources.ts';

/** The parts that exist before the services of a peer. */
interface HealthParts extends MeasuredParts {
  readonly options: CheckedOptions;
  readonly root: Root;
  readonly startupStatus: StartupStatus;
}

/** The services of a peer that has started. */
interface HealthHost extends AlertHost, RecordReaders {
  readonly maintenance: {
    readonly drain: { readonly isDrained: boolean };
    readonly currentUpgrade: MachineState['upgrade'];
  };
  readonly machine: { readonly state: Pick<MachineState, 'maintenance' | 'aging'> };
}

/** Observes the system for the table of conditions. It also publishes the report of this machine, and runs the alerts. */
export class HealthService {
  readonly #parts: HealthParts;
  readonly #sensor: MachineSensor;
  #started: { readonly peer: HealthHost; readonly stored: StoredSources } | undefined;
  /** Missing on a peer without data, whose folder must be empty after its stop. */
  #alerts: AlertController | undefined;
  #diskSamples: DiskSamples | undefined;
  #timer: NodeJS.Timeout | undefined;
  #publishedMs = Number.NEGATIVE_INFINITY;

  constructor(parts: HealthParts) {
    this.#parts = parts;
    this.#sensor = new MachineSensor(parts);
  }

  start(peer: HealthHost): void {
    const { options, platform, startupStatus } = this.#parts;
    this.#started = { peer, stored: new StoredSources(peer, platform.folder) };
    if (options.holds) this.#alerts = new AlertController(peer, join(options.data, 'alerts.json'), platform.world.log);
    if (options.holds) this.#diskSamples = new DiskSamples(options.data);

    this.#timer = setInterval(() => this.#tick(), healthCheckMs).unref();
    // A failed start is reported by its caller.
    startupStatus.ready.then(
      () => this.#publish(),
      () => undefined,
    );
  }

  stop(): void {
    clearInterval(this.#timer);
    this.#alerts?.stop();
    this.#diskSamples?.stop();
  }

  async onLeft(): Promise<void> {
    await this.#alerts?.onLeft();
  }

  /** Returns the current report of this peer about its machine. */
  machineReport({ replicas }: PeerState): MachineReport {
    const { cellBytesMax } = this.#started === undefined ? defaultSettings : this.#settings;
    const machine = this.#sensor.read(replicas, this.#alerts?.undelivered ?? [], cellBytesMax);

    const maintenance = this.#started?.peer.maintenance;
    return machineReportOf({
      ...machine,
      diskSamples: this.#diskSamples?.values,
      isDrained: maintenance?.drain.isDrained,
      unitTasksMax: narrowUnitTasks(),
      upgrade: maintenance?.currentUpgrade,
      selfTestFailures: this.#parts.runtime.runner?.report.selfTestFailures,
      ...this.#started?.peer.machine.state,
    });
  }

  /** `recent`: a read of the last few seconds will do. */
  readStored(age: 'current' | 'recent'): Promise<StoredObservation> {
    return this.#running.stored.get(age === 'current' ? 0 : storedAgeMsMax);
  }

  async observe(stored: StoredObservation): Promise<Observation> {
    const { root, network } = this.#parts;
    const [status, state, loads] = await Promise.all([
      this.#running.peer.status.get(),
      withTimeLimit(root.state(), reportMsMax),
      withTimeLimit(root.request(root.loops.loads, {}), reportMsMax),
    ]);

    const peers = status.peers
      .filter((peer) => peer.id === status.self.id || (peer.status === 'alive' && !peer.isWithoutData))
      .map(({ id, name, version }) => {
        const report =
          state && (id === status.self.id ? this.machineReport(state) : parseMachineReport(state.health.of(id)));
        return { name, version, load: loads?.get(id), report };
      });

    const { slowPeers, clocks } = network.peers;
    const nowMs = agreedTime(Date.now(), clocks);
    return { ...stored, status, peers: withSlowness(peers), slowPeers, settings: this.#settings, nowMs };
  }

  async report(age: 'current' | 'recent'): Promise<HealthReport> {
    return this.assess(await this.readStored(age));
  }

  async assess(stored: StoredObservation): Promise<HealthReport> {
    return assess(await this.observe(stored));
  }

  /** Adds its conditions to each application. */
  async withConditions(apps: readonly AppReport[]): Promise<readonly AppReport[]> {
    if (apps.length === 0) return apps;

    const stored = (await withTimeLimit(this.readStored('recent'), componentsMsMax)) ?? unknownSources;
    const { conditions } = await this.assess({ ...stored, apps });
    return apps.map((app) => ({ ...app, conditions: conditions.filter((one) => one.app === app.name) }));
  }

  get #running() {
    return must(this.#started, 'health is read only after the start');
  }

  get #settings(): Settings {
    const { lastValues = {}, options } = this.#running.peer.policy;
    return effectiveSettings(lastValues, options).settings;
  }

  #tick(): void {
    this.#sensor.endInterval();
    void this.#publish();
    void this.#alerts?.reconcile();
  }

  /** Conditions that begin or end are published at once, and new figures as rarely as the load. */
  async #publish(): Promise<void> {
    const { root, options } = this.#parts;
    const state = await root.state();
    if (!options.holds || state.view === undefined || state.cells.length === 0) return;

    const report = this.machineReport(state);
    const change = changeBetween(parseMachineReport(state.health.of(state.view.self)), report);
    const isDue = performance.now() - this.#publishedMs >= publishEveryMs(state.view.peers.length);
    if (change === 'none' || (change === 'figures' && !isDue)) return;

    this.#publishedMs = performance.now();
    root.send(() => root.lifecycle.publishHealth({ bytes: encodeMachineReport(report) }));
  }
}

/** A disk is slow by the rule with which the loops move leaders away from it. */
function withSlowness(peers: readonly ObservedPeer[]): readonly ObservedPeer[] {
  const slowness = slownessOf(peers);

  return peers.map((peer) => {
    const { isSlow, median } = slowness(peer);
    return isSlow ? { ...peer, typicalSyncMs: median } : peer;
  });
}

function changeBetween(before: MachineReport | undefined, now: MachineReport): 'conditions' | 'figures' | 'none' {
  const idsOf = ({ conditions }: MachineReport): string => conditions.map(({ id }) => id).join();
  if (before === undefined || idsOf(before) !== idsOf(now)) return 'conditions';

  const hasSameCpu = before.cpu !== undefined && Math.abs(before.cpu - (now.cpu ?? 0)) < cpuChangeMin;
  const hasSameCauses = now.conditions.every(({ cause }, i) => cause === before.conditions[i]!.cause);
  return hasSameCpu && hasSameCauses ? 'none' : 'figures';
}
