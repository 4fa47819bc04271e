import { cpSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { MembershipCluster, openBuild, quantile } from './membershipCluster.mjs';

const peers = 30;
const rounds = 12;
const roundMs = 8_000;
const stallMs = 2_000;
/** In so small a system one accusation is enough to show in the views. */
const fewPeers = 4;
const slowMsMax = 700;
const slowForMs = 600_000;

/**
 * Peers stall, vanish or are slow. Measures which peers are suspected, which are removed, and how soon a crash is
 * detected.
 */
async function run({ seed }) {
  const usual = await openBuild();
  const seen = vanishing(new MembershipCluster(usual, seed));
  const stalls = stalling(new MembershipCluster(usual, seed));
  const folder = mkdtempSync(join(tmpdir(), 'selfman-stall-'));
  try {
    const bare = await openBuild(withoutLifeguard(folder));
    const [careful, careless] = [usual, bare].map((build) => slowness(new MembershipCluster(build, seed)));
    return report({ seen, stalls, careful, careless });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** The same build without the local health multiplier: every peer uses the timeouts of a healthy one. */
function withoutLifeguard(folder) {
  const dist = fileURLToPath(new URL('../../dist/', import.meta.url));
  cpSync(join(dist, 'foundation'), join(folder, 'foundation'), { recursive: true });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }\n');
  const file = join(folder, 'foundation/membership/failureDetection/localHealth.js');
  const source = readFileSync(file, 'utf8');
  const bare = source.replace('return 1 + this.#score;', 'return 1;');
  if (bare === source) throw new Error('the local health multiplier is not where it was');
  writeFileSync(file, bare);
  return pathToFileURL(`${folder}/`);
}

function grown(cluster, count = peers) {
  cluster.grow(count, { atOnce: 2 });
  cluster.settle(5_000);
  return cluster;
}

/** One peer after another is isolated, so that no broken link reveals it. Measures how soon all others suspect it. */
function vanishing(cluster) {
  grown(cluster);
  const [first, all] = [[], []];
  for (let round = 0; round < rounds; round++) {
    const victim = cluster.universe.random.pick(cluster.residents);
    const startMs = cluster.nowMs;
    const seen = new Map();
    cluster.onView = ({ name }, view) => {
      const status = view.peers.find((peer) => peer.name === victim.name)?.status;
      if (name !== victim.name && status !== 'alive' && !seen.has(name)) seen.set(name, cluster.nowMs - startMs);
    };
    cluster.isLost = (from, to) => from === victim.name || to === victim.name;
    cluster.universe.runFor(2_500);
    cluster.isLost = () => false;
    cluster.onView = undefined;
    cluster.universe.runFor(roundMs);
    const times = [...seen.values()].sort((a, b) => a - b);
    first.push(times[0] ?? Number.POSITIVE_INFINITY);
    all.push(...times);
  }
  return { first: first.sort((a, b) => a - b), all: all.sort((a, b) => a - b) };
}

/** One peer after another stalls for two seconds. */
function stalling(cluster) {
  grown(cluster);
  let cut = 0;
  cluster.onView = (_resident, view, before) => {
    if (deadIn(view) > deadIn(before)) cut++;
  };
  for (let round = 0; round < rounds; round++) {
    cluster.universe.random.pick(cluster.residents).host.stall(stallMs);
    cluster.universe.runFor(roundMs);
  }
  return { cut };
}

/** One of a few peers receives everything with a varying delay. Measures how often any peer suspects a healthy one. */
function slowness(cluster) {
  grown(cluster, fewPeers);
  const [slow, ...healthy] = cluster.residents;
  let falsePositives = 0;
  const suspectedIn = (view) => view.peers.filter(({ name, status }) => status === 'suspected' && name !== slow.name);
  cluster.onView = (_resident, view, before) => {
    const known = new Set(suspectedIn(before).map(({ name }) => name));
    falsePositives += suspectedIn(view).filter(({ name }) => !known.has(name)).length;
  };
  const { random, network } = cluster.universe;
  for (const endMs = cluster.nowMs + slowForMs; cluster.nowMs < endMs; cluster.universe.runFor(1_000)) {
    const delayMs = random.below(slowMsMax);
    for (const { host } of healthy) network.clog(host, slow.host, delayMs);
  }
  return falsePositives;
}

function deadIn({ peers: known }) {
  return known.filter(({ status }) => status === 'dead').length;
}

function report({ seen, stalls, careful, careless }) {
  const [p50, p99] = [0.5, 0.99].map((share) => quantile(seen.first, share));
  const rows = [
    ['a crash is seen by the first peer, ms: p50, p99', `${p50.toFixed(0)}, ${p99.toFixed(0)}`],
    ['and by any one peer, ms: p50, p99', [0.5, 0.99].map((share) => quantile(seen.all, share).toFixed(0)).join(', ')],
    [`peers removed for a stall of 2 s, in ${rounds} stalls`, stalls.cut],
    ["healthy peers falsely suspected in a view, with Lifeguard's multiplier", careful],
    ['and without it', careless],
  ];
  const goals = [
    { what: 'a crash is seen, ms, p99', figure: Math.round(p99), goal: '< 1000', isMet: p99 < 1_000 },
    { what: 'removed for a stall of 2 s', figure: stalls.cut, goal: '0', isMet: stalls.cut === 0 },
    {
      what: 'false suspicions without and with Lifeguard',
      figure: `${careless} and ${careful}`,
      goal: '50 times fewer with it',
      isMet: careless > 0 && careful * 50 <= careless,
    },
  ];
  const values = seen.all.map((ms, i) => ({ seconds: ms / 1_000, share: (i + 1) / seen.all.length }));
  return { method, columns: ['what', 'figure'], rows, goals, plots: { seen: plot(values) } };
}

const method = `${peers} simulated peers have full views on a LAN. A crash drops all frames of a peer, so no closed connection
reveals it. It is seen when a view suspects that peer. There are ${rounds} crashes in sequence, and then ${rounds} stalls of
2 s. Finally one of ${fewPeers} peers receives all frames up to ${slowMsMax} ms late for ten minutes, with a new delay each
second. That part is repeated with the local health multiplier fixed at one. Each view that newly suspects a
healthy peer counts as a false suspicion.`;

function plot(values) {
  return {
    data: { values },
    mark: { type: 'line', interpolate: 'step-after' },
    encoding: {
      x: { field: 'seconds', type: 'quantitative', title: 'seconds since a peer vanished' },
      y: { field: 'share', type: 'quantitative', title: 'share of the views in which it is suspected' },
    },
  };
}

export const experiment = { title: 'Stalls, crashes and slow peers', run };
