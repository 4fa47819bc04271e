import { MembershipCluster, mean, openBuild } from './membershipCluster.mjs';

const peers = 300;
const faulty = 3;
const flipMs = 20_000;
const flips = 3;
const lossMs = 60_000;
const loss = 0.8;
const pollMs = 500;

/**
 * One percent of three hundred peers intermittently receive nothing, or lose most messages in both directions. Measures
 * which peers are removed.
 */
async function run({ seed }) {
  const cluster = new MembershipCluster(await openBuild(), seed);
  cluster.grow(peers, { atOnce: 25 });
  cluster.settle(5_000);
  const shuffled = cluster.universe.random.shuffle(cluster.residents).map(({ name }) => name);
  const deaf = suffer(cluster, new Set(shuffled.slice(0, faulty)), flips * flipMs, (sick) => {
    const startMs = cluster.nowMs;
    return (_from, to) => sick.has(to) && Math.floor((cluster.nowMs - startMs) / flipMs) % 2 === 0;
  });
  cluster.isLost = () => false;
  cluster.universe.runFor(20_000);
  const lossy = suffer(cluster, new Set(shuffled.slice(faulty, 2 * faulty)), lossMs, (sick) => {
    const { random } = cluster.universe;
    return (from, to) => (sick.has(from) || sick.has(to)) && random.chance(loss);
  });
  return report(deaf, lossy);
}

/** Applies message loss to some peers for a time, and records how the others rate each peer. */
function suffer(cluster, sick, durationMs, lossOf) {
  const startMs = cluster.nowMs;
  const cut = new Map();
  cluster.onView = ({ name }, view, before) => {
    if (sick.has(name) || view.number === before.number) return;
    for (const peer of view.peers) {
      if (peer.status === 'dead' && !cut.has(peer.name)) cut.set(peer.name, (cluster.nowMs - startMs) / 1_000);
    }
  };
  cluster.resetTraffic();
  cluster.isLost = lossOf(sick);
  const curve = [];
  while (cluster.nowMs - startMs < durationMs) {
    cluster.universe.runFor(pollMs);
    curve.push({ seconds: (cluster.nowMs - startMs) / 1_000, peers: meanDead(cluster, sick) });
  }
  const traffic = mean(cluster.traffic());
  cluster.onView = undefined;
  const innocents = [...cut.keys()].filter((name) => !sick.has(name));
  const guilty = [...cut].filter(([name]) => sick.has(name)).map(([, seconds]) => seconds);
  return { innocents, guilty: guilty.sort((a, b) => a - b), curve, traffic };
}

/** Returns the mean number of peers that a healthy peer counts as dead. */
function meanDead(cluster, sick) {
  const healthy = cluster.residents.filter(({ name }) => !sick.has(name));
  return mean(healthy.map(({ view }) => view.peers.filter(({ status }) => status === 'dead').length));
}

function report(deaf, lossy) {
  const cases = [
    ['they hear nothing for 20 s of every 40 s', deaf],
    ['80% of what they send and hear is lost', lossy],
  ];
  const rows = cases.map(([what, { guilty, innocents, traffic }]) => [
    ...[what, guilty.length, innocents.length],
    ...[guilty[0]?.toFixed(1) ?? '-', guilty.at(-1)?.toFixed(1) ?? '-', traffic.toFixed(3)],
  ]);
  const goals = cases.map(([what, { guilty, innocents }]) => ({
    what: `${what}: faulty and others removed`,
    figure: `${guilty.length} and ${innocents.length}`,
    goal: `${faulty} and 0, as Rapid`,
    isMet: guilty.length === faulty && innocents.length === 0,
  }));
  const values = cases.flatMap(([fault, { curve }]) => curve.map((point) => ({ ...point, fault })));
  const columns = [
    '1% of the peers',
    'of them removed',
    'others removed',
    'first after s',
    'last after s',
    'KB/s a peer',
  ];
  return { method, columns, rows, goals, plots: { removed: plot(values) } };
}

const method = `${peers} simulated peers have full views on a LAN. Three receive no frames for 20 s, all for 20 s, and none for
another 20 s. After they have recovered, three others lose 80% of their frames in both directions for 60 s. A
peer counts as removed if a new view of any healthy peer lists it as dead. It rejoins when it learns that, so
the first three return and are removed again.`;

function plot(values) {
  return {
    data: { values },
    mark: 'line',
    encoding: {
      x: { field: 'seconds', type: 'quantitative', title: 'seconds since the fault began' },
      y: { field: 'peers', type: 'quantitative', title: 'peers removed, in the mean view of the healthy' },
      color: { field: 'fault', type: 'nominal', title: null, legend: { orient: 'bottom', labelLimit: 400 } },
    },
  };
}

export const experiment = { title: 'Gray failures of one peer in a hundred', run };
