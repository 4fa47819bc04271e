import { Universe } from '../../dist/foundation/world/simulated/index.js';
import { SimulatedAudience } from '../../dist/simulator/video/simulatedAudience.js';
import { joinAtHome } from './accessLines.mjs';

const viewers = 1_000;
const replaced = 50;
const waves = 5;

function run({ seed }) {
  const audience = new SimulatedAudience(new Universe({ seed }));
  const { universe } = audience;
  let timesMs = [];
  audience.peers.aroundRound = (round) => {
    const startMs = performance.now();
    round();
    timesMs.push(performance.now() - startMs);
  };
  const rowOf = (phase) => {
    const sorted = timesMs.toSorted((a, b) => a - b);
    timesMs = [];
    return [phase, sorted.length, sorted[sorted.length >> 1], sorted.at(-1)];
  };
  for (let i = 0; i < viewers; i++) universe.after(universe.random.fraction() * 10_000, () => joinAtHome(audience));
  universe.runFor(20_000);
  const rows = [rowOf('all arrive within 10 s')];
  for (let wave = 0; wave < waves; wave++) {
    for (const one of universe.random.shuffle(audience.watching).slice(0, replaced)) {
      audience.leave(one, false);
      joinAtHome(audience);
    }
    universe.runFor(3_000);
  }
  rows.push(rowOf('warm'));
  const figure = Number(rows[1][3].toFixed(1));
  return {
    method: `The real time of the coordinator's rounds for ${viewers.toLocaleString('en')} simulated viewers on real access lines, all four stripes. In the warm phase ${replaced} viewers are replaced at once, every 3 s.`,
    columns: ['phase', 'rounds', 'median ms', 'longest ms'],
    rows,
    goals: [{ what: 'longest warm round, ms', figure, goal: 'at most 100', isMet: figure <= 100 }],
  };
}

export const experiment = { title: 'The time of an auction round', run };
