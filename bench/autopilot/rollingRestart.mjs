import { pause, RealSystem } from '../shared/realSystem.mjs';
import { imbalance, plotOf } from './loadedSystem.mjs';
import { LeaderWatch, RealLoad } from './realLoad.mjs';

const [peers, cells, share] = [5, 10, 0.22];
const awayMs = 20_000;
const [calmMinutes, countedMinutes] = [3, 1];

async function restart(system, load) {
  for (const peer of system.peers) {
    load.leave(peer);
    await peer.stop();
    await pause(awayMs);
    await system.start(peer);
    load.use(peer);
  }
}

async function run(isOn) {
  const system = new RealSystem();
  const load = new RealLoad(system);
  try {
    for (let i = 0; i < peers; i++) await system.add();
    await system.untilCells('five copies of each cell', ({ members }) => members.length === peers, 120_000);
    await load.place(cells, true);
    if (!isOn) await system.ask('/hold', 'POST');
    await load.begin(share, 1);
    const watch = new LeaderWatch(system);
    await restart(system, load);
    const most = watch.most;
    if (isOn) await pause(calmMinutes * 60_000);
    const high = imbalance(await load.observe(countedMinutes));
    watch.end();
    const moves = (await system.ask('/decisions?limit=1000')).filter(({ action }) => action.kind === 'move').length;
    return { most, moves, high, highest: watch.highest };
  } finally {
    load.end();
    await system.stop();
  }
}

/** Every tenth poll is enough for a plot. */
const line = (name, { highest }) =>
  highest.flatMap((load, sample) => (sample % 10 === 0 ? [{ name, minute: sample / 60, load }] : []));

export const experiment = {
  title: 'A rolling restart of real peers',
  async run() {
    const [off, on] = [await run(false), await run(true)];
    const row = (name, one) => [name, one.most, one.moves, one.high];
    const goal = (what, figure, limit) => ({ what, figure, goal: `≤ ${limit}`, isMet: figure <= limit });
    return {
      method: `Real processes on one machine, each with a host of its own in its options. ${peers} peers use ${share} of a core on average and lead as many of ${cells} cells each. Each is stopped and started again after ${awayMs / 1_000} s, one after the other; its clients come back with it. With the loops held load is measured right after that, else ${calmMinutes} minutes later.`,
      columns: ['loops', 'changes of leaders, most of a cell', 'copies moved', 'busiest / mean'],
      rows: [row('held', off), row('on', on)],
      goals: [
        goal('changes of leaders of any cell during the restarts', on.most, 2),
        goal('copies moved', on.moves, 0),
        goal(`busiest peer / mean ${calmMinutes} minutes later`, on.high, 1.3),
      ],
      plots: {
        leads: plotOf([...line('held', off), ...line('on', on)], 'cells that the peer with most of them leads'),
      },
    };
  },
};
