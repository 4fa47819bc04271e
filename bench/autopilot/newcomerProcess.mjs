import { Patient } from '../growth/patient.mjs';
import { pause, RealSystem } from '../shared/realSystem.mjs';
import { mean, plotOf } from './loadedSystem.mjs';
import { RealLoad } from './realLoad.mjs';

const [peers, cells, share, clients] = [4, 16, 0.32, 4];
const [minutes, countedMinutes] = [6, 1];

/** Returns the 99th percentile of the clients' latency during `act`, and the result of `act`. */
async function during(patients, act) {
  for (const patient of patients) patient.begin();
  const result = await act();
  const taken = patients.flatMap((patient) => patient.taken).sort((a, b) => a - b);
  return { result, p99Ms: taken[Math.floor(taken.length * 0.99)] };
}

async function run() {
  const system = new RealSystem();
  const load = new RealLoad(system);
  try {
    for (let i = 0; i < peers; i++) await system.add();
    await system.untilCells('three copies of each cell', ({ members }) => members.length === 3, 120_000);
    await system.ask('/hold', 'POST');
    await load.place(cells, true);
    await load.begin(share, 1);
    const patients = Array.from({ length: clients }, (_, index) => new Patient(system, index));
    await pause(20_000);
    const before = await during(patients, () => load.observe(1));
    const { name } = await system.add();
    const off = await during(patients, () => load.observe(countedMinutes));
    await system.ask('/resume', 'POST');
    const on = { result: [], waits: [] };
    for (let i = 0; i < minutes; i++) {
      const { result, p99Ms } = await during(patients, () => load.observe(1));
      on.result.push(...result);
      on.waits.push(p99Ms);
    }
    await Promise.all(patients.map((patient) => patient.end()));
    const all = await system.cells();
    const copies = mean(all.map(({ members }) => members.length));
    const sharesOf = (seen) => seen.map((one) => one.get(name) / mean([...one.values()]));
    return {
      before: before.p99Ms,
      copies,
      off: { ...off, shares: sharesOf(off.result) },
      on: { ...on, shares: sharesOf(on.result) },
    };
  } finally {
    load.end();
    await system.stop();
  }
}

export const experiment = {
  title: 'A fifth real peer joins',
  async run() {
    const { before, copies, off, on } = await run();
    const [early, late] = [on.shares[4], mean(on.shares.slice(-countedMinutes))];
    const atLeast = (what, figure, limit) => ({ what, figure, goal: `≥ ${limit}`, isMet: figure >= limit });
    const [spreading, settled] = [Math.max(...on.waits.slice(0, -countedMinutes)), on.waits.at(-1)];
    const ratio = settled / before;
    const line = (name, { shares }) => shares.map((one, minute) => ({ name, minute, load: 100 * one }));
    return {
      method: `Real processes on one machine, each with a host of its own in its options. ${peers} peers lead as many of ${cells} cells each and use ${share} of a core on average; one more joins, to which no client turns. Load is the CPU time of a process. The loops are held for ${countedMinutes} minute after that, and then on for ${minutes}. ${clients} more clients measure their waits. The second row shows what a fifth process costs on the same two cores, without any copy.`,
      columns: ['loops', 'load of the newcomer / mean', 'copies of each cell', 'p99 of clients, ms'],
      rows: [
        ['held, before it came', 0, 3, before],
        ['held, after that', mean(off.shares), 3, off.p99Ms],
        ['on, the worst minute while copies spread', early, `3 to ${copies}`, spreading],
        ['on, the last minute', late, copies, settled],
      ],
      goals: [
        atLeast('load of the newcomer after 5 minutes / mean', early, 0.55),
        atLeast(`load of the newcomer after ${minutes} minutes / mean`, late, 0.8),
        { what: 'p99 of clients in the last minute / before', figure: ratio, goal: '≤ 1.5', isMet: ratio <= 1.5 },
      ],
      plots: { newcomer: plotOf([...line('held', off), ...line('on', on)], 'load of the newcomer, % of the mean') },
    };
  },
};
