import { inOrder, misplaced, RingCluster } from './ringCluster.mjs';

/**
 * One time unit is the delay of every message. It is short compared with the stabilisation rounds, which would
 * otherwise help.
 */
const unitMs = 0.1;
const stabiliseMs = 10_000;
const pointersMs = 30_000;
const runMsMax = 20_000;
const quietUnits = 40;
const mergeKinds = ['detect', 'seekSeam', 'tryMerge', 'goodbye', 'hint', 'adopt', 'adopted', 'ping', 'pong'];
const peersMost = 10_240;
const cases = [
  ...[256, 1_024].flatMap((peers) => [1, 2, 3, 4].map((fanOut) => ({ peers, fanOut, detectors: 1 }))),
  { peers: 4_096, fanOut: 2, detectors: 1 },
  { peers: peersMost, fanOut: 2, detectors: 1 },
  { peers: peersMost, fanOut: 1, detectors: 100 },
  { peers: peersMost, fanOut: 3, detectors: 1 },
];
/** Time units and messages per peer, from a simulation of the published algorithm without components. */
const reproduced = {
  '256/1/1': [150, 7.5],
  '256/2/1': [29, 35],
  '256/3/1': [25, 99],
  '256/4/1': [22, 241],
  '1024/1/1': [462, 8.6],
  '1024/2/1': [41, 40],
  '1024/3/1': [32, 118],
  '1024/4/1': [30, 315],
  '4096/2/1': [48, 48],
  '10240/2/1': [58, 53],
  '10240/3/1': [48, 156],
  '10240/1/100': [225, 11],
};

const said = (heard) => mergeKinds.reduce((sum, kind) => sum + (heard[kind] ?? 0), 0);

/** Builds rings whose pointers have settled, in a network where a message takes one unit. */
function settled(seed, fanOut, sizes) {
  const cluster = new RingCluster(seed, { periods: { stabiliseMs, pointersMs }, merging: { fanOut, everyMs: unitMs } });
  const rings = sizes.map((size) => cluster.found(size));
  do cluster.universe.runFor(stabiliseMs);
  while (rings.some((ring) => misplaced(ring).length > 0));
  cluster.universe.runFor(pointersMs * 1.2);
  cluster.setUnit(unitMs);
  cluster.universe.runFor(1);
  return { cluster, rings };
}

/** Tracks the number of misplaced peers, from their events. */
function watch(cluster) {
  const order = inOrder(cluster.residents);
  const neighbours = new Map(
    order.map(({ self }, i) => [
      self.id,
      [order[(i + order.length - 1) % order.length].self.id, order[(i + 1) % order.length].self.id],
    ]),
  );
  const isWrong = ({ self, place }) => {
    const [before, behind] = neighbours.get(self.id);
    return place.predecessor?.id !== before || place.successor?.id !== behind;
  };
  const wrong = new Set(order.filter(isWrong));
  cluster.onMove = (one) => (isWrong(one) ? wrong.add(one) : wrong.delete(one));
  return wrong;
}

function merged(seed, { peers, fanOut, detectors }) {
  const { cluster, rings } = settled(seed, fanOut, [peers / 2, peers / 2]);
  const wrong = watch(cluster);
  const [startedMs, before] = [cluster.universe.nowMs, said(cluster.heard)];
  for (let i = 0; i < detectors; i++) cluster.random.pick(rings[0]).meet.tell(cluster.random.pick(rings[1]).self);
  cluster.universe.runFor(runMsMax, () => wrong.size === 0);
  const units = (cluster.universe.nowMs - startedMs) / unitMs;
  cluster.universe.runFor(quietUnits * unitMs);
  const messages = (said(cluster.heard) - before) / peers;
  return { units, messages, wrong: wrong.size, cluster };
}

/** After the pointers of the merged ring have settled, one of its peers is mistaken for a peer of another ring. */
function falseAlarm(cluster) {
  cluster.universe.runFor(pointersMs * 1.2);
  const before = said(cluster.heard);
  cluster.random.pick(cluster.residents).meet.tell(cluster.random.pick(cluster.residents).self);
  const [startedMs, last] = [cluster.universe.nowMs, { count: before, atMs: 0 }];
  for (let i = 0; i < quietUnits; i++) {
    cluster.universe.runFor(unitMs);
    const count = said(cluster.heard);
    if (count > last.count) Object.assign(last, { count, atMs: cluster.universe.nowMs });
  }
  return { messages: last.count - before, units: Math.max(0, (last.atMs - startedMs) / unitMs) };
}

export const experiment = {
  title: 'Merging two rings',
  run({ seed }) {
    const measured = [];
    let alarm;
    for (const one of cases) {
      const { cluster, ...figures } = merged(seed, one);
      measured.push({ ...one, ...figures });
      if (one.peers === peersMost && one.fanOut === 3) alarm = falseAlarm(cluster);
    }
    const rows = measured.map(({ peers, fanOut, detectors, units, messages, wrong }) => {
      const [theirUnits, theirMessages] = reproduced[`${peers}/${fanOut}/${detectors}`];
      return [peers, fanOut, detectors, Math.round(units), theirUnits, messages, theirMessages, wrong];
    });
    rows.push([peersMost, 3, 'false alarm', Math.round(alarm.units), 15, `${alarm.messages} in all`, '128 in all', 0]);
    return {
      method: `Two perfect rings with settled pointers have half of the peers each. A detector is a peer that is told of a
peer in the other ring. Each message takes one unit of time. The first unknown peer is looked up at once, and
further ones together a unit later. Time runs until all successors and predecessors are correct. All messages
of the merge count, including acknowledgements and goodbyes. "Theirs" is a minimal simulation of the published
algorithm (Shafaat, Ghodsi and Haridi 2009), in which peers adopt neighbours that they have never heard from.
A merge of 10,240 peers with fan-out 1 and one detector takes thousands of units in both, and is left out.`,
      columns: ['peers', 'fan-out', 'detectors', 'units', 'theirs', 'messages a peer', 'theirs', 'misplaced'],
      rows,
      goals: goalsOf(measured, alarm),
      plots: { time: timePlot(measured) },
    };
  },
};

function goalsOf(measured, alarm) {
  const limits = [
    [2, 1, 58, 53],
    [1, 100, 225, 11],
  ];
  const goals = limits.map(([fanOut, detectors, units, messages]) => {
    const ours = measured.find(
      (one) => one.peers === peersMost && one.fanOut === fanOut && one.detectors === detectors,
    );
    return {
      what: `10,240 peers, fan-out ${fanOut}, ${detectors} detector${detectors > 1 ? 's' : ''}`,
      figure: `${Math.round(ours.units)} units, ${ours.messages.toFixed(1)} messages a peer`,
      goal: `at most ${units} and ${messages}`,
      isMet: ours.wrong === 0 && Math.round(ours.units) <= units && ours.messages <= messages,
    };
  });
  const isMet = alarm.messages <= 128;
  goals.push({
    what: 'false alarm, fan-out 3',
    figure: `${alarm.messages} messages`,
    goal: 'at most 128 in all',
    isMet,
  });
  return goals;
}

function timePlot(measured) {
  const single = measured.filter(({ detectors }) => detectors === 1);
  return {
    title: 'Time to merge two rings',
    data: { values: single.map(({ peers, fanOut, units }) => ({ peers, 'fan-out': `F = ${fanOut}`, units })) },
    mark: { type: 'line', point: true },
    encoding: {
      x: { field: 'peers', type: 'quantitative', scale: { type: 'log', base: 2 } },
      y: { field: 'units', type: 'quantitative', scale: { type: 'log' }, title: 'units of time' },
      color: { field: 'fan-out', type: 'nominal', title: null },
    },
  };
}
