import { performance } from 'node:perf_hooks';
import { Cluster } from './cluster.mjs';

const lookups = 10_000;
const roundMs = 20_000;
const roundsMax = 8;

/**
 * Builds a ring. Each wave doubles the number of peers, which join through any existing one, until there are enough.
 * Then pointers are refreshed until the hop count of lookups stops falling, and keys are looked up.
 */
export function ring(peers = '100000') {
  const wanted = Number(peers);
  if (!Number.isInteger(wanted) || wanted < 2) {
    console.error(`${peers} is no number of peers: npm run bench -- simulator ring 10000`);
    process.exit(2);
  }
  const startedMs = performance.now();
  const cluster = new Cluster(1, { stabiliseMs: 5_000, pointersMs: roundMs });
  const say = (text) => {
    const { universe } = cluster;
    const memory = `${Math.round(process.memoryUsage().rss / 1e6)} MB`;
    const seconds = ((performance.now() - startedMs) / 1_000).toFixed(0);
    const frames = universe.network.framesSent.toLocaleString('en');
    console.log(
      `${seconds} s, ${memory}, ${(universe.nowMs / 1_000).toFixed(0)} s simulated, ${frames} frames: ${text}`,
    );
  };
  cluster.add(undefined);
  while (cluster.residents.length < wanted) {
    wave(cluster, Math.min(cluster.residents.length, wanted - cluster.residents.length));
    if (cluster.residents.length >= 1_000) say(`${cluster.residents.length} peers, ${cluster.misplaced()} misplaced`);
  }
  for (let round = 0; round < roundsMax; round++) {
    cluster.universe.runFor(roundMs);
    const { right, hops, hopsMost } = cluster.lookups(lookups / 10, 5_000);
    say(
      `${cluster.misplaced()} misplaced; of ${lookups / 10} lookups ${right} right, ${hops.toFixed(2)} hops, ${hopsMost} at most`,
    );
    if (cluster.misplaced() === 0 && hopsMost <= Math.log2(wanted)) break;
  }
  const { right, hops, hopsMost } = cluster.lookups(lookups, 15_000);
  say(`of ${lookups} lookups ${right} were right, over ${hops.toFixed(2)} hops on average and ${hopsMost} at most`);
}

function wave(cluster, count) {
  const known = cluster.residents.length;
  for (let i = 0; i < count; i++) {
    const contact = cluster.residents[cluster.random.below(known)].host.address;
    cluster.universe.after(cluster.random.fraction() * 2_000, () => cluster.add(contact));
  }
  cluster.universe.runFor(4_000);
}
