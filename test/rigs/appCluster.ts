import { AppController, type Change } from '../../src/apps/hosting/appController.ts';
import {
  type Allowance,
  type App,
  type AppPlan,
  newApp,
  noPlacements,
  withRelease,
} from '../../src/apps/hosting/index.ts';
import type { Host, Traffic } from '../../src/apps/hosting/instance.ts';
import { orderFor, type PlacedApp, type RunnerReport } from '../../src/apps/hosting/order.ts';
import { TrafficHistory } from '../../src/apps/hosting/scaling/trafficHistory.ts';
import type { StoredService } from '../../src/apps/hosting/service/index.ts';
import { type Behaviour, SimulatedRunner } from '../../src/simulator/apps/simulatedRunner.ts';
import { Stage } from '../../src/simulator/apps/stage.ts';

export const web: StoredService = {
  name: 'web',
  kind: 'program',
  command: 'node server.js',
  folder: '',
  path: '/',
  domains: [],
  instances: { min: 2, max: 2 },
  goalMs: 0,
  check: '/',
  uses: [],
  environment: {},
  secrets: [],
  memoryBytes: 2 ** 20,
  stopMs: 1_000,
  isolation: 'any',
  fallback: '',
};

const secondMs = 1_000;

/** Peers with models of instances, and the manager's own code: without a store, a network and its faults. */
export class AppCluster {
  readonly stage = new Stage();
  nowMs = 1_000_000_000_000;
  /** How far the wall clock is ahead of `nowMs`, which is the monotonic one. */
  clockErrorMs = 0;
  app: App = newApp('shop');
  allowed: Allowance = { instances: 100, memoryBytes: 2 ** 40 };
  placed = noPlacements;
  traffic: readonly Traffic[] = [];
  busyMs = 0;
  /** Changes what the peers report. */
  amend = (_peer: string, report: RunnerReport): RunnerReport => report;
  readonly quarantined = new Set<string>();
  readonly changes: Change[] = [];
  readonly #runners = new Map<string, SimulatedRunner>();
  readonly #leaving = new Set<string>();
  readonly #silent = new Set<string>();
  readonly #suspected = new Set<string>();
  readonly #events: { readonly atMs: number; readonly run: () => void }[] = [];
  readonly #history = new TrafficHistory(300_000);
  #controller = new AppController(this.nowMs, this.#history);
  readonly #behaviour: Behaviour;

  constructor(peers: string, behaviour: Partial<Behaviour> = {}) {
    this.#behaviour = { startMs: 500, stopMs: 500, runMs: 500, ...behaviour };
    for (const peer of peers) this.begin(peer);
  }

  begin(peer: string): void {
    const after = (delayMs: number, run: () => void): void =>
      void this.#events.push({ atMs: this.nowMs + delayMs, run });
    const { stage } = this;
    const runner = new SimulatedRunner({
      peer,
      stage,
      behaviour: this.#behaviour,
      hasRoom: () => true,
      nowMs: () => this.nowMs,
      after,
    });
    this.#runners.set(peer, runner);
  }

  /** A peer fails. */
  kill(peer: string): void {
    this.#runners.get(peer)?.end();
    this.#runners.delete(peer);
  }

  leave(peer: string): void {
    this.#leaving.add(peer);
  }

  /** The report of a peer that is alive is not there, or there again. */
  hush(peer: string, isSilent: boolean): void {
    if (isSilent) this.#silent.add(peer);
    else this.#silent.delete(peer);
  }

  /** A peer that runs is suspected, or is not any more. */
  suspect(peer: string, isSuspected: boolean): void {
    if (isSuspected) this.#suspected.add(peer);
    else this.#suspected.delete(peer);
  }

  /** Another peer becomes the manager. */
  takeOver(): void {
    this.#controller = new AppController(this.nowMs, this.#history);
  }

  deploy(plan: Partial<AppPlan> = {}): void {
    const content = { services: [web], jobs: [], prepare: '', files: '', bytes: 0, secrets: {}, ...plan };
    this.app = withRelease(this.app, content, this.nowMs + this.clockErrorMs);
  }

  /** Lets some seconds pass. */
  run(seconds: number, each: () => void = () => undefined): void {
    for (const endMs = this.nowMs + seconds * secondMs; this.nowMs < endMs; ) {
      this.#reconcile();
      each();
      this.nowMs += secondMs;
      for (const event of this.#events.filter(({ atMs }) => atMs <= this.nowMs)) {
        this.#events.splice(this.#events.indexOf(event), 1);
        event.run();
      }
    }
  }

  get hosts(): readonly Host[] {
    return [...this.#runners].map(([peer, runner]) => ({
      peer,
      life: '',
      zone: '',
      machine: '',
      isLeaving: this.#leaving.has(peer),
      isQuarantined: this.quarantined.has(peer),
      ...this.amend(peer, runner.report),
      traffic: peer === 'a' ? this.traffic : [],
    }));
  }

  #reconcile(): void {
    const { nowMs } = this;
    const hosts = this.hosts.filter(({ peer }) => !this.#silent.has(peer) && !this.#suspected.has(peer));
    const apps: PlacedApp[] = [{ app: this.app, placed: this.placed }];
    this.#history.learn(hosts, nowMs);
    const may = { mayPlace: true, mayScale: true, isWhole: true, allowed: this.allowed };
    const changes = this.#controller.reconcile({
      nowMs,
      wallMs: nowMs + this.clockErrorMs,
      busyMs: this.busyMs,
      apps,
      hosts,
      alive: new Set([...hosts.map(({ peer }) => peer), ...this.#silent]),
      ...may,
    });
    for (const { app, placed } of changes) {
      this.app = app;
      this.placed = placed;
    }
    this.changes.push(...changes);
    for (const [peer, runner] of this.#runners) {
      for (const run of this.placed.runs) {
        const { state, problem } = runner.report.instances.find(({ id }) => id === run.id) ?? {};
        if (run.peer === peer && run.state === 'placed') this.#write(run.id, { state: 'begun' });
        if (run.peer === peer && run.state === 'begun' && state === 'ended')
          this.#write(run.id, { state: problem ? 'failed' : 'done', problem });
      }
      const begun = new Set(this.placed.runs.map(({ id }) => `shop ${id}`));
      runner.follow(orderFor(peer, [{ app: this.app, placed: this.placed }], hosts, begun));
    }
  }

  #write(id: string, change: object): void {
    this.placed = {
      ...this.placed,
      runs: this.placed.runs.map((run) => (run.id === id ? { ...run, ...change } : run)),
    };
  }

  /** The instances, such as `1av1`: the first one, on peer a, of release 1. */
  get shown(): string {
    const all = this.placed.instances.map(({ id, peer, release }) => `${id.replace('web.', '')}${peer}v${release}`);
    return all.sort().join(' ');
  }

  /** All that was shown while some seconds passed, without repetitions. */
  steps(seconds: number): readonly string[] {
    const seen: string[] = [];
    this.run(seconds, () => {
      if (seen.at(-1) !== this.shown) seen.push(this.shown);
    });
    return seen;
  }
}
