import { readFileSync } from 'node:fs';
import { brotliDecompressSync, gunzipSync } from 'node:zlib';
import { Random } from '../../dist/foundation/base/index.js';
import { SimulatedSystem } from '../../dist/simulator/simulatedSystem.js';

/** Every simulated command stands for many: its cost is that of a real one times this factor. */
const times = 1_500;
const writeShare = 0.1;
const placeTriesMax = 20;
/** The loops leave the cells alone for some minutes after they were placed. */
const restMs = 120_000;
/** Filling is not a load that the loops should balance, so the peers do it at this speed. */
const fillSpeed = 1_000;
const always = { when: { kind: 'always' }, expiry: { kind: 'never' }, returnPrevious: false };
const held = { configure: 'off', heal: 'off', tune: 'off', protect: 'off' };
const acting = { configure: 'act', heal: 'act', tune: 'act', protect: 'act' };

export const minuteMs = 60_000;

/** The name of a key. Keys with neighbouring numbers are neighbours in the store. */
export const keyOf = (number) => `k${String(number).padStart(6, '0')}`;

/** Draws keys: with a skew most accesses go to the low numbers. */
export function skewed(keys, skew = 3) {
  return (random) => Math.floor(keys * random.fraction() ** skew);
}

/**
 * The accesses of a trace, each a key as four bytes (the format of the cache2k traces; may be packed by gzip or Brotli),
 * as numbers below `keys`, in order. Where to get such traces: github.com/ben-manes/caffeine, simulator/src/main/resources.
 */
export function traced(path, keys) {
  const file = readFileSync(path);
  const bytes = path.endsWith('.br') ? brotliDecompressSync(file) : path.endsWith('.gz') ? gunzipSync(file) : file;
  const numbers = new Uint32Array(Math.floor(bytes.length / 4));
  for (let i = 0; i < numbers.length; i++) numbers[i] = bytes.readUInt32BE(i * 4);
  const places = new Map(
    [...new Set(numbers)].sort((a, b) => a - b).map((number, i, all) => [number, Math.floor((i * keys) / all.length)]),
  );
  return (at) => places.get(numbers[at % numbers.length]);
}

/** A simulated system in which each peer leads the same number of cells, and clients that keep it busy. */
export class LoadedSystem {
  constructor({ seed, peers, keys, isOn, speeds = [], loops = {}, cellsEach = 1, costFactor = times }) {
    const costs = { readMs: 0.012 * costFactor, writeMs: 0.03 * costFactor };
    this.costs = costs;
    this.keys = keys;
    this.isOn = isOn;
    this.random = new Random(seed * 7 + 1);
    this.subject = new SimulatedSystem({
      ...{ seed, peers, reads: 'lease', costs, memberDeadMs: 60_000 },
      localities: (i) => ({ zone: `zone ${i % 3}`, host: `host ${i}` }),
      loops: { copies: 3, ...loops, authority: held },
    });
    for (const host of this.subject.hosts) host.speed = fillSpeed;
    this.latencies = [];
    this.failed = 0;
    this.done = 0;
    this.#fill(peers, peers * cellsEach);
    for (const [i, host] of this.subject.hosts.entries()) host.speed = speeds[i] ?? 1;
    this.universe.runFor(restMs);
    if (isOn) this.setPolicy({});
    this.changes = 0;
    this.returns = 0;
    this.#watchLeaders();
  }

  get universe() {
    return this.subject.universe;
  }

  /** Sets a policy with these values, under which the loops act if they are on. */
  setPolicy(values) {
    this.subject.setPolicy({ authority: this.isOn ? acting : held, ...values });
  }

  #ask(command, timeoutMs = 20_000) {
    let answer;
    this.subject.ask(command, timeoutMs, (reply) => (answer = reply));
    this.universe.runFor(timeoutMs, () => answer !== undefined);
    return answer;
  }

  /** Creates cells with equal numbers of keys, and leaders on different peers. */
  #fill(peers, cells) {
    this.universe.runFor(5_000);
    for (let i = 1; i < cells; i++) this.#ask({ kind: 'border', at: keyOf(Math.floor((i * this.keys) / cells)) });
    for (let from = 0; from < this.keys; from += 500) {
      const count = Math.min(500, this.keys - from);
      const entries = Array.from({ length: count }, (_, i) => ({ key: keyOf(from + i), value: new Uint8Array(16) }));
      this.#ask({ kind: 'putMany', entries, whenAllAbsent: false });
    }
    this.universe.runFor(5_000);
    for (const [i, { from }] of this.cells().entries()) {
      const inOrder = Array.from({ length: peers }, (_, next) => (i + next) % peers);
      const wanted = [0, 1, 2].map((zone) => inOrder.find((host) => host % 3 === ((i % peers) + zone) % 3));
      this.#place(
        from,
        wanted.map((host) => this.subject.hosts[host].name),
      );
    }
    this.universe.runFor(5_000);
  }

  #zoneOf(peer) {
    return this.subject.hosts.findIndex(({ name }) => name === peer) % 3;
  }

  /** Gives a cell these members. The first one leads. */
  #place(from, wanted) {
    const members = () => {
      const { members: ids, leader } = this.cells().find((cell) => cell.from === from);
      return { names: ids.map(({ id }) => id.split('#')[0]), leader: leader.split('#')[0] };
    };
    const nextRequest = () => {
      const { names, leader } = members();
      const missing = wanted.find((name) => !names.includes(name));
      // The members must never share a zone, not even during the change.
      const extra = names.find((name) => this.#zoneOf(name) === this.#zoneOf(missing));
      if (missing !== undefined) return { kind: 'move', from: extra, to: missing };
      return leader === wanted[0] ? undefined : { kind: 'lead', peer: wanted[0] };
    };
    let answer;
    for (let tries = 0; tries < placeTriesMax; tries++) {
      const request = nextRequest();
      if (request === undefined) return;
      answer = this.#ask({ kind: 'arrange', at: from, wish: request });
      this.universe.runFor(500);
    }
    throw new Error(`cell at ${from}: ${JSON.stringify(answer)}`);
  }

  cells() {
    return this.subject.leaders().sort((a, b) => (a.from < b.from ? -1 : 1));
  }

  /** Counts changes of leaders, and leaders that come back to a peer they left less than ten minutes before. */
  #watchLeaders() {
    const leaders = new Map();
    const left = new Map();
    const poll = () => {
      for (const { cell, leader } of this.subject.leaders()) {
        const before = leaders.get(cell);
        leaders.set(cell, leader);
        if (before === undefined || before === leader) continue;
        this.changes++;
        if (this.universe.nowMs - (left.get(`${cell} ${leader}`) ?? -1e9) < 600_000) this.returns++;
        left.set(`${cell} ${before}`, this.universe.nowMs);
      }
      this.subject.after(2_000, poll);
    };
    poll();
  }

  /** Keeps all peers together busy for this share of their cores. `draw` gives the number of the next key. */
  load(share, draw) {
    this.draw = draw;
    this.perSecond = share;
    if (this.isLoaded) return;
    this.isLoaded = true;
    let at = 0;
    const cost = (1 - writeShare) * this.costs.readMs + writeShare * this.costs.writeMs * 3;
    const next = () => {
      const key = keyOf(this.draw(this.random, at++));
      const isWrite = this.random.chance(writeShare);
      const sentMs = this.universe.nowMs;
      const done = (reply) => {
        if (reply === 'lost' || reply.kind !== 'done') return void this.failed++;
        this.done++;
        if (isWrite) this.latencies.push(this.universe.nowMs - sentMs);
      };
      this.subject.ask(
        isWrite ? { kind: 'put', key, value: new Uint8Array(16), ...always } : { kind: 'get', key },
        10_000,
        done,
      );
      const eachMs = cost / (this.perSecond * this.subject.hosts.length);
      this.subject.after(eachMs * (0.5 + this.random.fraction()), next);
    };
    next();
  }

  #busy() {
    const running = this.subject.hosts.filter(({ isRunning }) => isRunning);
    return new Map(running.map((host) => [host.name, host.currentRun.platform.meter.read().busyMs]));
  }

  /** Runs for some minutes and returns the load of each peer in each of them, as shares of a core. */
  run(minutes, onMinute = () => undefined) {
    const all = [];
    for (let i = 0; i < minutes; i++) {
      onMinute(i);
      const before = this.#busy();
      this.universe.runFor(minuteMs);
      const shares = new Map(
        [...this.#busy()].map(([name, busyMs]) => [name, (busyMs - (before.get(name) ?? busyMs)) / minuteMs]),
      );
      all.push(shares);
    }
    for (const { fault } of this.universe.faults) throw fault.error;
    return all;
  }

  /** The 99th percentile of the write latency since the last call, in milliseconds. */
  p99() {
    const sorted = this.latencies.splice(0).sort((a, b) => a - b);
    return sorted[Math.floor(sorted.length * 0.99)] ?? 0;
  }
}

const sum = (values) => values.reduce((all, one) => all + one, 0);
export const mean = (values) => (values.length === 0 ? 0 : sum(values) / values.length);
/** How much the busiest peer exceeds the mean, on average over the minutes. */
export const imbalance = (minutes) =>
  mean(minutes.map((shares) => Math.max(...shares.values()) / mean([...shares.values()])));
/** The share of the minutes of all peers in which one was busier than 80 % of a core. */
export function overloaded(minutes) {
  const all = minutes.flatMap((shares) => [...shares.values()]);
  return all.filter((share) => share > 0.8).length / all.length;
}

/** Points of the busiest and the mean peer for a plot. */
export function points(name, minutes) {
  return minutes.map((shares, minute) => ({ name, minute, load: Math.max(...shares.values()) * 100 }));
}

export function plotOf(values, title = 'busiest peer, % of a core') {
  return {
    data: { values },
    // Without points, a single minute would be invisible.
    mark: { type: 'line', point: true },
    encoding: {
      x: { field: 'minute', type: 'quantitative', title: 'minute' },
      y: { field: 'load', type: 'quantitative', title },
      color: { field: 'name', type: 'nominal', title: null },
    },
  };
}
