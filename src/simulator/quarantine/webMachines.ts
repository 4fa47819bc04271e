import type { Runner } from '../../apps/hosting/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { SimulatedRunner, Stage } from '../models/index.ts';
import type { AppMachines } from '../simulatedSystem.ts';
import type { Subject } from '../workloads/actor.ts';

/** The ways in which the instances on a machine fail. */
export type Defect = 'crashes' | 'hangs' | 'errors';

interface Machine {
  readonly runner: SimulatedRunner;
  readonly counts: { requests: number; failures: number };
}

export const webService = { app: 'shop', service: 'web', release: 1 } as const;

const startMs = 1_500;
const hangMs = 3_600_000;
const requestsPerInstance = 4;

/** Machines that run one web service under a steady load. */
export class WebMachines implements AppMachines {
  readonly #subject: () => Subject;
  readonly #stage = new Stage();
  readonly #machines = new Map<string, Machine>();
  readonly #defects = new Map<string, Defect>();

  constructor(subject: () => Subject) {
    this.#subject = subject;
  }

  begin({ name }: SimulatedHost): Runner {
    const runner = this.#runnerFor(name);
    const counts = { requests: 0, failures: 0 };
    this.#machines.set(name, { runner, counts });

    return {
      get report() {
        return {
          ...runner.report,
          traffic: [{ ...webService, ...counts, cpuMs: 0, latencies: [], idleLatencies: [] }],
        };
      },
      watch: (onChange) => runner.watch(onChange),
      follow: (order) => runner.follow(order),
    };
  }

  end({ name }: SimulatedHost): void {
    this.#machines.get(name)?.runner.end();
    this.#machines.delete(name);
  }

  /** The number of ready instances on all machines. */
  get ready(): number {
    return this.#stage.ready(webService.app, webService.service);
  }

  hasInstances({ name }: SimulatedHost): boolean {
    return Boolean(this.#machines.get(name)?.runner.report.instances.length);
  }

  inflict({ name }: SimulatedHost, defect: Defect): void {
    this.#defects.set(name, defect);
    if (defect !== 'errors') this.#machines.get(name)?.runner.crashInstances();
  }

  repair({ name }: SimulatedHost): void {
    this.#defects.delete(name);
  }

  /** Sends a few requests to each ready instance. */
  serve(): void {
    for (const [name, { runner, counts }] of this.#machines) {
      const requests = requestsPerInstance * runner.report.instances.filter(({ state }) => state === 'ready').length;
      counts.requests += requests;
      if (this.#defects.get(name) === 'errors') counts.failures += requests;
    }
  }

  #runnerFor(peer: string): SimulatedRunner {
    const has = (defect: Defect): boolean => this.#defects.get(peer) === defect;

    return new SimulatedRunner({
      peer,
      stage: this.#stage,
      behaviour: {
        get startMs() {
          return has('hangs') ? hangMs : startMs;
        },
        stopMs: 1_000,
        runMs: 0,
        fault: () => (has('crashes') ? 'exit code 1' : undefined),
      },
      hasRoom: () => true,
      nowMs: () => this.#subject().nowMs,
      after: (delayMs, run) => this.#subject().after(delayMs, run),
    });
  }
}
