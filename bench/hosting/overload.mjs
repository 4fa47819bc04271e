import { execFile, fork } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { promisify } from 'node:util';
import { requirePackages } from '../shared/packages.mjs';
import { median } from '../store/lab.mjs';
import { DeployedApps, goal, pause, program } from './deployedApps.mjs';
import { p99Of, Visitors } from './overload/visitors.mjs';

const run = promisify(execFile);
const workerServer = readFileSync(new URL('overload/workerServer.cjs', import.meta.url), 'utf8');
const fastServer = `require('http').createServer((request, response) => response.end('ok')).listen(process.env.PORT, process.env.HOST);`;
const appFile = 'services:\n  web: { command: node server.js, instances: 1 }\n';

/** The requests a second of four workers with 30 ms each. */
const capacity = 133;
const visitorsPerSecond = 30;
const slowConnections = 5_000;
const seconds = { usual: 6, flood: 60, slow: 7, off: 2, settle: 1, warmUp: 8 };
/** The pairs of runs before the two systems swap their roles, and after. */
const ratePairs = 15;

const attacks = [
  { name: 'flood', kind: 'flood' },
  { name: 'flood through another peer', kind: 'flood', isRelayed: true },
  { name: 'slow headers', kind: 'headers' },
  { name: 'slow bodies', kind: 'bodies' },
  { name: 'slow chunked bodies through another peer', kind: 'chunks', isRelayed: true },
  { name: 'slow reads', kind: 'reads' },
];

/** Returns the ports of the ingress beside the instance of an application, and of another one. */
async function portsOf(apps, name) {
  const { instances, ingresses } = await apps.app(name);
  const portOf = ({ address }) => Number(address.split(':')[1]);

  return {
    near: portOf(ingresses.find(({ peer }) => peer === instances[0].peer)),
    far: portOf(ingresses.find(({ peer }) => peer !== instances[0].peer)),
  };
}

/** Holds or resumes the loop, and waits until all peers know that. */
async function switchLoop({ system }, isOn) {
  await run(process.execPath, [program, isOn ? 'resume' : 'hold', 'overload', '--data', system.peers[0].data]);

  const hasSwitched = async ({ http }) => {
    const { loops } = await (await fetch(`http://${http}/loops`)).json();
    return loops.some(({ name, restraint }) => name === 'overload' && (restraint === '') === isOn);
  };
  for (const peer of system.peers) await system.until('the loop is switched', () => hasSwitched(peer), 30_000);
}

/** Returns the results of the visitors of `shop` and of `blog` during `act`. */
async function visit(port, act) {
  const groups = ['shop', 'blog'].map((app) => new Visitors(port, app, visitorsPerSecond));
  await act();
  return Promise.all(groups.map((one) => one.end()));
}

async function measureAttack(attack, ports, usualMs, isOn) {
  const isFlood = attack.kind === 'flood';
  const port = attack.isRelayed ? ports.far : ports.near;
  const address = `127.0.2.${1 + attacks.indexOf(attack)}`;
  const words = [attack.kind, port, address, isFlood ? 10 * capacity : slowConnections];
  const child = fork(new URL('overload/heavyClient.mjs', import.meta.url), words, { execArgv: [] });

  let sinceMs = 0;
  const results = await visit(port, async () => {
    await once(child, 'message');
    if (!isFlood) await pause(1_000 * seconds.settle);

    sinceMs = performance.now();
    await pause(1_000 * (isOn ? seconds[isFlood ? 'flood' : 'slow'] : seconds.off));
  });
  child.kill();

  const [shop, blog] = results.map((all) => all.filter(({ atMs }) => atMs >= sinceMs));
  const timelyPartOf = (all) => all.filter(({ ms }) => ms <= 3 * usualMs).length / all.length;
  const longestMs = Math.max(...results[0].map(({ ms }) => ms));
  return { attack, isOn, shop: timelyPartOf(shop), blog: timelyPartOf(blog), ratio: p99Of(shop) / usualMs, longestMs };
}

async function measureAttacks(apps) {
  const ports = await portsOf(apps, 'shop');
  for (const port of Object.values(ports)) await rateAt(port, seconds.warmUp);
  await visit(ports.far, () => pause(1_000 * seconds.settle));

  const usual = await visit(ports.near, () => pause(1_000 * seconds.usual));
  const usualMs = p99Of(usual.flat());
  const results = [];

  for (const isOn of [true, false]) {
    await switchLoop(apps, isOn);

    for (const attack of attacks) {
      await apps.system.until('shop is ready', async () => (await apps.ready('shop')).length > 0, 30_000);
      results.push(await measureAttack(attack, ports, usualMs, isOn));
      await pause(1_000 * seconds.settle);
    }
  }

  return { usualMs, results };
}

async function rateAt(port, lengthSeconds = 1) {
  const { stdout } = await run('wrk', [
    '-t1',
    '-c32',
    `-d${lengthSeconds}s`,
    '-H',
    'Host: fast.localhost',
    `http://127.0.0.1:${port}/`,
  ]);
  if (/Non-2xx|Socket errors/.test(stdout)) throw new Error(`requests failed:\n${stdout}`);

  return Number(/Requests\/sec:\s+([\d.]+)/.exec(stdout)[1]);
}

/** Returns the median ratio of the rates of two systems, of which only the first has the loop. */
async function compareRates(on, off) {
  await Promise.all([switchLoop(on, true), switchLoop(off, false)]);

  const ports = [(await portsOf(on, 'fast')).near, (await portsOf(off, 'fast')).near];
  for (const port of ports) await rateAt(port, seconds.warmUp);

  const ratios = [];
  for (let pair = 0; pair < ratePairs; pair++) ratios.push((await rateAt(ports[0])) / (await rateAt(ports[1])));
  return median(ratios);
}

/** The speed of a machine drifts by more than the loop costs, in the time that one system needs to switch it. */
async function measureRate(apps) {
  const twin = new DeployedApps();

  try {
    await twin.start();
    await twin.deploy(fastServer, 'fast', appFile);

    return Math.sqrt((await compareRates(twin, apps)) * (await compareRates(apps, twin)));
  } finally {
    await twin.stop();
  }
}

const percent = (part) => `${(100 * part).toFixed(1)} %`;
const finite = (figure) => (Number.isFinite(figure) ? figure : 'failed');

function reportOf(rate, { usualMs = 0, results = [] } = {}) {
  const goals = results
    .filter(({ isOn }) => isOn)
    .map(({ attack, shop, blog }) => {
      const worst = Math.min(shop, blog);
      return goal(`${attack.name}: requests in time`, percent(worst), '≥ 99 %', worst >= 0.99);
    });
  if (rate !== undefined) goals.push(goal('rate of the ingress, on / off', rate, '≥ 0.97', rate >= 0.97));

  return {
    method: `Three peers run two applications, each with one instance of four workers that need 10 to 50 ms for a request. Twenty addresses send ${visitorsPerSecond} requests a second to each. One more address sends ten times the capacity of the first application, or holds ${slowConnections} slow connections to it. A request is in time if it succeeds within three times the usual p99 of ${Math.round(usualMs)} ms. A flood lasts ${seconds.flood} s with the loop on, and counts from its first request, and slow connections from ${seconds.settle} s after all are open. The longest request includes the time before. The rate is that of wrk with 32 connections to a third application that does no work: two systems, one with the loop, take turns in ${2 * ratePairs} pairs of runs of a second, and swap their roles halfway. That load also warms up each ingress for ${seconds.warmUp} s before it is measured.`,
    columns: ['load', 'loop', 'in time', 'p99 / usual', 'longest, ms', 'in time at the other application'],
    rows: results.map(({ attack, isOn, shop, blog, ratio, longestMs }) => [
      attack.name,
      isOn ? 'on' : 'off',
      percent(shop),
      finite(ratio),
      finite(longestMs),
      percent(blog),
    ]),
    goals,
  };
}

export const experiment = {
  title: 'One address overloads a service',
  parts: ['attacks', 'rate'],
  async run({ part }) {
    requirePackages(['wrk']);
    const apps = new DeployedApps();

    try {
      await apps.start();
      const servers = Object.entries({ shop: workerServer, blog: workerServer, fast: fastServer });
      await Promise.all(servers.map(([name, code]) => apps.deploy(code, name, appFile)));

      const rate = part === 'attacks' ? undefined : await measureRate(apps);
      return reportOf(rate, part === 'rate' ? undefined : await measureAttacks(apps));
    } finally {
      await apps.stop();
    }
  },
};
