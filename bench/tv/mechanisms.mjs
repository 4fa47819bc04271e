import { Universe } from '../../dist/foundation/world/simulated/index.js';
import { SimulatedAudience } from '../../dist/simulator/video/simulatedAudience.js';

const viewers = 40;
const runs = 5;
/** The access line of the office, in bytes per second. */
const line = { up: 2_500_000, down: 12_500_000 };

const sum = (items, of) => items.reduce((total, one) => total + of(one), 0);

/** Starts an office. Without `hasRing` each viewer counts as a site, so the coordinator assigns all of them. */
function office(seed, options, hasRing = true) {
  const audience = new SimulatedAudience(new Universe({ seed }), options);
  const site = audience.addSite(line);
  for (let i = 0; i < viewers; i++) {
    const watcher = audience.join(site);
    if (!hasRing) watcher.host.network = `viewer${i}`;
    audience.universe.runFor(250);
  }
  audience.universe.runFor(20_000);
  return audience;
}

function crash(audience, share) {
  const { random } = audience.universe;
  for (const one of random.shuffle(audience.watching).slice(0, share * viewers)) audience.leave(one, true);
}

function ring(seed, isOn) {
  const audience = office(seed, {}, isOn);
  const { peers, universe } = audience;
  const before = peers.sent.controlBytes;
  universe.runFor(20_000);
  const control = (peers.sent.controlBytes - before) / 20;
  peers.stopCoordinator();
  crash(audience, 0.2);
  universe.runFor(30_000);
  return [control, audience.copiesIn(20_000)];
}

function broadcast(seed, isOn) {
  const audience = office(seed, { mechanisms: { broadcast: isOn } });
  const [firstMs, delays] = [new Map(), []];
  audience.onSegment = ({ announcement, announcedMs, lastPieceMs }) => {
    if (!firstMs.has(announcement.sequence)) firstMs.set(announcement.sequence, announcedMs);
    delays.push(lastPieceMs - firstMs.get(announcement.sequence));
  };
  const copies = audience.copiesIn(30_000);
  return [delays.sort((a, b) => a - b)[Math.floor(0.99 * delays.length)], copies];
}

function merge(seed, isOn) {
  // Otherwise the coordinator would let one ring feed the other.
  const audience = office(seed, { share: 'site', mechanisms: { merge: isOn } });
  for (const [i, { host }] of audience.watchers.entries()) host.side = i % 2;
  audience.universe.runFor(30_000);
  for (const { host } of audience.watchers) host.side = 0;
  audience.universe.runFor(40_000);
  return [audience.copiesIn(20_000)];
}

function phase(seed, isOn) {
  const audience = office(seed, { mechanisms: { phase: isOn } });
  const stalledMs = () => sum(audience.watching, ({ playback }) => playback.stalledMs);
  crash(audience, 0.2);
  const before = stalledMs();
  const copies = audience.copiesIn(20_000);
  return [stalledMs() - before, copies];
}

const experiments = [
  [
    'relaxed ring',
    ring,
    ['control bytes per second from the peers', 'copies 30 s after 20% crash, without a coordinator'],
  ],
  ['broadcast', broadcast, ['p99 delay of a segment, ms', 'copies']],
  ['merge', merge, ['copies 40 s after a cut of 30 s']],
  ['phase', phase, ['stalled time of all viewers after 20% crash, ms', 'copies in the 20 s after the crash']],
];

function run({ seed }) {
  const rows = experiments.flatMap(([name, measure, figures]) => {
    const [on, off] = [true, false].map((isOn) => Array.from({ length: runs }, (_, i) => measure(seed + i, isOn)));
    return figures.map((figure, i) => [name, figure, ...[on, off].map((all) => sum(all, (one) => one[i]) / runs)]);
  });
  return {
    method:
      `Simulated: ${viewers} viewers of one office watch 664 kb/s. Each figure is the mean of ${runs} seeds. Copies are those that leave the peers. ` +
      'Without the ring, the coordinator assigns the parents of every viewer. Without broadcast, viewers pull only complete segments. Without merge, ' +
      'rings get no introductions and ignore merge proposals. Without phase, a viewer waits equally long before it pulls, whatever the state of its ring.',
    columns: ['mechanism', 'figure', 'on', 'off'],
    rows,
    goals: [],
  };
}

export const experiment = { title: 'Each overlay mechanism, on and off', run };
