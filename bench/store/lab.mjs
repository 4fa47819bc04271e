import { execFileSync, fork } from 'node:child_process';
import { closeSync, fdatasyncSync, mkdirSync, openSync, readFileSync, rmSync, writeSync } from 'node:fs';
import { cpus, release, totalmem } from 'node:os';
import { join } from 'node:path';
import {
  startEtcd,
  startGalera,
  startOneRedis,
  startOneValkey,
  startPeers,
  startRedis,
  startSecuredPeers,
  startZookeeper,
} from '../shared/clusters.mjs';
import { runRedisBenchmark } from './redisBenchmark.mjs';

const starters = {
  selfman: startPeers,
  'one cell': (folder) => startPeers(folder, 7900, ['--split-bytes', String(2 ** 40), '--split-commands', String(1e9)]),
  'with TLS': startSecuredPeers,
  etcd: startEtcd,
  redis: startRedis,
  'one redis': startOneRedis,
  valkey: startOneValkey,
  zookeeper: startZookeeper,
  galera: startGalera,
};
/**
 * Each store runs each of three workloads for this long before anything is measured, because ours is compiled while it
 * runs.
 */
const warmUpMs = 8_000;
/** Ports of the peers of the other build, apart from those of every other store. */
const otherBuildPort = 7740;
/**
 * The CPU, in cores, that a store may use while another one is measured: enough for its heartbeats, but not for
 * leftover work.
 */
const restCoresMax = 0.2;
const restWindowMs = 500;
const restWaitMaxMs = 10_000;
/**
 * The CPU, in cores, that other processes may use while builds are compared. A round in which they use more is
 * repeated.
 */
const othersCoresMax = 0.2;
/** The share of a core above which the generator, not the store, may be the bottleneck. */
const generatorCoreMax = 0.8;

/** The stores side by side on one file system, each started on first use, and their measurements. */
export class Lab {
  #folder;
  #seconds;
  #rounds;
  #roundsMax;
  #running = new Map();
  #starters;
  /** The number of turns so far. The store that goes first alternates. */
  #turns = 0;
  /** The conditions of every measurement: machine, disk, sizes. */
  setting;

  /**
   * `otherBuild` is the path of another built checkout, whose peers are the store `other build`. Small differences
   * matter then, so up to twice as many rounds are run if other processes used the CPU, and the quietest are kept.
   */
  constructor(folder, { seconds, rounds, otherBuild }) {
    this.#folder = folder;
    this.#starters = { ...starters, 'other build': (own) => startPeers(own, otherBuildPort, [], otherBuild) };
    this.#seconds = seconds;
    this.#rounds = rounds;
    this.#roundsMax = otherBuild === undefined ? rounds : 2 * rounds;
    this.machine = machineOf(folder);
    this.setting =
      `${this.machine} Three peers (or members; of Redis Cluster three masters with a replica each) over loopback; ` +
      'a write is acknowledged when it is synced at a majority (Redis: by the master, with a replica that has it), 128-byte values, 10,000 keys, ' +
      `closed loop unless said otherwise, callers spread evenly; every store has worked for ${warmUpMs / 1_000} s at puts, gets and pairs before. Medians of ${rounds} rounds, the stores in turn in each. CPU is that of all processes of a store.`;
  }

  get seconds() {
    return this.#seconds;
  }

  async store(name) {
    if (!this.#running.has(name)) {
      const folder = join(this.#folder, name);
      mkdirSync(folder);
      const cluster = await this.#starters[name](folder);
      this.#running.set(name, cluster);
      const works = { 'one cell': [], redis: ['put', 'get'], 'one redis': ['put'], valkey: ['put'] }[name] ?? [
        'put',
        'get',
        'pair',
      ];
      for (const work of works) await this.warmUp(cluster, work);
    }
    return this.#running.get(name);
  }

  warmUp(cluster, work) {
    return this.measure(cluster, { work, callers: 64, durationMs: warmUpMs });
  }

  /**
   * Runs one workload against one store. Returns the measurements, with the CPU that the store used. A job with
   * `pipeline` is run by redis-benchmark. `borders` are keys at which cells must begin.
   */
  async measure(cluster, job) {
    for (const key of job.borders ?? []) await cluster.split(key);
    const addresses = await addressesAt(cluster, job.place);

    const before = cluster.cpuSeconds();
    const machineBefore = machineSeconds();
    const begin = performance.now();
    const { store } = cluster;
    const run = job.pipeline === undefined ? runGenerator : runRedisBenchmark;
    const seen = await run({ store, addresses, durationMs: this.#seconds * 1_000, ...job });
    const seconds = (performance.now() - begin) / 1_000;
    const cores = (cluster.cpuSeconds() - before) / seconds;
    const othersCores = (machineSeconds() - machineBefore) / seconds - cores - seen.generatorCore;
    return { ...seen, othersCores, cpuMicros: (cores / seen.rate) * 1e6 };
  }

  /**
   * Runs the contestants in turns, each given as `[name, job]`. Returns the medians of each, and the median of the
   * per-round ratios of the first to it, because a shared machine drifts.
   */
  async inTurns(...contestants) {
    return summaries(await this.rounds(...contestants));
  }

  /** The same, but returns the measurements of each contestant in each round. */
  async rounds(...contestants) {
    const rounds = [];
    const areEnough = () => rounds.filter((round) => othersCoresIn(round) <= othersCoresMax).length >= this.#rounds;
    while (rounds.length < this.#rounds || (rounds.length < this.#roundsMax && !areEnough()))
      rounds.push(await this.#round(contestants));
    return rounds.sort((a, b) => othersCoresIn(a) - othersCoresIn(b)).slice(0, this.#rounds);
  }

  /** Returns the measurements of the contestants in the given order, whichever ran first. */
  async #round(contestants) {
    const seen = [];
    const inOrder = [...contestants.entries()];
    if (this.#turns++ % 2 === 1) inOrder.reverse();
    for (const [i, [name, job]] of inOrder) {
      const cluster = await this.store(name);
      await this.#untilAtRest();
      seen[i] = await this.measure(cluster, job);
    }
    return seen;
  }

  /** Waits until every store has finished the background work of its last job, such as checkpoints. */
  async #untilAtRest() {
    const clusters = [...this.#running.values()];
    const deadlineMs = performance.now() + restWaitMaxMs;
    for (let isAtRest = false; !isAtRest && performance.now() < deadlineMs;) {
      const before = clusters.map((cluster) => cluster.cpuSeconds());
      await new Promise((resolve) => setTimeout(resolve, restWindowMs));
      const coresOf = (cluster, i) => ((cluster.cpuSeconds() - before[i]) * 1_000) / restWindowMs;
      isAtRest = clusters.every((cluster, i) => coresOf(cluster, i) <= restCoresMax);
    }
  }

  async close() {
    for (const cluster of this.#running.values()) await cluster.stop();
  }
}

/** All peers, the one that leads the first cell, or one that does not. */
async function addressesAt(cluster, place) {
  if (place === undefined) return cluster.addresses;
  const leader = await cluster.leaderAddress();
  return [place === 'at the leader' ? leader : cluster.addresses.find((address) => address !== leader)];
}

function runGenerator(job) {
  const generator = fork(new URL('generator.mjs', import.meta.url));
  return new Promise((resolve, reject) => {
    generator.once('message', resolve);
    generator.once('exit', (code) => reject(new Error(`the generator ended with ${code}`)));
    generator.send(job);
  }).finally(() => generator.kill());
}

/** Returns each contestant's medians over the rounds, with the ratios of the first to it and their median. */
export function summaries(rounds) {
  return rounds[0].map((_, i) => {
    const ratios = rounds.map((round) => round[0].rate / round[i].rate);
    return { ...mediansOf(rounds.map((round) => round[i])), ratios, ratio: median(ratios) };
  });
}

/** Returns the table cells for one store. */
export function cells({ rate, p50Ms, p99Ms, cpuMicros }) {
  return [Math.round(rate), p50Ms.toFixed(2), p99Ms.toFixed(2), Math.round(cpuMicros)];
}

export const cellNames = (store) => [`${store} /s`, 'p50 ms', 'p99 ms', 'CPU us/op'];

/** Returns a note on the validity of the figures: the generator's share of a core, and any failures. */
export function noteOf(...seen) {
  const core = Math.max(...seen.map(({ generatorCore }) => generatorCore));
  const failed = seen.reduce((sum, one) => sum + one.failed, 0);
  const isFull = core > generatorCoreMax ? ' (too much: the generator is measured)' : '';
  return `${(core * 100).toFixed(0)}%${isFull}${failed > 0 ? `, ${failed} failed` : ''}`;
}

export function median(values) {
  const sorted = [...values].sort((a, b) => a - b);
  return sorted[sorted.length >> 1];
}

/** The highest CPU use of other processes while one of the contestants ran. */
const othersCoresIn = (round) => Math.max(...round.map(({ othersCores }) => othersCores));

/** The CPU time that all processes of this machine have used so far, including steal time. */
function machineSeconds() {
  const [user, nice, system, , , irq, softirq, steal] = readFileSync('/proc/stat', 'utf8')
    .split(/\s+/)
    .slice(1)
    .map(Number);
  return (user + nice + system + irq + softirq + steal) / 100;
}

function mediansOf(list) {
  const names = ['rate', 'p50Ms', 'p99Ms', 'p999Ms', 'cpuMicros', 'generatorCore', 'othersCores'];
  const medians = Object.fromEntries(names.map((name) => [name, median(list.map((one) => one[name]))]));
  return { ...medians, failed: list.reduce((sum, { failed }) => sum + failed, 0) };
}

/** Describes the machine and the disk of a folder. */
export function machineOf(folder) {
  const type = diskOf(folder);
  return (
    `${cpus().length} cores (${cpus()[0].model}), ${Math.round(totalmem() / 2 ** 30)} GiB, Linux ${release()}, Node ${process.versions.node}, ` +
    `${type}; fdatasync p50 ${syncMs(folder).toFixed(3)} ms.`
  );
}

function diskOf(folder) {
  const type = execFileSync('stat', ['-f', '-c', '%T', folder], { encoding: 'utf8' }).trim();
  if (type !== 'tmpfs' && type !== 'ramfs') return type;
  console.error(`${folder} is on ${type}, which syncs nothing: run this in a folder on a disk.`);
  return process.exit(2);
}

function syncMs(folder) {
  const path = join(folder, 'sync');
  const file = openSync(path, 'w');
  const times = [];
  for (let i = 0; i < 300; i++) {
    writeSync(file, Buffer.alloc(512));
    const begin = performance.now();
    fdatasyncSync(file);
    times.push(performance.now() - begin);
  }
  closeSync(file);
  rmSync(path);
  return median(times);
}
