import { RoutedCluster, skewed, uniform } from './routedCluster.mjs';

const peers = 10_000;
const lookups = 5_000;
/**
 * The ring starts with arity 4. The pointers for 2 are a subset of those, and the pointers for 8 and 16 are found from
 * them in one round.
 */
const rounds = new Map([
  [4, 6],
  [2, 0],
  [8, 1],
  [16, 1],
]);
const roundMs = 20_000;
/** The logarithm of the number of peers to base k, less the one step in k that is not needed. */
const expected = (arity) => (((arity - 1) / arity) * Math.log(peers)) / Math.log(arity);

/** One ring for each key distribution. The arity of all peers is changed, and their pointers are refreshed. */
function measured(seed, drawKey, name, arities) {
  const cluster = new RoutedCluster({ seed, drawKey, periods: { stabiliseMs: roundMs, pointersMs: roundMs } });
  cluster.grow(peers);
  return arities.map((arity) => {
    for (const { peer } of cluster.residents) peer.attributes.arity.set(arity);
    cluster.universe.runFor(rounds.get(arity) * roundMs);
    const table = cluster.tableSize();
    const { right, hops, hopsMost } = cluster.lookups(lookups, 15_000);
    return { name, arity, table, hops, hopsMost, right };
  });
}

export const experiment = {
  title: 'Hops of a lookup',
  run: ({ seed }) => {
    const results = [...measured(seed, uniform, 'uniform', [4, 2, 8, 16]), ...measured(seed, skewed, 'skewed', [4, 2])];
    const of = (name, arity) => results.find((one) => one.name === name && one.arity === arity);
    const [uniform4, skewed2] = [of('uniform', 4), of('skewed', 2)];
    const isAllRight = results.every(({ right }) => right === lookups);
    return {
      method: `${peers.toLocaleString('en')} simulated peers join in waves. Each arity is then set at run time, and pointers are refreshed every ${roundMs / 1_000} s
until the tables are full (six rounds at first). ${lookups.toLocaleString('en')} keys are looked up from random peers. The reply does not
count as a hop. Skewed positions and keys are u^8, with u uniform from 0 to 1, in Chord# order (keys are never
hashed). The table size counts pointers and the successor. Each peer also knows 7 more successors from
stabilisation, which it uses for the last hop, and the key range of the target of each pointer.`,
      columns: ['keys', 'k', 'mean hops', 'most hops', 'table', 'right', '(k-1)/k log_k N'],
      rows: results.map(({ name, arity, hops, hopsMost, table, right }) => [
        name,
        arity,
        hops,
        hopsMost,
        table,
        right,
        expected(arity),
      ]),
      goals: [
        {
          what: 'hops, k = 4, uniform: mean',
          figure: uniform4.hops.toFixed(2),
          goal: '5.0',
          isMet: uniform4.hops <= 5,
        },
        {
          what: 'hops, k = 4, uniform: most',
          figure: uniform4.hopsMost,
          goal: '7 to 9',
          isMet: uniform4.hopsMost <= 9,
        },
        {
          what: 'hops, k = 2, skewed: mean (Chord 7.56)',
          figure: skewed2.hops.toFixed(2),
          goal: '6.45',
          isMet: skewed2.hops <= 6.45,
        },
        {
          what: 'table, k = 2, skewed (Chord 20)',
          figure: skewed2.table.toFixed(2),
          goal: '14',
          isMet: skewed2.table <= 14,
        },
        {
          what: 'lookups that found the holder',
          figure: isAllRight ? 'all' : `${results.map(({ right }) => right).join(', ')}`,
          goal: 'all',
          isMet: isAllRight,
        },
      ],
      plots: { hops: plot(results) },
    };
  },
};

const plot = (results) => ({
  title: `Hops of a lookup among ${peers.toLocaleString('en')} peers`,
  data: { values: results.map(({ name, arity, hops, hopsMost }) => ({ keys: name, k: arity, hops, hopsMost })) },
  encoding: { x: { field: 'k', type: 'ordinal', title: 'arity k', axis: { labelAngle: 0 } } },
  layer: [
    {
      mark: { type: 'bar' },
      encoding: {
        xOffset: { field: 'keys' },
        y: { field: 'hops', type: 'quantitative', title: 'hops: mean (bar) and most (tick)' },
        color: { field: 'keys', type: 'nominal' },
      },
    },
    {
      mark: { type: 'tick', thickness: 2, color: 'black' },
      encoding: { xOffset: { field: 'keys' }, y: { field: 'hopsMost', type: 'quantitative' } },
    },
  ],
});
