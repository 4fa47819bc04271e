import { AppController } from '../../src/apps/hosting/appController.ts';
import {
  type AppPlan,
  type Host,
  newApp,
  noPlacements,
  type PlacedApp,
  withRelease,
} from '../../src/apps/hosting/index.ts';
import { memoryBytesDefault } from '../../src/apps/hosting/limits.ts';
import { TrafficHistory } from '../../src/apps/hosting/scaling/trafficHistory.ts';
import { web } from './appCluster.ts';

export const megabyte = 2 ** 20;
const passMs = 2_000;
const reportMs = 6_000;
const startMs = 6_000;
/** The memory of a machine without applications. */
const systemBytes = 300 * megabyte;

/** An application with one service. `bytesAt` gets the seconds since the world began. */
export interface ModelApp {
  readonly name: string;
  readonly instances: number;
  readonly priority?: number;
  readonly memoryBytes?: number;
  /** Its instance must end before its successor starts. */
  readonly isWorker?: boolean;
  bytesAt(seconds: number): number;
}

interface Instance {
  readonly app: ModelApp;
  readonly id: string;
  readonly release: number;
  startedMs: number;
  restarts: number;
}

export interface ObservedMove {
  readonly app: string;
  readonly from: string;
  readonly to: string;
  readonly atMs: number;
}

/** Machines whose kernels kill the largest instance when memory runs out, under the manager's own code. */
export class MemoryWorld {
  kills = 0;
  readonly moves: ObservedMove[] = [];
  readonly evictions: string[] = [];
  mayRelieve = true;
  nowMs = 0;
  apps: PlacedApp[] = [];
  hosts: readonly Host[] = [];
  readonly #sizes: Map<string, number>;
  readonly #models = new Map<string, ModelApp>();
  readonly #running = new Map<string, Instance[]>();
  readonly #controller = new AppController(0, new TrafficHistory(0));
  /** By peer: the states of its last report, and when it wrote that. */
  readonly #reported = new Map<string, { readonly states: string; readonly atMs: number; readonly host: Host }>();

  /** `megabytes`: the memory of each machine, by the name of its peer. */
  constructor(megabytes: Readonly<Record<string, number>>) {
    this.#sizes = new Map(Object.entries(megabytes).map(([peer, size]) => [peer, size * megabyte]));
  }

  deploy(model: ModelApp): void {
    const { name, instances, priority, isWorker, memoryBytes = memoryBytesDefault } = model;
    const service = {
      ...web,
      ...(isWorker && { path: '' }),
      memoryBytes,
      instances: { min: instances, max: instances },
    };
    const plan: AppPlan = { services: [service], jobs: [], prepare: '', priority };

    const { app, placed } = this.apps.find((one) => one.app.name === name) ?? {
      app: newApp(name),
      placed: noPlacements,
    };
    const release = { ...plan, files: `files ${this.nowMs}`, bytes: 0, secrets: {} };

    this.#models.set(name, model);
    this.apps = [...this.apps.filter((one) => one.app !== app), { app: withRelease(app, release, this.nowMs), placed }];
  }

  join(peer: string, megabytes: number): void {
    this.#sizes.set(peer, megabytes * megabyte);
  }

  lose(peer: string): void {
    this.#sizes.delete(peer);
    this.#running.delete(peer);
    this.#reported.delete(peer);
  }

  /** Returns the peers of the instances of an application. */
  peersOf(name: string): readonly string[] {
    return this.apps
      .find(({ app }) => app.name === name)!
      .placed.instances.map(({ peer }) => peer)
      .sort();
  }

  run(seconds: number): void {
    for (const endMs = this.nowMs + 1_000 * seconds; this.nowMs < endMs; this.nowMs += passMs) {
      for (const peer of this.#sizes.keys()) this.#runMachine(peer);
      this.hosts = [...this.#sizes.keys()].map((peer) => this.#reportOf(peer));
      this.#reconcile();
    }
  }

  #runMachine(peer: string): void {
    const before = this.#running.get(peer) ?? [];
    const running = this.apps.flatMap(({ app, placed }) =>
      placed.instances
        .filter((one) => one.peer === peer)
        .map(({ id, release }) => {
          const known = before.find((one) => one.app.name === app.name && one.id === id);
          return known ?? { app: this.#models.get(app.name)!, id, release, startedMs: this.nowMs, restarts: 0 };
        }),
    );
    this.#running.set(peer, running);

    while (this.#availableOn(peer) < 0) {
      const largest = running.reduce((a, b) => (this.#bytesOf(b) > this.#bytesOf(a) ? b : a));
      largest.startedMs = this.nowMs + Math.min(60_000, 1_000 * 2 ** largest.restarts++);
      this.kills++;
    }
  }

  /** An instance takes its memory while it starts. */
  #bytesOf({ app, startedMs }: Instance): number {
    const share = Math.min(1, Math.max(0, this.nowMs - startedMs) / startMs);
    return Math.round(share * app.bytesAt(this.nowMs / 1_000));
  }

  #availableOn(peer: string): number {
    const usedBytes = this.#running.get(peer)!.reduce((sum, one) => sum + this.#bytesOf(one), systemBytes);
    return this.#sizes.get(peer)! - usedBytes;
  }

  /** As on a real peer, figures are written with each change of state, and otherwise from time to time. */
  #reportOf(peer: string): Host {
    const running = this.#running.get(peer)!;
    const instances = running.map(({ app, id, release, startedMs, restarts }) => {
      const state = this.nowMs < startedMs ? 'failing' : this.nowMs < startedMs + startMs ? 'starting' : 'ready';
      return {
        app: app.name,
        id,
        service: 'web',
        release,
        state,
        restarts,
        sinceMs: startedMs + startMs,
        problem: '',
        isolation: 'jail',
      } as const;
    });

    const states = JSON.stringify(instances);
    const last = this.#reported.get(peer);
    if (last?.states === states && this.nowMs - last.atMs < reportMs) return last.host;

    const availableBytes = this.#availableOn(peer);
    const host: Host = {
      peer,
      life: '',
      zone: '',
      machine: peer,
      ingress: '',
      relay: '',
      isLeaving: false,
      hasRoom: true,
      freeBytes: availableBytes / 2,
      instances,
      traffic: [],
      machineMemory: { totalBytes: this.#sizes.get(peer)!, availableBytes },
      memory: running.map((one) => ({
        app: one.app.name,
        service: 'web',
        id: one.id,
        bytes: 0,
        ownBytes: this.#bytesOf(one),
      })),
    };
    this.#reported.set(peer, { states, atMs: this.nowMs, host });
    return host;
  }

  #reconcile(): void {
    const { nowMs, apps, hosts, mayRelieve } = this;
    const allowed = { instances: 100, memoryBytes: 2 ** 40 };
    const rights = { mayPlace: true, mayScale: true, mayRelieve, isWhole: true, allowed };
    const changes = this.#controller.reconcile({
      nowMs,
      wallMs: nowMs,
      apps,
      hosts,
      alive: new Set(this.#sizes.keys()),
      ...rights,
    });

    this.apps = apps
      .map((one) => changes.find(({ before }) => before === one) ?? one)
      .map(({ app, placed }) => ({ app, placed }));

    for (const { action } of this.#controller.memoryActions) {
      if (action.kind === 'relieve')
        this.moves.push({ app: action.app, from: action.peer, to: action.to, atMs: nowMs });
      if (action.kind === 'evict') this.evictions.push(action.app);
    }
  }
}
