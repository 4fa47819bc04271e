import { Universe } from '../../dist/foundation/world/simulated/index.js';
import { SimulatedAudience } from '../../dist/simulator/video/simulatedAudience.js';
import { joinAtHome, linesNote } from './accessLines.mjs';

const arrivals = 120;
/** The highest rates of video and audio together, from `encodingPlan.ts`. */
const renditions = [
  { name: 'test picture, 180 lines', kbps: 664 },
  { name: 'default, 360 lines', kbps: 864 },
  { name: 'default, 720 lines', kbps: 2_638 },
];
/** A viewer joins only if its line receives this multiple of the rate. */
const headroom = 1.2;
/** In seconds of simulated time. */
const times = { arrived: 40, window: 100, end: 160 };

function totalsAt(audience, seconds) {
  audience.universe.run(1_000 * seconds);
  const played = audience.watchers.reduce((total, one) => total + one.playedBytes, 0);
  return { origin: audience.peers.sent.bytes, played };
}

function measure(seed, { name, kbps }) {
  const universe = new Universe({ seed });
  const audience = new SimulatedAudience(universe, { bandwidths: [1_000 * kbps] });
  const downMin = (headroom * 1_000 * kbps) / 8;
  for (let i = 0; i < arrivals; i++)
    universe.after((1_000 * times.arrived * i) / arrivals, () => joinAtHome(audience, downMin));

  const from = totalsAt(audience, times.window);
  const to = totalsAt(audience, times.end);

  const saved = 100 * (1 - (to.origin - from.origin) / (to.played - from.played));
  const stalled = audience.watchers.filter((one) => one.playback.longestStallMs > 2_000).length;
  return { name, kbps, viewers: audience.watchers.length, saved, stalled };
}

function run({ seed }) {
  const results = renditions.map((rendition) => measure(seed, rendition));
  return {
    method:
      `Simulated: ${arrivals} viewers, each alone behind a NAT, arrive in ${times.arrived} s and stay. ${linesNote} ` +
      `Only lines that receive ${headroom} times the rate take part, and they lose no packets. ` +
      'Each row holds all viewers at the highest rate of one rendition; a real player can switch to a lower one. ' +
      `Bytes count from second ${times.window} to ${times.end}, and stalls from the start.`,
    columns: ['rendition', 'kb/s', 'viewers', 'origin bytes saved, %', 'viewers that stall longer than 2 s'],
    rows: results.map(({ name, kbps, viewers, saved, stalled }) => [name, kbps, viewers, saved.toFixed(1), stalled]),
    goals: results.map(({ name, stalled }) => ({
      what: `${name}: viewers that stall longer than 2 s`,
      figure: stalled,
      goal: '0',
      isMet: stalled === 0,
    })),
  };
}

export const experiment = { title: 'The default renditions on home lines', run };
