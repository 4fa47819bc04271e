import { AppController } from '../../src/apps/hosting/appController.ts';
import { type Host, newApp, noPlacements, withRelease } from '../../src/apps/hosting/index.ts';
import { orderFor, type PlacedApp, type RunnerOrder } from '../../src/apps/hosting/order.ts';
import { TrafficHistory } from '../../src/apps/hosting/scaling/trafficHistory.ts';
import { sleepersIn } from '../../src/apps/hosting/sleep/sleepers.ts';
import { AppClients } from '../../src/apps/runner/links/appClients.ts';
import { Random } from '../../src/foundation/base/index.ts';
import { SimulatedRunner } from '../../src/simulator/apps/simulatedRunner.ts';
import { Stage } from '../../src/simulator/apps/stage.ts';
import { web } from './appCluster.ts';

const stepMs = 100;
const sleepAfterMs = 5_000;
/** The chance that a reader gets the current value of a record in one step. */
const readChance = 0.2;

interface Peer {
  readonly name: string;
  readonly runner: SimulatedRunner;
  readonly clients: AppClients;
  order?: RunnerOrder;
}

interface Client {
  readonly entrance: Peer;
  readonly end: () => void;
  readonly beganMs: number;
  served?: { readonly peer: Peer; readonly id: string; readonly untilMs: number };
}

/** The manager's and the runners' own code for sleep. Each reader sees each record late, and managers change. */
export class SleepWorld {
  nowMs = 0;
  sleeps = 0;
  longestWaitMs = 0;
  readonly failures: string[] = [];
  readonly #random: Random;
  readonly #peers: readonly Peer[];
  readonly #seen = new Map<string, unknown>();
  #events: { readonly atMs: number; readonly run: () => void }[] = [];
  #clients: Client[] = [];
  #stored: PlacedApp;
  #controller = new AppController(0, new TrafficHistory(0));
  #nextClientMs = 20_000;

  constructor(seed: number) {
    const behaviour = { startMs: 500, stopMs: 300, runMs: 0 };
    const after = (delayMs: number, run: () => void): void =>
      void this.#events.push({ atMs: this.nowMs + delayMs, run });
    const init = { stage: new Stage(), behaviour, hasRoom: () => true, nowMs: () => this.nowMs, after };
    const plan = { services: [web], jobs: [], prepare: '', files: '', bytes: 0, secrets: {}, sleepAfterMs };

    this.#random = new Random(seed);
    this.#stored = { app: withRelease(newApp('shop'), plan, 0), placed: noPlacements };
    this.#peers = [...'abc'].map((name) => ({
      name,
      runner: new SimulatedRunner({ ...init, peer: name }),
      clients: new AppClients(),
    }));
  }

  /** `performance.now` must return `nowMs`. */
  run(seconds: number): void {
    for (const endMs = this.nowMs + 1_000 * seconds; this.nowMs < endMs; this.nowMs += stepMs) {
      const due = this.#events.filter(({ atMs }) => atMs <= this.nowMs);
      this.#events = this.#events.filter(({ atMs }) => atMs > this.nowMs);
      for (const { run } of due) run();

      this.#reconcile();
      for (const peer of this.#peers) this.#follow(peer);

      if (this.nowMs >= this.#nextClientMs) this.#addClient();
      this.#clients = this.#clients.filter((client) => this.#continues(client));
    }
  }

  #read<T>(name: string, current: () => T): T {
    if (!this.#seen.has(name) || this.#random.chance(readChance)) this.#seen.set(name, current());
    return this.#seen.get(name) as T;
  }

  #hostsSeenBy(reader: string): readonly Host[] {
    return this.#peers.map(({ name, runner, clients }) => {
      const host = { peer: name, life: '', zone: '', machine: '', isLeaving: false };
      return this.#read(`${reader} ${name}`, () => ({ ...host, ...runner.report, appUse: clients.report }));
    });
  }

  #reconcile(): void {
    const { nowMs } = this;
    if (this.#random.chance(0.001)) this.#controller = new AppController(nowMs, new TrafficHistory(0));

    const [change] = this.#controller.reconcile({
      nowMs,
      wallMs: nowMs,
      apps: [this.#stored],
      hosts: this.#hostsSeenBy('manager'),
      alive: new Set('abc'),
      mayPlace: true,
      mayScale: true,
      isWhole: true,
      allowed: { instances: 100, memoryBytes: 2 ** 40 },
      sleep: { policyMs: 0, maySleep: true, nextTimerMs: () => Number.POSITIVE_INFINITY },
    });
    if (change === undefined) return;

    if (change.app.sleep?.phase === 'asleep' && this.#stored.app.sleep?.phase === 'closing') this.sleeps++;
    this.#stored = { app: change.app, placed: change.placed };
  }

  #follow(peer: Peer): void {
    const apps = [this.#read(peer.name, () => this.#stored)];

    peer.order = orderFor(peer.name, apps, this.#hostsSeenBy(peer.name), new Set());
    peer.clients.follow(sleepersIn(apps, 0));
    peer.runner.follow(peer.order);
  }

  /** The next one comes at some step of falling asleep. */
  #addClient(): void {
    const entrance = this.#random.pick(this.#peers);

    this.#clients.push({ entrance, end: entrance.clients.begin('shop'), beganMs: this.nowMs });
    this.#nextClientMs = this.nowMs + sleepAfterMs + this.#random.below(9_000);
  }

  #continues(client: Client): boolean {
    const { entrance, served, beganMs } = client;
    if (served === undefined) {
      this.longestWaitMs = Math.max(this.longestWaitMs, this.nowMs - beganMs);
      if (!entrance.clients.isHeld('shop')) this.#forward(client);
      return true;
    }

    const isServed = readyIdsOn(served.peer).includes(served.id);
    if (!isServed) this.failures.push(`${served.id} has stopped under a client at ${this.nowMs} ms`);
    if (isServed && this.nowMs < served.untilMs) return true;

    client.end();
    return false;
  }

  /** Another peer chooses among its own instances, and returns the client if it has none. */
  #forward(client: Client): void {
    const others = client.entrance.order!.routes.flatMap((route) => route.others.map(({ peer }) => peer));
    const peers = this.#peers.filter((peer) => peer === client.entrance || others.includes(peer.name));
    const targets = peers.flatMap((peer) => readyIdsOn(peer).map((id) => ({ peer, id })));
    if (targets.length === 0) return;

    client.served = { ...this.#random.pick(targets), untilMs: this.nowMs + this.#random.below(2_000) };
  }
}

function readyIdsOn({ runner }: Peer): readonly string[] {
  return runner.report.instances.filter(({ state }) => state === 'ready').map(({ id }) => id);
}
