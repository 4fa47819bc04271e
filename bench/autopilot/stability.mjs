import { imbalance, LoadedSystem, mean } from './loadedSystem.mjs';

export const keys = 5_000;
const returnMs = 600_000;
const pollMs = 500;

/** Draws one of `count` neighbouring keys. */
export const among = (from, count) => (random) => from + Math.floor(random.fraction() * count);
/** Draws by `first` with this probability, else by `second`. */
export const mixed = (share, first, second) => (random, at) => (random.chance(share) ? first : second)(random, at);

/** Counts the membership changes of the cells, from the reports of the leaders. */
class MemberWatch {
  moves = 0;
  movesBack = 0;
  /** Changes that left a cell with fewer members than before, and fewer than the target. */
  drops = 0;
  splitsAndMerges = 0;
  #cells = new Map();
  #leftMs = new Map();

  constructor({ subject }, target) {
    const poll = () => {
      for (const cell of subject.allLeaders()) this.#see(cell, target, subject.nowMs);
      subject.after(pollMs, poll);
    };
    poll();
  }

  #see({ cell, to, members }, target, nowMs) {
    const ids = members.map(({ id }) => id);
    const before = this.#cells.get(cell) ?? { to, ids };
    this.#cells.set(cell, { to, ids });
    if (to !== before.to) this.splitsAndMerges++;
    if (ids.length < Math.min(before.ids.length, target)) this.drops++;
    if (ids.length !== before.ids.length) return;
    for (const id of before.ids) if (!ids.includes(id)) this.#leftMs.set(`${cell} ${id}`, nowMs);
    for (const id of ids.filter((one) => !before.ids.includes(one))) {
      this.moves++;
      if (nowMs - (this.#leftMs.get(`${cell} ${id}`) ?? -returnMs) < returnMs) this.movesBack++;
    }
  }
}

function runSeed({ minutes, settledFrom = 0, target = 3, size = {}, policy = {}, onMinute }, seed) {
  const system = new LoadedSystem({ seed, peers: 5, keys, isOn: true, costFactor: 5_000, ...size });
  system.setPolicy(policy);
  const watch = new MemberWatch(system, target);
  const loads = system.run(minutes, (minute) => onMinute(system, minute));
  return { seed, ...watch, busiest: imbalance(loads.slice(settledFrom)), failed: system.failed };
}

/**
 * An experiment on five peers, once for each seed: do the loops keep the replicas, and leave them where they put them?
 * `onMinute` makes the load and the faults. `target`: the number of replicas. The balance counts from the minute
 * `settledFrom` on, and is a goal if there is a `busiestMax`.
 */
export function stabilityExperiment({ title, method, busiestMax, ...load }) {
  const run = ({ seed, seeds }) => {
    const runs = Array.from({ length: seeds }, (_, i) => runSeed(load, seed + i));
    const total = (name) => runs.reduce((sum, one) => sum + one[name], 0);
    const back = total('movesBack') / Math.max(1, total('moves'));
    const busiest = mean(runs.map((one) => one.busiest));
    const balance = {
      what: 'busiest peer / mean',
      figure: busiest,
      goal: `≤ ${busiestMax}`,
      isMet: busiest <= busiestMax,
    };
    return {
      method: `${method} ${load.minutes} minutes for each seed.`,
      columns: ['seed', 'drops', 'moves', 'moves back', 'splits and merges', 'busiest / mean', 'failed commands'],
      rows: runs.map((one) => [
        String(one.seed),
        one.drops,
        one.moves,
        one.movesBack,
        one.splitsAndMerges,
        one.busiest,
        one.failed,
      ]),
      goals: [
        {
          what: 'drops of a cell below its replica target',
          figure: total('drops'),
          goal: '0',
          isMet: total('drops') === 0,
        },
        {
          what: 'share of moved replicas that are back within ten minutes',
          figure: back,
          goal: '≤ 0.1',
          isMet: back <= 0.1,
        },
        ...(busiestMax === undefined ? [] : [balance]),
      ],
    };
  };
  return { title, run };
}
