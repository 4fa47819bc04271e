// Tells a story about membership on a build: node membershipHunt.mjs DIST STORY SEEDS, with the seeds from 1 on.
// Prints one line of JSON: how many seeds it told it with, and what the last of them violated, if it did.
import { pathToFileURL } from 'node:url';
import { MembershipCluster, openBuild } from '../../bench/overlay/membershipCluster.mjs';

const [dist, name, count] = process.argv.slice(2);
const build = await openBuild(pathToFileURL(`${dist}/`));

/** Ends the story where something is not so. */
function must(isSo, text) {
  if (!isSo) throw new Error(text);
}

function clusterOf(seed, peers) {
  const cluster = new MembershipCluster(build, seed);
  cluster.grow(peers, { atOnce: 1, pauseMs: 50 });
  cluster.universe.runFor(5_000);
  cluster.changes = new Map(cluster.residents.map((resident) => [resident, 0]));
  cluster.onView = (resident, view, before) => {
    if (deadTo({ view }) !== deadTo({ view: before })) cluster.changes.set(resident, cluster.changes.get(resident) + 1);
  };
  return cluster;
}

function deadTo({ view }) {
  const dead = view.peers.filter(({ status }) => status === 'dead');
  return dead.map((peer) => peer.name).join(' ');
}

function crash(cluster, numbers) {
  for (const number of numbers) cluster.residents[number].host.crash();
}

/** Checks that all running peers count exactly these peers as dead, after this number of agreements. */
function mustHaveCut(cluster, numbers, agreements) {
  const names = numbers.map((number) => `p${number}`).sort();
  for (const resident of cluster.alive) {
    const dead = deadTo(resident).split(' ').sort().join(' ');
    must(dead === names.join(' '), `MEM-6: to ${resident.name} those dead are ${dead}, not ${names}`);
    const { number } = resident.view;
    must(number === agreements, `MEM-4: ${resident.name} counts ${number} agreements, not ${agreements}`);
  }
}

function mustAllBeThere(cluster) {
  for (const { name: to, view } of cluster.alive) {
    for (const peer of view.peers) must(peer.status === 'alive', `MEM-2: to ${to} ${peer.name} is ${peer.status}`);
    must(view.number === 0, `MEM-6: ${to} has seen a cut`);
  }
}

const stories = {
  blackout(seed) {
    const cluster = clusterOf(seed, 40);
    const crashed = [3, 9, 14, 22, 31, 38];
    crash(cluster, crashed);
    cluster.universe.runFor(12_000);
    mustHaveCut(cluster, crashed, 1);
    for (const resident of cluster.alive)
      must(cluster.changes.get(resident) === 1, `MEM-9: ${resident.name} saw two cuts`);
    return cluster;
  },
  neighbours(seed) {
    const cluster = clusterOf(seed, 5);
    crash(cluster, [1, 4]);
    cluster.universe.runFor(12_000);
    mustHaveCut(cluster, [1, 4], 1);
    return cluster;
  },
  stall(seed) {
    const cluster = clusterOf(seed, 7);
    for (const number of [2, 5]) {
      cluster.residents[number].host.stall(1_500);
      cluster.universe.runFor(6_000);
    }
    mustAllBeThere(cluster);
    return cluster;
  },
  deaf(seed) {
    const cluster = clusterOf(seed, 3);
    const { network } = cluster.universe;
    for (const number of [0, 2]) network.cutOneWay(cluster.residents[number].host, cluster.residents[1].host);
    cluster.universe.runFor(6_000);
    for (const number of [0, 2])
      must(deadTo(cluster.residents[number]) === 'p1', `MEM-6: to p${number} p1 is not dead`);
    return cluster;
  },
  'second blackout'(seed) {
    const cluster = clusterOf(seed, 7);
    crash(cluster, [3]);
    cluster.universe.runFor(8_000);
    mustHaveCut(cluster, [3], 1);
    crash(cluster, [5]);
    cluster.universe.runFor(8_000);
    mustHaveCut(cluster, [3, 5], 2);
    return cluster;
  },
};

function violationOf(seed) {
  try {
    const { faults } = stories[name](seed).universe;
    return faults[0] && `${faults[0].host} had a bug: ${faults[0].fault.error}`;
  } catch (error) {
    return String(error.message);
  }
}

let seeds = 0;
let violation;
while (violation === undefined && seeds < Number(count)) violation = violationOf(++seeds);
console.log(JSON.stringify({ seeds, violation }));
