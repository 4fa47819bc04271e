import { frameBytes, MessageCursor } from '../../dist/foundation/world/index.js';
import { churn } from './churn.mjs';
import { RoutedCluster } from './routedCluster.mjs';

const peers = 500;
/** Gives 500 peers as many joins and departures per second as 10,000 peers with a lifetime of an hour. */
const lifetimeMs = 3 * 60_000;
/** Long enough for views to be compared; a ring with pointers does the same every few seconds. */
const periodsOfView = { settleMs: 120_000, churnMs: 180_000 };
const periodsOfPointers = { settleMs: 40_000, churnMs: 60_000 };
const lowerBoundKbits = 1.8;
const tcpBytes = 40;

/** The purpose of each ring message, by its tag. */
const purposes = new Map([
  [43, 'news'],
  [44, 'fetching the view'],
  [45, 'fetching the view'],
  [46, 'comparing views'],
  [47, 'comparing views'],
  [10, 'stabilising'],
  [11, 'stabilising'],
  [14, 'pointers'],
  [15, 'pointers'],
  [12, 'lookups'],
  [13, 'lookups'],
]);

/** Counts bytes by purpose. Each message includes its share of the frame, IP and TCP headers. */
function meter(cluster) {
  const { network } = cluster.universe;
  const bytes = new Map([...new Set(purposes.values()), 'joining and leaving'].map((purpose) => [purpose, 0]));
  const transmit = network.transmit.bind(network);
  network.transmit = (from, to, frame) => {
    const said = messagesOf(frame);
    const inside = said.reduce((sum, { length }) => sum + length, 0);
    const header = (frameBytes(frame) - inside + tcpBytes) / said.length;
    for (const { kind, length } of said) {
      const purpose = purposes.get(kind) ?? 'joining and leaving';
      bytes.set(purpose, bytes.get(purpose) + length + header);
    }
    transmit(from, to, frame);
  };
  return bytes;
}

/** Parses a frame into the first byte of each message, which identifies its kind, and the message's length. */
function messagesOf({ bytes, at, end }) {
  const cursor = new MessageCursor(bytes, at, end);
  const said = [];
  while (cursor.next()) said.push({ kind: bytes[cursor.at], length: cursor.end - cursor.at });
  return said;
}

class OneHopCluster extends RoutedCluster {
  estimate = 0;

  add(contact) {
    const resident = super.add(contact);
    resident.peer.attributes.peersEstimated.set(this.estimate);
    return resident;
  }

  setEstimate(estimate) {
    this.estimate = estimate;
    for (const { peer } of this.alive) peer.attributes.peersEstimated.set(estimate);
  }
}

function measured(seed, estimate, { settleMs, churnMs }) {
  const cluster = new OneHopCluster({ seed, periods: { stabiliseMs: 5_000, pointersMs: 5_000 } });
  cluster.grow(peers);
  cluster.setEstimate(estimate);
  cluster.universe.runFor(settleMs);
  const quiet = cluster.lookups(2_000, 5_000);
  const bytes = meter(cluster);
  const startMs = cluster.universe.nowMs;
  const churned = churn(cluster, { lifetimeMs, forMs: churnMs, lookupsPerSecond: 20, overlaps: () => 0 });
  const seconds = (cluster.universe.nowMs - startMs) / 1_000;
  const kbits = new Map([...bytes].map(([purpose, sum]) => [purpose, (sum * 8) / 1_000 / peers / seconds]));
  const after = cluster.lookups(2_000, 15_000);
  return { quiet, churned, after, kbits };
}

export const experiment = {
  title: 'One hop: a full view, and what it costs',
  run: ({ seed }) => {
    const full = measured(seed, peers, periodsOfView);
    const pointers = measured(seed, 0, periodsOfPointers);
    const view = ['news', 'fetching the view', 'comparing views'];
    const viewKbits = view.reduce((sum, purpose) => sum + full.kbits.get(purpose), 0);
    const total = ({ kbits }) => [...kbits.values()].reduce((sum, one) => sum + one, 0);
    const rows = [...full.kbits.keys()].map((purpose) => [
      purpose,
      full.kbits.get(purpose),
      pointers.kbits.get(purpose),
    ]);
    const hops = ({ quiet, after }) => [quiet.hops, after.hops];
    return {
      method: `${peers.toLocaleString('en')} simulated peers have a mean lifetime of ${lifetimeMs / 60_000} minutes. That gives 5.6 joins and leaves per second, as with
10,000 peers that live for an hour. The lower bound for that rate is ${lowerBoundKbits} kbit/s (40 B per event, received
once).

The run is scaled down, because 10,000 full views do not fit into the memory of one machine. Updates are sent
every 2.5 s, the interval for the full size. A new peer fetches a twentieth of the table, twenty times as
often. Updates travel 9 steps instead of 14, so a few of the rarest messages are missing. Hops after churn are
higher: in the 8 s that an update takes, one peer in 11 changes, against one in 200 at full size.

Bytes are those that a peer sends in ${periodsOfView.churnMs / 1_000} s of churn (${periodsOfPointers.churnMs / 1_000} s with pointers), with frame headers and 40 B each for
IP and TCP. The baseline is the same ring with pointers of arity 4, refreshed every 5 s. Both stabilise every
5 s, and look up 20 keys per second.`,
      columns: ['kbit/s a peer', 'full view', 'pointers'],
      rows: [
        ...rows,
        ['all', total(full), total(pointers)],
        ['hops before the churn', hops(full)[0], hops(pointers)[0]],
        ['hops right after it', hops(full)[1], hops(pointers)[1]],
        [
          'right, of lookups during churn',
          `${full.churned.right} of ${full.churned.sent}`,
          `${pointers.churned.right} of ${pointers.churned.sent}`,
        ],
      ],
      goals: [
        {
          what: 'kbit/s for the full view: news, fetching, comparing',
          figure: viewKbits.toFixed(2),
          goal: `below ${2 * lowerBoundKbits} (floor ${lowerBoundKbits})`,
          isMet: viewKbits < 2 * lowerBoundKbits,
        },
        {
          what: 'kbit/s for everything, stabilising and lookups too',
          figure: total(full).toFixed(2),
          goal: `below ${2 * lowerBoundKbits}`,
          isMet: total(full) < 2 * lowerBoundKbits,
        },
        {
          what: 'hops of a lookup before the churn',
          figure: full.quiet.hops.toFixed(3),
          goal: '1',
          isMet: full.quiet.hops <= 1,
        },
      ],
      plots: { bytes: plot(full, pointers) },
    };
  },
};

const plot = (full, pointers) => ({
  title: 'What a peer sends, by what it is for',
  data: {
    values: [
      ['full view', full],
      ['pointers', pointers],
    ].flatMap(([ring, { kbits }]) => [...kbits].map(([purpose, kbit]) => ({ ring, purpose, kbit }))),
  },
  mark: 'bar',
  encoding: {
    y: { field: 'ring', type: 'nominal', title: null },
    x: { field: 'kbit', type: 'quantitative', title: 'kbit/s a peer' },
    color: { field: 'purpose', type: 'nominal', title: null },
  },
});
