import { RingCluster } from './ringCluster.mjs';

const peers = 200;
/** The percentage of peers replaced each second: rising, then falling again. */
const rates = [0, 0.5, 1, 2, 4, 8, 16, 8, 4, 2, 1, 0.5, 0];
const stepMs = 60_000;
/** A step is measured only over its second part, once the effect of the previous rate has worn off. */
const settleMs = 20_000;
const pollMs = 250;
const spares = 400;
const calmMs = 60_000;
const phases = ['solid', 'liquid1', 'liquid2', 'liquid3', 'gas'];

/**
 * One peer disappears without notice, and another joins at a new position, on a host that no peer expects anything from
 * any more.
 */
function replaceOne(cluster, ended) {
  const alive = cluster.residents.filter(({ host }) => host.isRunning);
  const gone = cluster.random.pick(alive);
  gone.host.kill();
  ended.push(gone);
  const placed = alive.filter(({ host, place }) => host.isRunning && place?.successor !== undefined);
  if (ended.length > spares) cluster.renew(ended.shift(), cluster.random.pick(placed));
  else cluster.add(cluster.random.pick(placed));
}

/** If a peer's contact died before the peer had a position, its program gives it another contact. */
function showOthersIn(cluster) {
  const { hosts } = cluster.universe;
  const alive = cluster.residents.filter(({ host }) => host.isRunning);
  const placed = alive.filter(({ place }) => place?.successor !== undefined);
  for (const one of alive) {
    const isLost = one.place?.successor === undefined && !hosts.get(one.contact?.split(':')[0])?.isRunning;
    if (!isLost) continue;
    one.host.kill();
    cluster.renew(one, cluster.random.pick(placed));
  }
}

function shares(cluster) {
  const alive = cluster.residents.filter(({ host }) => host.isRunning);
  return Object.fromEntries(
    phases.map((phase) => [phase, alive.filter((one) => one.phase === phase).length / alive.length]),
  );
}

/** Measures over one step how often peers change their phase, and the share of peers in each phase. */
function step(cluster, rate, samples, ended) {
  const { universe } = cluster;
  const endMs = universe.nowMs + stepMs;
  const churn = () => {
    const pauseMs = (-Math.log(1 - cluster.random.fraction()) * 1_000) / ((rate * peers) / 100);
    if (universe.nowMs + pauseMs < endMs) {
      universe.after(pauseMs, () => {
        replaceOne(cluster, ended);
        churn();
      });
    }
  };
  if (rate > 0) churn();
  let sum = 0;
  let count = 0;
  const fromMs = universe.nowMs + settleMs;
  while (universe.nowMs < endMs - 1) {
    universe.runFor(pollMs);
    showOthersIn(cluster);
    const now = shares(cluster);
    for (const phase of phases) samples.push({ s: universe.nowMs / 1_000, phase, share: now[phase] });
    if (universe.nowMs < fromMs) continue;
    sum += 1 - now.solid;
    count++;
  }
  return sum / count;
}

/**
 * The area between the rising and the falling curve, relative to the area below both: 0 if only the current churn
 * matters.
 */
function hysteresis(steps) {
  const half = (steps.length - 1) / 2;
  let [between, below] = [0, 0];
  for (let i = 1; i <= half; i++) {
    const width = rates[i] - rates[i - 1];
    const [up, down] = [steps[i], steps[steps.length - 1 - i]];
    between += Math.abs(up - down) * width;
    below += ((up + down) / 2) * width;
  }
  return between / below;
}

export const experiment = {
  title: 'Phases under churn that rises and falls',
  run({ seed }) {
    const cluster = new RingCluster(seed, { periods: undefined });
    cluster.found(peers);
    cluster.universe.runFor(30_000);
    const samples = [];
    const ended = [];
    const steps = rates.map((rate) => step(cluster, rate, samples, ended));
    const startedMs = cluster.universe.nowMs;
    const isSolid = () => shares(cluster).solid === 1;
    while (!isSolid() && cluster.universe.nowMs - startedMs < calmMs) {
      cluster.universe.runFor(pollMs);
      showOthersIn(cluster);
    }
    const toSolid = stepMs + (cluster.universe.nowMs - startedMs);
    const area = hysteresis(steps);
    const half = (rates.length - 1) / 2;
    return {
      method: `In a ring of ${peers} peers, the given percentage is replaced each second: one peer crashes, and another joins
elsewhere. The rate rises and falls in steps of ${stepMs / 1_000} s. The share of peers that are not solid is the mean of the
last ${(stepMs - settleMs) / 1_000} s of a step. A joining peer counts as gas until it has a position, and gets another contact if its
first one dies. Hysteresis is the area between the rising and the falling curve, divided by the area below
their mean. The plots of Paul, Van Roy and Vlassov (2016) were not available, so the goal is ours.`,
      columns: ['replaced a second, %', 'not solid on the way up', 'on the way down'],
      rows: rates.slice(0, half + 1).map((rate, i) => [rate, steps[i], steps[rates.length - 1 - i]]),
      goals: [
        {
          what: 'all solid again after the stress',
          figure: isSolid()
            ? `all, within ${Math.round(toSolid / 1_000)} s of the last replacement`
            : `${Math.round(shares(cluster).solid * 100)}%`,
          goal: 'all',
          isMet: isSolid(),
        },
        { what: 'hysteresis area', figure: `${(area * 100).toFixed(1)}%`, goal: 'below 5%', isMet: area < 0.05 },
      ],
      plots: { time: timePlot(samples), hysteresis: ramp(steps) },
    };
  },
};

function timePlot(samples) {
  return {
    title: 'Phases of the peers while churn rises and falls',
    data: { values: samples.filter((_, i) => i % (phases.length * 4) < phases.length) },
    mark: 'area',
    encoding: {
      x: { field: 's', type: 'quantitative', title: 'simulated seconds' },
      y: {
        field: 'share',
        type: 'quantitative',
        stack: 'zero',
        title: 'share of the peers',
        scale: { domain: [0, 1] },
      },
      color: { field: 'phase', type: 'nominal', sort: phases, title: null },
    },
  };
}

function ramp(steps) {
  const half = (rates.length - 1) / 2;
  const values = steps.map((share, i) => ({ rate: rates[i], share, way: i <= half ? 'up' : 'down', i }));
  values.push({ ...values[half], way: 'down' });
  return {
    title: 'Not solid, by churn',
    data: { values },
    mark: { type: 'line', point: true },
    encoding: {
      x: { field: 'rate', type: 'quantitative', title: 'peers replaced a second, %' },
      y: { field: 'share', type: 'quantitative', title: 'share that is not solid' },
      color: { field: 'way', type: 'nominal', title: null },
      order: { field: 'i' },
    },
  };
}
