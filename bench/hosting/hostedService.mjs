import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { AppController } from '../../dist/apps/hosting/appController.js';
import {
  bucketOf,
  latencyBuckets,
  newApp,
  noPlacements,
  quantile,
  wantedOf,
  withRelease,
} from '../../dist/apps/hosting/index.js';
import { orderFor } from '../../dist/apps/hosting/order.js';
import { TrafficHistory } from '../../dist/apps/hosting/scaling/trafficHistory.js';
import { Random } from '../../dist/foundation/base/index.js';
import { SimulatedRunner, Stage } from '../../dist/simulator/models/index.js';
import { GuardedInstance } from './overload/guardedInstance.mjs';

const peers = ['a', 'b', 'c', 'd'];
const secondMs = 1_000;
const startMs = 5_000;
export const goalMs = 250;

/**
 * A service whose requests are simulated one by one. Each instance has a core and handles its requests in order. A
 * request goes to the less loaded of two random instances. The manager's own code decides the number of instances.
 */
export class HostedService {
  nowMs = 0;
  minutes = [];
  instanceMinutes = 0;
  changes = 0;
  #random;
  #stage = new Stage();
  #events = [];
  #runners;
  #history = new TrafficHistory(300_000);
  #controller = new AppController(0, this.#history);
  #app;
  #placed = noPlacements;
  #queues = new Map();
  #counted = { requests: 0, failures: 0, cpuMs: 0 };
  #latencies = new Array(latencyBuckets).fill(0);
  #idleLatencies = new Array(latencyBuckets).fill(0);
  #minute = new Array(latencyBuckets).fill(0);
  #cpuMs;
  #waitMs;
  #isGuarded;
  #instancesMax;

  /**
   * `waitMs`: the time that each request waits for something other than its instance. `count`: the range of the number
   * of instances. `isGuarded`: the requests pass the fair shares of overload protection.
   */
  constructor({ seed, count, cpuMs = 40, waitMs = 0, isOn = true, isGuarded = false }) {
    this.#random = new Random(seed);
    this.#cpuMs = cpuMs;
    this.#waitMs = waitMs;
    this.#isGuarded = isGuarded;
    this.#instancesMax = count.max;
    const after = (delayMs, run) => this.#events.push({ atMs: this.nowMs + delayMs, run });
    const behaviour = { startMs, stopMs: 1_000, runMs: 1_000 };
    const common = { stage: this.#stage, behaviour, hasRoom: () => true, nowMs: () => this.nowMs, after };
    this.#runners = new Map(peers.map((peer) => [peer, new SimulatedRunner({ peer, ...common })]));
    const web = {
      ...{ name: 'web', kind: 'program', command: 'x', folder: '', path: '/', domains: [], check: '/', uses: [] },
      ...{ instances: isOn ? count : { min: count.min, max: count.min }, goalMs: isOn ? goalMs : 0, environment: {} },
      ...{ secrets: [], memoryBytes: 0, stopMs: 1_000, isolation: 'any', fallback: '' },
    };
    const content = { services: [web], jobs: [], prepare: '', files: '', bytes: 0, secrets: {} };
    this.#app = withRelease(newApp('shop'), content, 0);
    for (let i = 0; i < 60; i++) this.#second(0);
    [this.minutes, this.instanceMinutes, this.changes] = [[], 0, 0];
  }

  get instances() {
    return this.#stage.ready('shop', 'web');
  }

  /** The requests that overload protection has refused. */
  get refused() {
    return [...this.#queues.values()].reduce((sum, { guard }) => sum + (guard?.refused ?? 0), 0);
  }

  latenciesNow() {
    return [...this.#latencies];
  }

  /** The 99th percentile since `before`, from `latenciesNow`. */
  p99Since(before) {
    return quantile(
      this.#latencies.map((count, i) => count - before[i]),
      0.99,
    );
  }

  /** Lets some time pass with a steady load. */
  run(seconds, perSecond) {
    for (let i = 0; i < seconds; i++) this.#second(perSecond);
  }

  #second(perSecond) {
    this.#manage();
    for (const ms of this.#arrivals(perSecond)) this.#handle(this.nowMs + ms);
    this.nowMs += secondMs;
    const due = this.#events.filter(({ atMs }) => atMs <= this.nowMs);
    this.#events = this.#events.filter(({ atMs }) => atMs > this.nowMs);
    for (const { run } of due) run();
    this.instanceMinutes += this.instances / 60;
    if (this.nowMs % 60_000 === 0) {
      const p99 = quantile(this.#minute, 0.99);
      this.minutes.push({ minute: this.nowMs / 60_000, p99, instances: this.instances, perSecond });
      this.#minute.fill(0);
    }
  }

  /** Arrivals are independent of each other. */
  #arrivals(perSecond) {
    const found = [];
    if (perSecond === 0) return found;
    for (let ms = 0; ;) {
      ms += (-Math.log(1 - this.#random.fraction()) * secondMs) / perSecond;
      if (ms >= secondMs) return found;
      found.push(ms);
    }
  }

  #handle(atMs) {
    const queues = this.#ready();
    if (queues.length === 0) return;
    const [a, b] = [this.#random.pick(queues), this.#random.pick(queues)];
    for (const { guard } of queues) guard?.advanceTo(atMs);

    const freeMsOf = ({ freeMs, guard }) => freeMs + (guard?.waiting ?? 0) * this.#cpuMs;
    const queue = freeMsOf(b) < freeMsOf(a) ? b : a;
    if (this.#isGuarded) {
      queue.guard ??= new GuardedInstance((arrivedMs, sentMs) => this.#work(queue, arrivedMs, sentMs));
      queue.guard.arrive(atMs, queues.length < this.#instancesMax);
    } else this.#work(queue, atMs, atMs);
  }

  /** Returns the time at which the instance has handled a request. */
  #work(queue, atMs, sentMs) {
    const isIdle = queue.freeMs <= atMs;
    const cpuMs = this.#cpuMs * (0.5 + this.#random.fraction());
    queue.freeMs = Math.max(queue.freeMs, sentMs) + cpuMs;
    const bucket = bucketOf(queue.freeMs - atMs + this.#waitMs);
    this.#counted.requests++;
    this.#counted.cpuMs += cpuMs;
    this.#latencies[bucket]++;
    this.#minute[bucket]++;
    if (isIdle) this.#idleLatencies[bucket]++;
    return queue.freeMs;
  }

  #ready() {
    const ready = [...this.#runners.values()].flatMap(({ report }) =>
      report.instances.filter(({ state }) => state === 'ready'),
    );
    return ready.map(({ id }) => {
      if (!this.#queues.has(id)) this.#queues.set(id, { freeMs: 0 });
      return this.#queues.get(id);
    });
  }

  #manage() {
    const { number } = this.#app.releases.at(-1);
    const counts = { latencies: [...this.#latencies], idleLatencies: [...this.#idleLatencies] };
    const traffic = [{ app: 'shop', service: 'web', release: number, ...this.#counted, ...counts }];
    const hosts = [...this.#runners].map(([peer, runner], i) => ({
      ...{ peer, life: '', zone: '', machine: '', isLeaving: false, ...runner.report, traffic: i === 0 ? traffic : [] },
    }));
    this.#history.learn(hosts, this.nowMs);
    const apps = [{ app: this.#app, placed: this.#placed }];
    const may = { mayPlace: true, mayScale: true, isWhole: true, allowed: { instances: 100, memoryBytes: 2 ** 40 } };
    const alive = new Set(peers);
    const wanted = wantedOf(this.#app, this.#app.releases[0].services[0]);
    for (const { app, placed } of this.#controller.reconcile({ nowMs: this.nowMs, apps, hosts, alive, ...may }))
      [this.#app, this.#placed] = [app, placed];
    if (wantedOf(this.#app, this.#app.releases[0].services[0]) !== wanted) this.changes++;
    const decided = [{ app: this.#app, placed: this.#placed }];
    for (const [peer, runner] of this.#runners) runner.follow(orderFor(peer, decided, hosts, new Set()));
  }
}

/** Requests per minute of one day of a trace with lines such as `1998-07-07 21:41:00,229426`. */
export function dayOf(path, day) {
  const bytes = readFileSync(path);
  const text = (path.endsWith('.gz') ? gunzipSync(bytes) : bytes).toString();
  const counts = new Array(1_440).fill(0);
  for (const line of text.split('\n')) {
    if (!line.startsWith(day)) continue;
    const [time, count] = line.slice(day.length + 1).split(',');
    const [hour, minute] = time.split(':').map(Number);
    counts[60 * hour + minute] = Number(count);
  }
  return counts;
}

/** A synthetic day with an evening peak and two sudden ones, used when no trace is given. */
export function madeDay() {
  const crowd = (minute, at, length) =>
    minute >= at && minute < at + length ? Math.sin((Math.PI * (minute - at)) / length) : 0;
  return Array.from({ length: 1_440 }, (_, minute) => {
    const day = 30_000 + 25_000 * Math.sin((2 * Math.PI * (minute - 600)) / 1_440);
    return Math.round(day + 170_000 * crowd(minute, 1_130, 130) + 60_000 * crowd(minute, 860, 120));
  });
}

/** A line for each measure over time. */
export const lines = (values, title, color = 'manager') => ({
  data: { values },
  mark: { type: 'line', clip: true },
  encoding: {
    x: { field: 'minute', type: 'quantitative', title: 'minute' },
    y: { field: 'value', type: 'quantitative', title },
    color: { field: 'name', type: 'nominal', title: color },
  },
});
