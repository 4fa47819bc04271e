import { pause, RealSystem } from '../shared/realSystem.mjs';
import { imbalance, plotOf, points } from './loadedSystem.mjs';
import { LeaderWatch, RealLoad } from './realLoad.mjs';

const [peers, cells, share, skew] = [5, 20, 0.22, 2];
const [heldMinutes, settlingMinutes, countedMinutes] = [1, 6, 2];

/** Runs first with the loops paused, then with them on. */
async function run() {
  const system = new RealSystem();
  const load = new RealLoad(system);
  try {
    for (let i = 0; i < peers; i++) await system.add();
    await system.untilCells('five copies of each cell', ({ members }) => members.length === peers, 120_000);
    await system.ask('/hold', 'POST');
    await load.place(cells, false);
    await load.begin(share, skew);
    await pause(20_000);
    const off = await load.observe(heldMinutes);
    await system.ask('/resume', 'POST');
    const watch = new LeaderWatch(system);
    const settling = await load.observe(settlingMinutes);
    const on = await load.observe(countedMinutes);
    watch.end();
    return { off, settling, on, watch };
  } finally {
    load.end();
    await system.stop();
  }
}

export const experiment = {
  title: 'Skewed load over five real peers',
  async run() {
    const { off, settling, on, watch } = await run();
    const [before, after] = [imbalance(off), imbalance(on)];
    const hourly = (watch.returns * 60) / (settlingMinutes + countedMinutes);
    const goal = (what, figure, limit) => ({ what, figure, goal: `≤ ${limit}`, isMet: figure <= limit });
    return {
      method: `Real processes on one machine, each with a host of its own in its options. ${peers} peers use ${share} of a core on average. ${cells} cells are all led by the first, as after splits, and most accesses go to few of them. Load is the CPU time of a process. The loops are held for ${heldMinutes} minute and then on for ${settlingMinutes + countedMinutes}, of which the last ${countedMinutes} count.`,
      columns: ['loops', 'busiest / mean', 'changes of leaders', 'returns of leaders'],
      rows: [
        ['held', before, 0, 0],
        ['on', after, watch.changes, watch.returns],
      ],
      goals: [
        goal(`busiest peer / mean after ${settlingMinutes} minutes`, after, 1.3),
        goal('returns of leaders in an hour', hourly, 1),
      ],
      plots: { load: plotOf([...points('held', off), ...points('on', [...settling, ...on])]) },
    };
  },
};
