import { RoutedCluster } from './routedCluster.mjs';

const peers = 500;
const lookups = 1_000;
const timeoutMs = 6_000;
const shares = [0, 5, 10, 20];
const manners = ['recursive', 'iterative', 'disjoint'];

/** Drops lookups, and answers everything else normally, so that no peer notices. */
const swallow =
  () =>
  ({ kind }) =>
    kind === 'askWay' || kind === 'lookup' ? [] : undefined;
/** Claims to hold every key that is looked up. */
const claim = (self) => (message) => {
  const { kind, token } = message;
  if (kind === 'askWay') return [{ kind: 'way', token, holds: true, holder: undefined, nearest: [] }];
  if (kind !== 'lookup') return undefined;
  const { hops, way } = message;
  return [{ kind: 'found', token, owner: self, hops, way: way.slice(0, -1) }];
};

function measured(seed, wickedness) {
  const cluster = new RoutedCluster({ seed, mayLie: true, periods: { stabiliseMs: 60_000, pointersMs: 20_000 } });
  cluster.grow(peers);
  cluster.universe.runFor(90_000);
  const wickedFirst = [...cluster.residents].sort((a, b) => (a.self.address < b.self.address ? -1 : 1));
  return shares.flatMap((share) => {
    const wicked = wickedFirst.slice(0, (peers * share) / 100);
    return manners.map((manner) => {
      for (const one of wicked) one.lie = wickedness(one.self);
      const { right, wrong, hops } = lookUp(cluster, manner);
      for (const one of wicked) one.lie = undefined;
      return { wickedness: wickedness.name, share, manner, right: right / lookups, wrong: wrong / lookups, hops };
    });
  });
}

function lookUp(cluster, manner) {
  return cluster.lookups(lookups, timeoutMs, { manner, keyOf: (order) => cluster.random.pick(order).self.id });
}

export const experiment = {
  title: 'Peers that drop lookups or lie',
  run: ({ seed }) => {
    const results = [...measured(seed, swallow), ...measured(seed, claim)];
    const of = (wickedness, share, manner) =>
      results.find((one) => one.wickedness === wickedness && one.share === share && one.manner === manner);
    const gain = (wickedness) => [of(wickedness, 10, 'recursive').right, of(wickedness, 10, 'disjoint').right];
    const percent = (part) => `${(part * 100).toFixed(1)}%`;
    return {
      method: `${peers} simulated peers have settled pointers of arity 4. Some drop lookups, or claim to own every key. They answer
all other messages, so they are not suspected. Honest peers look up ${lookups.toLocaleString('en')} positions of honest peers, with a
timeout of ${timeoutMs / 1_000} s. A recursive lookup is sent four times within it, mostly over the same peers. An iterative one
bypasses a peer that is silent for 750 ms. Disjoint paths share only the owner. Of two claims, the one that
follows the key more closely wins.`,
      columns: ['they', 'part', 'manner', 'right', 'wrong', 'mean hops'],
      rows: results.map(({ wickedness, share, manner, right, wrong, hops }) => [
        `${wickedness}`,
        `${share}%`,
        manner,
        percent(right),
        percent(wrong),
        hops,
      ]),
      goals: ['swallow', 'claim'].map((wickedness) => ({
        what: `10% ${wickedness}: right on two ways (recursive ${percent(gain(wickedness)[0])})`,
        figure: percent(gain(wickedness)[1]),
        goal: 'less than half of the failures of recursive',
        isMet: 1 - gain(wickedness)[1] < (1 - gain(wickedness)[0]) / 2,
      })),
      plots: { right: plot(results) },
    };
  },
};

const plot = (results) => ({
  title: 'Lookups that found the holder',
  data: { values: results },
  mark: { type: 'line', point: true },
  encoding: {
    x: { field: 'share', type: 'quantitative', title: 'peers that swallow or claim, in %' },
    y: { field: 'right', type: 'quantitative', title: 'right', axis: { format: '%' }, scale: { zero: false } },
    color: { field: 'manner', type: 'nominal', title: null },
    strokeDash: { field: 'wickedness', type: 'nominal', title: null },
    shape: { field: 'wickedness', type: 'nominal', title: null },
  },
});
