import { type App, isRollingOut, releaseOf, wantedOf } from '../app.ts';
import type { Host, InstanceReport, Traffic } from '../instance.ts';
import { diagnosisPeersMin } from '../limits.ts';
import type { PlacedApp } from '../order.ts';
import { runsOnce } from '../placement.ts';
import { Diagnosis, type DiagnosisInput, type Suspicion } from './diagnosis.ts';
import { ServiceMonitor, type ServiceReport } from './serviceMonitor.ts';

type Subject = Pick<Traffic, 'app' | 'service' | 'release'>;

const wordings = { crashes: 'crashes', unready: 'is not healthy', errors: 'answers with errors' } as const;
const noCounts = { requests: 0, failures: 0 };

/**
 * The diagnoses of all services. Each peer that may become the manager follows them by the same reports, so they
 * continue after a change of the manager.
 */
export class Diagnoses {
  /** Both by `nameOf`. Monitors also follow a rollout, which shows how long a start takes. */
  #monitors = new Map<string, ServiceMonitor>();
  #diagnoses = new Map<string, Diagnosis>();

  /** The peers whose probe has failed, with the cause. */
  get failingHosts(): ReadonlyMap<string, string> {
    const causes = new Map<string, string>();
    for (const [name, { suspicion }] of this.#diagnoses)
      if (suspicion?.phase === 'confirmed')
        causes.set(suspicion.peer, `${name} ${wordings[suspicion.failure]} there and works on other peers`);

    return causes;
  }

  suspicionOf(subject: Subject): Suspicion | undefined {
    return this.#diagnoses.get(nameOf(subject))?.suspicion;
  }

  clear(): void {
    this.#monitors.clear();
    this.#diagnoses.clear();
  }

  observe(apps: readonly PlacedApp[], hosts: readonly Host[], input: Omit<DiagnosisInput, 'health'>): void {
    const reports = reportsIn(hosts);
    const names = apps.flatMap(({ app }) => subjectsOf(app)).map(nameOf);
    this.#monitors = new Map(
      [...reports.keys()].map((name) => [name, this.#monitors.get(name) ?? new ServiceMonitor()]),
    );
    this.#diagnoses = new Map(
      names.map((name) => [name, this.#diagnoses.get(name) ?? this.#begin(name, hosts, input.nowMs)]),
    );

    for (const [name, monitor] of this.#monitors) {
      const health = monitor.observe(reports.get(name)!, input.nowMs);
      const diagnosis = this.#diagnoses.get(name);
      if (hosts.length >= diagnosisPeersMin || diagnosis?.suspicion !== undefined)
        diagnosis?.advance({ ...input, health });
    }
  }

  /** Instances that crashed during the rollout have moved by now, so only the monitor remembers their peer. */
  #begin(name: string, hosts: readonly Host[], nowMs: number): Diagnosis {
    const diagnosis = new Diagnosis();
    const peer = this.#monitors.get(name)?.crashedOn;
    if (peer !== undefined && hosts.length >= diagnosisPeersMin)
      diagnosis.suspicion = { peer, failure: 'crashes', errorsPerMs: 0, phase: 'evacuating', sinceMs: nowMs };

    return diagnosis;
  }
}

/** A rollout judges its own failures, and a service that must not run twice can have no probe. */
function subjectsOf(app: App): readonly Subject[] {
  const release = releaseOf(app, app.live);
  if (release === undefined || app.isStopped || isRollingOut(app)) return [];

  return release.services
    .filter((service) => wantedOf(app, service) > 0 && !runsOnce(app, release, service))
    .map(({ name }) => ({ app: app.name, service: name, release: app.live }));
}

function reportsIn(hosts: readonly Host[]): ReadonlyMap<string, readonly ServiceReport[]> {
  const reports = new Map<string, ServiceReport[]>();

  for (const { peer, instances, traffic } of hosts) {
    const counts = new Map(traffic.map((one) => [nameOf(one), one]));
    const running = new Map<string, InstanceReport[]>();
    for (const one of instances)
      if (one.state !== 'stopping' && one.state !== 'ended') append(running, nameOf(one), one);

    for (const [name, own] of running)
      append(reports, name, { peer, instances: own, counts: counts.get(name) ?? noCounts });
  }

  return reports;
}

function append<T>(lists: Map<string, T[]>, name: string, item: T): void {
  const list = lists.get(name) ?? [];
  list.push(item);
  lists.set(name, list);
}

function nameOf({ app, service, release }: Subject): string {
  return `${app}.${service} v${release}`;
}
