import { churn, meterBytes } from './churn.mjs';
import { RoutedCluster } from './routedCluster.mjs';

const peers = 200;
const arities = [2, 4, 8, 16];
const lifetimesMs = [30 * 60_000, 10 * 60_000, 4 * 60_000];
const churnMs = 60_000;
const lookupsPerSecond = 20;

function measured(seed, arity, lifetimeMs) {
  const cluster = new ArityCluster({ seed, arity });
  cluster.grow(peers);
  cluster.universe.runFor(20_000);
  const meter = meterBytes(cluster);
  const startMs = cluster.universe.nowMs;
  const { sent, right, wrong } = churn(cluster, { lifetimeMs, forMs: churnMs, lookupsPerSecond, overlaps: () => 0 });
  const bytes = meter.bytes / peers / ((cluster.universe.nowMs - startMs) / 1_000);
  const { hops } = cluster.lookups(1_000, 5_000);
  return { arity, lifetimeMs, bytes, hops, right: right / sent, wrong: wrong / sent };
}

class ArityCluster extends RoutedCluster {
  #arity;

  constructor({ seed, arity }) {
    super({ seed });
    this.#arity = arity;
  }

  add(contact) {
    const resident = super.add(contact);
    resident.peer.attributes.arity.set(this.#arity);
    return resident;
  }
}

export const experiment = {
  title: 'Arity under churn',
  run: ({ seed }) => {
    const results = lifetimesMs.flatMap((lifetimeMs) => arities.map((arity) => measured(seed, arity, lifetimeMs)));
    const percent = (part) => `${(part * 100).toFixed(1)}%`;
    const of = (arity, lifetimeMs) => results.find((one) => one.arity === arity && one.lifetimeMs === lifetimeMs);
    const spread = arities.map((arity) => of(arity, lifetimesMs[0]).right - of(arity, lifetimesMs.at(-1)).right);
    return {
      method: `${peers} simulated peers with mean lifetimes of ${lifetimesMs.map((lifetimeMs) => lifetimeMs / 60_000).join(', ')} minutes join and leave for ${churnMs / 1_000} s. All use the same arity, and ${lookupsPerSecond}
keys are looked up per second. Pointers are refreshed every 5 s, and neighbours every second. Bytes include
all frames, also of lookups, and 40 B each for IP and TCP. Hops are measured directly after the churn.
Adapting the arity to churn would help only if the best arity depended on the lifetime.`,
      columns: ['lives, min', 'k', 'B/s a peer', 'hops', 'right', 'wrong'],
      rows: results.map(({ arity, lifetimeMs, bytes, hops, right, wrong }) => [
        lifetimeMs / 60_000,
        arity,
        bytes,
        hops,
        percent(right),
        percent(wrong),
      ]),
      goals: [
        {
          what: 'correct lookups lost to short lifetimes: minimum and maximum over all arities',
          figure: `${percent(Math.min(...spread))} and ${percent(Math.max(...spread))}`,
          goal: 'apart by less than 2%: churn does not choose the arity',
          isMet: Math.max(...spread) - Math.min(...spread) < 0.02,
        },
      ],
      plots: {},
    };
  },
};
