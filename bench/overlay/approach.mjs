import { Gossipers } from './gossipers.mjs';

const counts = [1_000, 4_000, 10_000];
const roundMs = 500;
const roundsMax = 60;

/** Measures the rounds until every peer knows its successor, and their cost. */
function approach(seed, count) {
  const cluster = new Gossipers({ seed, count, parts: ['approaches'], periods: { sampleMs: 5_000 } });
  const order = cluster.inOrder();
  const points = [];
  for (let round = 1; round <= roundsMax; round++) {
    cluster.universe.run(round * roundMs);
    const arrived = order.filter(({ arrived: at }, i) => at?.behind[0]?.id === order[(i + 1) % count].self.id).length;
    const wrong = order.filter(
      ({ arrived: at }, i) => at !== undefined && at.behind[0]?.id !== order[(i + 1) % count].self.id,
    ).length;
    points.push({ peers: count.toLocaleString('en'), round, arrived: arrived / count, wrong: wrong / count });
    if (arrived === count) break;
  }
  return { count, points, frames: cluster.universe.network.framesSent / count };
}

export const experiment = {
  title: 'Bootstrapping a large ring',
  run({ seed }) {
    const runs = counts.map((count) => approach(seed, count));
    return {
      method: `All peers start at once, each with twenty random contacts, and search for their ring neighbours (T-Man), with
one exchange per round of ${roundMs} ms. A peer has arrived when five rounds have brought no nearer neighbour, and its
successor is correct.`,
      columns: ['peers', 'rounds until all arrived', 'incorrect successors at the end', 'frames a peer, with sampling'],
      rows: runs.map(({ count, points, frames }) => [count, points.at(-1).round, points.at(-1).wrong * count, frames]),
      goals: [],
      plots: {
        arrived: {
          title: 'Peers that know who stands behind them',
          data: { values: runs.flatMap(({ points }) => points) },
          mark: { type: 'line' },
          encoding: {
            x: { field: 'round', type: 'quantitative', title: 'rounds' },
            y: { field: 'arrived', type: 'quantitative', axis: { format: '%' }, title: 'arrived' },
            color: { field: 'peers', type: 'nominal' },
          },
        },
      },
    };
  },
};
