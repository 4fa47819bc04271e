import { ChordCluster, overlapping } from './chordCluster.mjs';
import { churn, meterBytes } from './churn.mjs';
import { RoutedCluster } from './routedCluster.mjs';

const rates = [5, 6, 7, 8];
const settledPeers = 10_000;
const settledJoins = 120;
const grownPeers = 1_000;
const gapsMs = [10, 1, 0.1];
const churningPeers = 300;
const lifetimesMs = [10 * 60_000, 2 * 60_000];
const churnMs = 60_000;

/** Peers join a large stable ring, one after the other. All peers stabilise once per given number of joins. */
function settled(seed, rate) {
  const cluster = new ChordCluster({ seed });
  cluster.settle(settledPeers - settledJoins);
  const seen = [];
  for (let i = 1; i <= settledJoins; i++) {
    cluster.add(cluster.random.pick(cluster.residents).self.address);
    cluster.universe.runFor(20);
    if (i % rate !== 0) continue;
    seen.push(cluster.overlapsBySuccessor());
    cluster.stabiliseAll();
  }
  const [most, frames] = [Math.max(...seen), cluster.universe.network.framesSent];
  const each = `a settled ring of ${settledPeers.toLocaleString('en')}, each join ends first`;
  return { each, rate, most, last: '', frames };
}

/**
 * A ring grows from one peer, without waiting for joins to finish. Lookups of joining peers follow successors, and
 * every 64th peer is a contact.
 */
function grown(seed, rate, gapMs) {
  const cluster = new ChordCluster({ seed });
  const contacts = [cluster.add(undefined)];
  let most = 0;
  for (let i = 1; i < grownPeers; i++) {
    cluster.universe.runFor(gapMs);
    const contact = contacts.shift();
    const newcomer = cluster.add(contact.self.address);
    contacts.push(contact);
    if (i % 64 === 0) contacts.push(newcomer);
    if (i % rate !== 0) continue;
    if (i % 40 < rate) most = Math.max(most, cluster.overlapsBySuccessor());
    cluster.stabiliseAll();
  }
  cluster.universe.runFor(5_000);
  const { framesSent } = cluster.universe.network;
  const each = `from 1 to ${grownPeers.toLocaleString('en')}, a join every ${gapMs} ms`;
  return { each, rate, gapMs, most, last: cluster.overlapsBySuccessor(), frames: framesSent };
}

/** The relaxed ring with the same joins. It is not driven from outside: it runs on its own timers. */
function relaxed(seed, gapMs) {
  const cluster = new RoutedCluster({ seed });
  const contacts = [cluster.add(undefined)];
  let most = 0;
  for (let i = 1; i < grownPeers; i++) {
    cluster.universe.runFor(gapMs);
    const contact = contacts.shift();
    const newcomer = cluster.add(contact.self.address);
    contacts.push(contact);
    if (i % 64 === 0) contacts.push(newcomer);
    if (i % 10 === 0) most = Math.max(most, relaxedOverlaps(cluster));
  }
  cluster.universe.runFor(5_000);
  const { framesSent } = cluster.universe.network;
  const each = `from 1 to ${grownPeers.toLocaleString('en')}, a join every ${gapMs} ms`;
  return { each, rate: 'relaxed ring', gapMs, most, last: relaxedOverlaps(cluster), frames: framesSent };
}

const relaxedOverlaps = (cluster) =>
  overlapping(
    cluster
      .inOrder()
      .filter(({ place }) => place?.predecessor !== undefined)
      .map(({ self, place }) => ({ self, predecessor: place.predecessor })),
  );

/** Both rings under the same churn, each peer stabilising once a second; all bytes are counted. */
function churned(seed, lifetimeMs) {
  const chord = new ChordCluster({ seed });
  chord.settle(churningPeers);
  const tick = () => {
    for (const { stabilise, fixFinger } of chord.alive) {
      stabilise?.tell();
      fixFinger?.tell();
    }
    chord.universe.after(1_000, tick);
  };
  tick();
  const ring = new RoutedCluster({ seed });
  ring.grow(churningPeers);
  ring.universe.runFor(20_000);
  const options = { lifetimeMs, forMs: churnMs, lookupsPerSecond: 10 };
  const run = (name, cluster, overlaps) => {
    const meter = meterBytes(cluster);
    const result = churn(cluster, { ...options, overlaps });
    const seconds = (churnMs + 15_000) / 1_000;
    return { name, lifetimeMs, ...result, bytes: meter.bytes / seconds / churningPeers };
  };
  return [
    run('Chord, by successor', chord, (cluster) => cluster.overlapsBySuccessor()),
    run('relaxed ring', ring, relaxedOverlaps),
  ];
}

export const experiment = {
  title: 'Chord as it was published, beside the relaxed ring',
  run: ({ seed }) => {
    const chord = [
      ...rates.map((rate) => settled(seed, rate)),
      ...gapsMs.flatMap((gapMs) => rates.map((rate) => grown(seed, rate, gapMs))),
    ];
    const ring = gapsMs.map((gapMs) => relaxed(seed, gapMs));
    const churns = lifetimesMs.flatMap((lifetimeMs) => churned(seed, lifetimeMs));
    return described(chord, ring, churns);
  },
};

function described(chord, ring, churns) {
  const worst = Math.max(...chord.map(({ last }) => Number(last)));
  const ringWorst = Math.max(...ring.flatMap(({ most, last }) => [most, last]));
  const churnText = churns.map(
    ({ name, lifetimeMs, overlapping: mean, overlappingMost, bytes, sent, right, wrong }) =>
      `${name}, lives of ${lifetimeMs / 60_000} min: on the average ${mean.toFixed(2)} pairs overlapped (${overlappingMost} at most), \
${bytes.toFixed(0)} B/s a peer, of ${sent} lookups ${right} right and ${wrong} wrong`,
  );
  return {
    method: `Chord (Stoica and others 2001) as components in the same simulated world: \`join\` finds the successor, \`stabilise\` and
\`notify\` do the rest; all peers stabilise once every s joins. A peer overlaps if another points to it and its successor
is not the next peer, as the relaxed ring's authors count: two peers then disagree about a key. First, ${settledJoins} peers
join a settled ring, one after the other. Then a ring grows from one peer with joins every 10, 1 and 0.1 ms, a message takes 0.4 ms on the
average, and joiners are routed over successors, as in the authors' simulator (CiNiSMO). Its joins did not wait for one another
either, in wall-clock time; how many were concurrent is not known, and the published 485 overlapping peers of 10,000 at s = 8 depend on
it: with joins that end before the next begins there are about two for each join since the last round. So we vary it, with
${grownPeers.toLocaleString('en')} peers because Chord's messages grow with the square. For the relaxed ring two peers overlap if both
own a key according to their predecessors. Under churn both stabilise once a second; Chord fixes one finger a second, the relaxed ring refreshes
all pointers every 5 s; bytes are all frames and 40 B each for IP and TCP; lookups of Chord are sent once, ours up to eight times.

${churnText.map((line) => `- ${line}`).join('\n')}`,
    columns: ['ring', 's', 'overlapping, most seen', 'overlapping at the end', 'frames'],
    rows: [...chord, ...ring].map(({ each, rate, most, last, frames }) => [each, rate, most, last, frames]),
    goals: [
      {
        what: 'overlapping peers, relaxed ring, joins only',
        figure: ringWorst,
        goal: '0',
        isMet: ringWorst === 0,
      },
      {
        what: `Chord shows its fault: overlapping peers that stay, of ${grownPeers.toLocaleString('en')} (published: 210 at s = 8)`,
        figure: worst,
        goal: 'hundreds',
        isMet: worst >= 100,
      },
      {
        what: 'overlapping pairs under churn: ours, of those of Chord',
        figure: `${churns[1].overlapping.toFixed(2)} of ${churns[0].overlapping.toFixed(2)}; ${churns[3].overlapping.toFixed(2)} of ${churns[2].overlapping.toFixed(2)}`,
        goal: 'fewer',
        isMet: churns[1].overlapping < churns[0].overlapping && churns[3].overlapping < churns[2].overlapping,
      },
    ],
    plots: { overlaps: plot([...chord, ...ring].filter(({ gapMs }) => gapMs !== undefined)) },
  };
}

const plot = (results) => ({
  title: `Overlapping peers of ${grownPeers.toLocaleString('en')} once all have joined`,
  data: {
    values: results.map(({ rate, gapMs, last }) => ({
      gap: `${gapMs} ms`,
      ring: typeof rate === 'number' ? `Chord, s = ${rate}` : rate,
      last,
    })),
  },
  mark: 'bar',
  encoding: {
    x: {
      field: 'gap',
      type: 'nominal',
      title: 'time between joins',
      sort: gapsMs.map((gapMs) => `${gapMs} ms`),
      axis: { labelAngle: 0 },
    },
    xOffset: { field: 'ring' },
    y: { field: 'last', type: 'quantitative', title: 'overlapping peers' },
    color: { field: 'ring', type: 'nominal', title: null },
  },
});
