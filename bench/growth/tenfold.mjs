import { readFileSync } from 'node:fs';
import { Agent, get } from 'node:http';
import { DeployedApps, server } from '../hosting/deployedApps.mjs';
import { pause, RealSystem } from '../shared/realSystem.mjs';
import { RedisClient } from '../shared/redisClient.mjs';
import { machineOf } from '../store/lab.mjs';

const usual = { keys: 100_000, cells: 10, connections: 64, applications: 3 };
const times = 10;
const [inFlight, fillInFlight] = [64, 1_024];
const [commands, requests] = [40_000, 10_000];
const restMs = 3_000;
const value = Buffer.alloc(100, 'v');
const ratioMax = 2;

const keyOf = (number) => `k${String(number).padStart(8, '0')}`;
/** Spreads consecutive numbers over all keys. */
const scattered = (number, keys) => keyOf((number * 104_729) % keys);
const sum = (numbers) => numbers.reduce((all, one) => all + one, 0);
const grouped = (number) => number.toLocaleString('en');

/** Runs `count` operations, `width` at a time. Throws if one fails. */
async function repeat(count, width, operation) {
  let next = 0;
  const work = async () => {
    while (next < count) if (!(await operation(next++))) throw new Error(`failed: ${RedisClient.lastError}`);
  };
  await Promise.all(Array.from({ length: width }, work));
}

/** Returns the ids of the peers and of their runners, without the instances of applications. */
function processesOf({ peers }) {
  const childrenOf = (pid) => readFileSync(`/proc/${pid}/task/${pid}/children`, 'utf8').split(' ').filter(Boolean);
  return peers.flatMap(({ process: { pid } }) => [pid, ...childrenOf(pid)]);
}

/** Runs the operations twice: to warm up, and to measure. */
async function costOf(system, count, operation) {
  await repeat(count / 2, inFlight, operation);
  const pids = processesOf(system);
  const cpuSeconds = () => sum(pids.map((pid) => system.cpuSeconds({ process: { pid } })));
  const before = cpuSeconds();
  await repeat(count, inFlight, operation);
  const kilobytesOf = (pid) => Number(/RssAnon:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, 'utf8'))[1]);
  console.error(`measured after ${Math.round(performance.now() / 1_000)} s`);
  return {
    micros: Math.round((1e6 * (cpuSeconds() - before)) / count),
    megabytes: Math.round(sum(pids.map(kilobytesOf)) / system.peers.length / 1_000),
  };
}

async function connectTo({ peers }, count) {
  const clients = Array.from({ length: count }, (_, i) => new RedisClient(peers[i % peers.length].redis));
  await Promise.all(clients.map(({ ready }) => ready));
  return clients;
}

async function measureStore({ keys, cells, connections }) {
  const system = new RealSystem();
  try {
    for (let i = 0; i < 3; i++) await system.add();
    const untilWhole = () => system.untilCells('three members', ({ members }) => members.length === 3, 60_000);
    await untilWhole();
    await system.ask('/hold', 'POST');
    for (let i = 1; i < cells; i++) {
      const path = `/split?key=${keyOf((i * keys) / cells)}`;
      await system.until('a split', () => system.ask(path, 'POST'), 30_000);
    }
    await untilWhole();
    const clients = await connectTo(system, connections);
    await repeat(keys, fillInFlight, (i) => clients[0].put(keyOf(i), value));
    await pause(restMs);
    const cost = await costOf(system, commands, (i) => {
      const [client, key] = [clients[(i >> 1) % connections], scattered(i, keys)];
      return i % 2 === 0 ? client.get(key) : client.put(key, value);
    });
    for (const client of clients) client.close();
    return cost;
  } finally {
    await system.stop();
  }
}

function isServed(ingress, app, agent) {
  return new Promise((done, fail) => {
    const onResponse = (response) => response.resume().on('end', () => done(response.statusCode === 200));
    get(`http://${ingress}`, { agent, headers: { host: `${app}.localhost` } }, onResponse).on('error', fail);
  });
}

/** Returns the costs with each number of applications, which must rise. */
async function measureApps(counts) {
  const apps = new DeployedApps();
  const agent = new Agent({ keepAlive: true });
  const [names, costs] = [[], []];
  try {
    await apps.start();
    for (const count of counts) {
      const added = Array.from({ length: count - names.length }, (_, i) => `app${names.length + i}`);
      await repeat(added.length, 5, (i) => apps.deploy(server("response.end('ok')", 0), added[i]));
      names.push(...added);
      await pause(restMs);
      const { address } = (await apps.app(names[0])).ingresses[0];
      costs.push(await costOf(apps.system, requests, (i) => isServed(address, names[i % count], agent)));
    }
    return costs;
  } finally {
    agent.destroy();
    await apps.stop();
  }
}

export const experiment = {
  title: 'Ten times the keys, cells, connections and applications',
  async run() {
    const base = await measureStore(usual);
    const pairs = {};
    for (const name of ['keys', 'cells', 'connections'])
      pairs[name] = [base, await measureStore({ ...usual, [name]: times * usual[name] })];
    pairs.applications = await measureApps([usual.applications, times * usual.applications]);
    const goal = (what, figure) => ({ what, figure, goal: `≤ ${ratioMax}`, isMet: figure <= ratioMax });
    return {
      method: `${machineOf('.')}\n\nThree real peers on one machine. One size at a time is ten times the usual one. An operation is a GET or a SET of ${value.length} bytes, half each, on scattered keys and through all peers, with the loops held; for applications it is an HTTP request to one ingress. ${inFlight} operations are in flight. CPU time is that of all peers and their runners for ${grouped(commands)} commands or ${grouped(requests)} requests, without clients and instances. Memory is the resident memory of one peer with its runner after that, without mapped files.`,
      columns: ['size', 'usual', 'µs per operation', 'µs at ten times', 'MB per peer', 'MB at ten times'],
      rows: Object.entries(pairs).map(([name, [small, large]]) => [
        ...[name, usual[name], small.micros, large.micros, small.megabytes, large.megabytes],
      ]),
      goals: Object.entries(pairs).flatMap(([name, [small, large]]) => [
        goal(`CPU time per operation, ten times the ${name} / usual`, large.micros / small.micros),
        goal(`memory, ten times the ${name} / usual`, large.megabytes / small.megabytes),
      ]),
    };
  },
};
