import { Gossipers } from './gossipers.mjs';

const count = 10_000;
const cycleMs = 1_000;
/** An epoch has 30 cycles; some have passed when the last peer begins it, and the first one ends it for all. */
const lastCycle = 25;
const pollMs = 20;
const figures = { 10: 0.0024, 15: 0.00011 };

/** Returns the mean and the deviation of all estimates, relative to the correct number. */
function spreadOf(peers, right) {
  const estimates = peers.map(({ estimate }) => estimate.peers / right);
  const mean = estimates.reduce((sum, one) => sum + one, 0) / estimates.length;
  const variance = estimates.reduce((sum, one) => sum + (one - mean) ** 2, 0) / estimates.length;
  return { bias: Math.abs(mean - 1), spread: Math.sqrt(variance) };
}

const percent = (part) => `${(part * 100).toPrecision(2)}%`;

/** Builds peers that have all just begun their second epoch. The first one began before anything was reported. */
function begun(seed) {
  const cluster = new Gossipers({ seed, count, parts: ['averages'], periods: { sampleMs: 5_000 } });
  cluster.universe.runFor(1);
  cluster.reportGaps();
  untilEpoch(cluster, 2);
  return cluster;
}

/** Runs until all peers have begun an epoch. */
function untilEpoch(cluster, epoch) {
  while (!cluster.alive.every(({ estimate }) => estimate?.epoch >= epoch)) cluster.universe.runFor(pollMs);
}

function undisturbed(seed) {
  const cluster = begun(seed);
  const beganMs = cluster.universe.nowMs;
  const points = [];
  for (let cycle = 1; cycle <= 20; cycle++) {
    cluster.universe.run(beganMs + cycle * cycleMs);
    points.push({ cycle, ...spreadOf(cluster.all, count) });
  }
  return points;
}

/**
 * Half of the peers crash at one cycle of the epoch. Returns the estimates at its end, and at the end of the next one.
 */
function halved(seed, cycle) {
  const cluster = begun(seed);
  const beganMs = cluster.universe.nowMs;
  cluster.universe.run(beganMs + cycle * cycleMs);
  for (const { host } of cluster.universe.random.shuffle(cluster.all).slice(0, count / 2)) host.crash();
  cluster.reportGaps();
  cluster.universe.run(beganMs + lastCycle * cycleMs);
  const atEnd = spreadOf(cluster.alive, count);
  untilEpoch(cluster, 3);
  cluster.universe.runFor(lastCycle * cycleMs);
  return { cycle, atEnd, next: spreadOf(cluster.alive, count / 2) };
}

export const experiment = {
  title: 'How many peers there are, by gossip',
  run({ seed }) {
    const points = undisturbed(seed);
    const at = (cycle) => points.find((point) => point.cycle === cycle);
    const kills = [5].map((cycle) => halved(seed, cycle));
    const worst = Math.max(...kills.map(({ atEnd }) => atEnd.bias));
    const nextBias = Math.max(...kills.map(({ next }) => next.bias));
    return {
      method: `${count.toLocaleString('en')} peers average the gaps between their positions by push and pull, with one exchange per cycle of 1 s.
Partners come from Cyclon samples, and frames take 0.2 to 2 ms. Cycles count from the moment when all peers
have begun the epoch. Spread is the deviation of the estimates, and bias is the error of their mean. In the
second part half of the peers crash during an epoch, and the survivors report their new gaps.`,
      columns: ['case', 'bias', 'spread'],
      rows: [
        ...[1, 5, 10, 15, 20].map((cycle) => [
          `after ${cycle} cycles`,
          percent(at(cycle).bias),
          percent(at(cycle).spread),
        ]),
        ...kills.flatMap(({ cycle, atEnd, next }) => [
          [
            `half killed at cycle ${cycle}: end of the epoch, beside the old number`,
            percent(atEnd.bias),
            percent(atEnd.spread),
          ],
          [
            `half killed at cycle ${cycle}: end of the next epoch, beside the new one`,
            percent(next.bias),
            percent(next.spread),
          ],
        ]),
      ],
      goals: [
        ...[10, 15].map((cycle) => ({
          what: `size estimate, spread at ${cycle} cycles`,
          figure: percent(at(cycle).spread),
          goal: `${percent(figures[cycle])} (reproduced)`,
          isMet: at(cycle).spread <= figures[cycle],
        })),
        {
          what: 'half of the peers killed: bias beside the old number',
          figure: percent(worst),
          goal: '0.16% (reproduced)',
          isMet: worst <= 0.0016,
        },
        {
          what: 'half of the peers killed: bias one epoch later',
          figure: percent(nextBias),
          goal: 'right (0.1%)',
          isMet: nextBias <= 0.001,
        },
      ],
      plots: {
        spread: {
          title: 'Spread of the size estimates of 10,000 peers',
          data: { values: points },
          mark: { type: 'line', point: true },
          encoding: {
            x: { field: 'cycle', type: 'quantitative', title: 'cycles of the epoch' },
            y: { field: 'spread', type: 'quantitative', scale: { type: 'log' }, title: 'deviation, as a part' },
          },
        },
      },
    };
  },
};
