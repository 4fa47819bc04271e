import { MembershipCluster, mean, openBuild, quantile } from './membershipCluster.mjs';

const peers = 1_000;
const crashes = 10;
const quietMs = 30_000;
const watchedMs = 60_000;
const pollMs = 100;

/**
 * Ten of a thousand peers lose power at once. Measures how and when the views of the others change, and what that
 * costs.
 */
async function run({ seed }) {
  const cluster = new MembershipCluster(await openBuild(), seed);
  cluster.grow(peers, { atOnce: 25 });
  cluster.settle();
  cluster.resetTraffic();
  cluster.universe.runFor(quietMs);
  const quiet = cluster.traffic();
  const crashedMs = cluster.nowMs;
  const changes = new Map(cluster.residents.map(({ name }) => [name, []]));
  const suspectedMs = new Map();
  cluster.onView = (resident, view, before) => {
    const atMs = cluster.nowMs - crashedMs;
    const isChange = deadIn(view) !== deadIn(before) || view.number !== before.number;
    if (isChange) changes.get(resident.name).push({ atMs, dead: deadIn(view), number: view.number });
    for (const { name, status } of view.peers) {
      if (status === 'suspected' && !suspectedMs.has(name)) suspectedMs.set(name, atMs);
    }
  };
  cluster.resetTraffic();
  const victims = new Set(cluster.universe.random.shuffle(cluster.residents).slice(0, crashes));
  for (const { host } of victims) host.crash();
  const curve = watch(cluster, crashedMs, changes);
  const stormy = cluster.traffic();
  return report({ cluster, victims, changes, suspectedMs, quiet, stormy, curve });
}

/** Tracks over time how many peers still have the old view. */
function watch(cluster, crashedMs, changes) {
  const curve = [];
  while (cluster.nowMs - crashedMs < watchedMs) {
    cluster.universe.runFor(pollMs);
    const seconds = (cluster.nowMs - crashedMs) / 1_000;
    const old = cluster.alive.filter(({ name }) => changes.get(name).length === 0).length;
    if (seconds <= 10)
      curve.push(
        { seconds, peers: old, view: 'before the crash' },
        { seconds, peers: cluster.alive.length - old, view: 'after it' },
      );
  }
  return curve;
}

function deadIn({ peers: known }) {
  return known.filter(({ status }) => status === 'dead').length;
}

function report({ cluster, victims, changes, suspectedMs, quiet, stormy, curve }) {
  const names = new Set([...victims].map(({ name }) => name));
  const seen = [...names].map((name) => suspectedMs.get(name)).sort((a, b) => a - b);
  const others = cluster.alive.map(({ name }) => changes.get(name));
  const counts = others.map((list) => list.length);
  const cutMs = others.map((list) => list.at(-1)?.atMs ?? Number.NaN).sort((a, b) => a - b);
  const isExact = cluster.alive.every(({ view }) =>
    view.peers.every(({ name, status }) => (status === 'dead') === names.has(name)),
  );
  const most = Math.max(...counts);
  const rows = [
    ['changes of the view, fewest and most of all peers', `${Math.min(...counts)} and ${most}`],
    ['a crashed peer is suspected in any view, ms: median, last', `${seen[5].toFixed(0)}, ${seen.at(-1).toFixed(0)}`],
    [
      'the cut is in the view, ms: first peer, median, last',
      `${cutMs[0].toFixed(0)}, ${quantile(cutMs, 0.5).toFixed(0)}, ${cutMs.at(-1).toFixed(0)}`,
    ],
    ['KB/s sent by a peer, quiet: mean, most', `${mean(quiet).toFixed(3)}, ${quiet.at(-1).toFixed(3)}`],
    [
      `KB/s sent by a peer, the ${watchedMs / 1_000} s from the crash on: mean, most`,
      `${mean(stormy).toFixed(3)}, ${stormy.at(-1).toFixed(3)}`,
    ],
    ['exactly those that crashed are gone', isExact ? 'yes' : 'no'],
  ];
  const meanKb = mean(stormy);
  const goals = [
    { what: 'changes of the view, Rapid 1', figure: most, goal: '1', isMet: most === 1 && isExact },
    {
      what: 'KB/s a peer, with the crash in it, Rapid 0.71',
      figure: Number(meanKb.toFixed(3)),
      goal: '<= 0.71',
      isMet: meanKb <= 0.71,
    },
    { what: 'a crash is seen, ms', figure: Number(seen.at(-1).toFixed(0)), goal: '< 1000', isMet: seen.at(-1) < 1_000 },
  ];
  return { method, columns: ['what', 'figure'], rows, goals, plots: { views: plot(curve) } };
}

const method = `${peers} simulated peers have full views on a LAN (0.2 ms and an exponential tail of 0.2 ms each way, no loss). Ten
lose power at once. Each other peer counts the changes of its view number or of its set of dead peers. Traffic
is the frames of the overlay with their headers, without TCP and IP. One KB is 1,000 bytes.`;

function plot(values) {
  return {
    data: { values },
    mark: 'line',
    encoding: {
      x: { field: 'seconds', type: 'quantitative', title: 'seconds after ten of a thousand crashed' },
      y: { field: 'peers', type: 'quantitative', title: 'peers with this view' },
      color: { field: 'view', type: 'nominal', title: 'view' },
    },
  };
}

export const experiment = { title: 'Ten crashes in a thousand peers', run };
