/**
 * The load generator. It is a separate process, so that its CPU use is known and distinct from that of the store. Its
 * parent sends it a job, and it replies with the measurements. A job is `{ store, addresses, work, options, callers,
 * lines, setup, perSecond, durationMs }`. `lines` is the total number of connections, by default one per address. Each
 * first sends `setup`, if given. Callers share the connections, as with etcd's own client and with the automatic
 * pipelines of ioredis. A store whose connections take one request at a time gets one per caller instead, up to the
 * `linesMax` of its client.
 */
import { createHistogram, performance } from 'node:perf_hooks';
import { RedisClient } from '../shared/redisClient.mjs';
import { ClusterLine } from './clusterLine.mjs';
import { EtcdClient } from './etcdClient.mjs';
import { GaleraClient } from './galeraClient.mjs';
import { works } from './works.mjs';
import { ZookeeperClient } from './zookeeperClient.mjs';

const clients = {
  selfman: RedisClient,
  etcd: EtcdClient,
  redis: ClusterLine,
  'one redis': RedisClient,
  zookeeper: ZookeeperClient,
  galera: GaleraClient,
};

async function connect({ store, addresses, setup, callers, lines }) {
  const Client = clients[store];
  const usual = Client.linesMax === undefined ? addresses.length : Math.min(callers, Client.linesMax);
  const connected = Array.from({ length: lines ?? usual }, (_, i) => new Client(addresses[i % addresses.length]));
  await Promise.all(connected.map((line) => line.ready));
  if (setup !== undefined) await Promise.all(connected.map((line) => line.ask(`${setup}\r\n`)));
  return connected;
}

/** Counts the operations completed between the end of the warm-up and the end of the run. */
class Tally {
  #latency = createHistogram();
  #fromMs;
  #cpu;
  #done = 0;
  #failed = 0;

  constructor(fromMs) {
    this.#fromMs = fromMs;
  }

  add(startedMs, isDone) {
    const nowMs = performance.now();
    if (nowMs < this.#fromMs) return;
    this.#cpu ??= process.cpuUsage();
    if (isDone) this.#latency.record(Math.max(1, Math.round((nowMs - startedMs) * 1_000)));
    if (isDone) this.#done++;
    else this.#failed++;
  }

  report() {
    const seconds = (performance.now() - this.#fromMs) / 1_000;
    const used = process.cpuUsage(this.#cpu);
    const at = (percentile) => this.#latency.percentile(percentile) / 1_000;
    return {
      ...{ rate: this.#done / seconds, done: this.#done, failed: this.#failed },
      ...{ p50Ms: at(50), p99Ms: at(99), p999Ms: at(99.9) },
      generatorCore: (used.user + used.system) / 1e6 / seconds,
    };
  }
}

async function run({ work, options = {}, callers, perSecond, durationMs, ...job }) {
  const lines = await connect({ callers, ...job });
  const begin = performance.now();
  const tally = new Tally(begin + Math.min(1_000, durationMs / 4));
  const endMs = begin + durationMs;
  const one = works[work](options);
  const closed = async (caller) => {
    const line = lines[caller % lines.length];
    for (let n = 0; performance.now() < endMs; n++) {
      const startedMs = performance.now();
      const done = one(line, caller, n);
      if (done === undefined) return;
      tally.add(startedMs, await done);
    }
  };
  if (perSecond === undefined) await Promise.all(Array.from({ length: callers }, (_, caller) => closed(caller)));
  else await open(one, { lines, perSecond, endMs, tally });
  const report = tally.report();
  for (const line of lines) line.close();
  return report;
}

/** Sends at a fixed rate, whether or not earlier requests are answered. Latency counts from when each was due. */
async function open(one, { lines, perSecond, endMs, tally }) {
  const begin = performance.now();
  const waiting = new Set();
  for (let n = 0; performance.now() < endMs;) {
    for (const due = (performance.now() - begin) * (perSecond / 1_000); n < due; n++) {
      const dueMs = begin + (n * 1_000) / perSecond;
      const done = one(lines[n % lines.length], n % 1_024, n).then((isDone) => {
        tally.add(dueMs, isDone);
        waiting.delete(done);
      });
      waiting.add(done);
    }
    await new Promise((resolve) => setTimeout(resolve, 1));
  }
  await Promise.all(waiting);
}

process.on('message', async (job) => process.send(await run(job)));
