import { isBetween } from '../../dist/foundation/overlay/ring/index.js';
import { RingCluster } from './ringCluster.mjs';

const peers = 10_000;
const everyMs = 5;
/** No stabilisation runs while peers join, so that only the joining is measured. */
const joining = { stabiliseMs: 360_000_000, pointersMs: 120_000 };
/** The join, its answer, the messages from and to the former predecessor, and all messages that hints cause. */
const joinKinds = ['join', 'joinOk', 'newSuccessor', 'goodbye', 'hint', 'adopt', 'adopted', 'goTo', 'vouched'];
const connectivities = [0.9, 0.95, 1];
const suspecting = { peers: 300, pairs: 60, cutMs: 8_000, restMs: 30_000 };
/**
 * Results of a simulation of the paper's algorithm: branches, their mean size, the same mean over all peers, and
 * messages per join.
 */
const reproduced = new Map([
  [0.9, [908, 1.77, 0.172, 4.17]],
  [0.95, [476, 1.58, 0.077, 4.1]],
  [1, [0, 0, 0, 4]],
]);

/** Whether a pair can never communicate. It is derived from the two names, so nothing has to be stored. */
function areApart(seed, connectivity, a, b) {
  let hash = 0x811c9dc5 ^ seed;
  for (const char of a < b ? `${a} ${b}` : `${b} ${a}`) hash = Math.imul(hash ^ char.charCodeAt(0), 0x01000193);
  hash = Math.imul(hash ^ (hash >>> 15), 0x2c1b3c6d);
  hash = Math.imul(hash ^ (hash >>> 12), 0x297a2d39);
  return ((hash ^ (hash >>> 15)) >>> 0) / 2 ** 32 >= connectivity;
}

/** Peers in ring order, with the neighbours of any position. */
class Order {
  peers = [];

  /** Returns the index that a position has or would have. */
  at(id) {
    let [low, high] = [0, this.peers.length];
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (this.peers[middle].self.id < id) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  next(index) {
    return this.peers[(index + this.peers.length) % this.peers.length];
  }
}

const overlap = (one, next) =>
  one !== next && isBetween(next.place?.predecessor?.id ?? one.self.id, one.self.id, next.self.id);

/**
 * Builds a ring that peers join one after the other. Each can reach the holder of its position, and joins through it.
 */
function grown(seed, connectivity) {
  const cluster = new RingCluster(seed, { periods: joining });
  const bound = new Set();
  const apart = (a, b) => areApart(seed, connectivity, a, b) && !bound.has(`${a} ${b}`);
  if (connectivity < 1) cluster.universe.network.setConditions({ apart });
  const order = new Order();
  order.peers.push(cluster.add(undefined));
  let overlapping = 0;
  while (cluster.residents.length < peers) {
    const id = cluster.freshKey();
    const at = order.at(id);
    const holder = order.next(at);
    const joiner = cluster.add(holder, id, ({ host }) => {
      bound.add(`${host.name} ${holder.host.name}`).add(`${holder.host.name} ${host.name}`);
    });
    cluster.universe.runFor(20_000, () => joiner.place?.successor !== undefined);
    cluster.universe.runFor(everyMs);
    order.peers.splice(at, 0, joiner);
    for (const i of [at - 1, at]) if (overlap(order.next(i), order.next(i + 1))) overlapping++;
  }
  return { cluster, order, overlapping };
}

/** The core is the cycle of successors. A chain attached to it by one pointer is a branch. */
function branchesOf(residents) {
  const byId = new Map(residents.map((one) => [one.self.id, one]));
  const follow = (one) => byId.get(one.place.successor.id);
  let one = residents[0];
  for (let i = 0; i < residents.length; i++) one = follow(one);
  const core = new Set();
  while (!core.has(one)) {
    core.add(one);
    one = follow(one);
  }
  const sizes = new Map();
  for (const peer of residents) {
    if (core.has(peer)) continue;
    let last = peer;
    while (!core.has(follow(last))) last = follow(last);
    sizes.set(last, (sizes.get(last) ?? 0) + 1);
  }
  return [...sizes.values()];
}

function joined(seed, connectivity) {
  const { cluster, order, overlapping } = grown(seed, connectivity);
  const sizes = branchesOf(cluster.residents);
  const inBranches = sizes.reduce((sum, size) => sum + size, 0);
  const messages = joinKinds.reduce((sum, kind) => sum + (cluster.said[kind] ?? 0), 0) / peers;
  const figures = { branches: sizes.length, size: sizes.length === 0 ? 0 : inBranches / sizes.length };
  return { connectivity, ...figures, overall: inBranches / peers, messages, overlapping, order };
}

/** Links between neighbours fail for a while in a complete ring, so the affected peers suspect live ones. */
function suspected(seed) {
  const cluster = new RingCluster(seed, { periods: undefined });
  const ring = cluster.found(suspecting.peers);
  cluster.universe.runFor(20_000);
  const order = [...ring].sort((a, b) => (a.self.id < b.self.id ? -1 : 1));
  const overlaps = () => order.filter((one, i) => overlap(one, order[(i + 1) % order.length])).length;
  const chosen = new Set();
  while (chosen.size < suspecting.pairs) chosen.add(cluster.random.below(order.length));
  for (const i of chosen) cluster.universe.network.cut(order[i].host, order[(i + 1) % order.length].host);
  let most = 0;
  const watch = (ms) => {
    for (let spent = 0; spent < ms; spent += 100) {
      cluster.universe.runFor(100);
      most = Math.max(most, overlaps());
    }
  };
  watch(suspecting.cutMs);
  cluster.universe.network.heal();
  watch(suspecting.restMs);
  return { most, left: overlaps() };
}

export const experiment = {
  title: 'Branches of a relaxed ring',
  run({ seed }) {
    const measured = connectivities.map((connectivity) => joined(seed, connectivity));
    const suspicion = suspected(seed);
    return {
      method: `${peers.toLocaleString('en')} peers join in sequence, each directly at the owner of its position, as in the paper. Each pair is
permanently connected with the given probability; a joining peer always reaches that owner. Messages are joins
and hints, delivered or not. A peer is on a branch if the cycle of successors omits it. An overlap is a pair
of neighbours that own the same key, checked after each join. To test false suspicion, ${suspecting.pairs} of ${suspecting.peers} links between
neighbours of a complete ring fail for ${suspecting.cutMs / 1_000} s: at most ${suspicion.most} pairs overlapped meanwhile, and ${suspicion.left} at the end.`,
      columns: [
        'connectivity',
        'branches',
        'theirs',
        'mean size',
        'theirs',
        'over all',
        'theirs',
        'messages a join',
        'theirs',
        'overlaps',
      ],
      rows: measured.map((one) => {
        const [branches, size, overall, messages] = reproduced.get(one.connectivity);
        return [
          one.connectivity,
          ...[one.branches, branches, one.size, size, one.overall, overall, one.messages, messages, one.overlapping],
        ];
      }),
      goals: goalsOf(measured, suspicion),
      plots: { sizes: plot(measured) },
    };
  },
};

function goalsOf(measured, suspicion) {
  const goals = [];
  for (const one of measured) {
    const [branches, size, overall] = reproduced.get(one.connectivity);
    const messagesMost = one.connectivity === 1 ? 4 : 4.15;
    goals.push({
      what: `branches at connectivity ${one.connectivity}`,
      figure: `${one.branches}, of ${one.size.toFixed(2)} peers, ${one.overall.toFixed(3)} over all`,
      goal: `at most ${branches}, ${size}, ${overall}`,
      isMet: one.branches <= branches && one.size <= size && one.overall <= overall,
    });
    goals.push({
      what: `messages a join at connectivity ${one.connectivity}`,
      figure: one.messages.toFixed(2),
      goal: `at most ${messagesMost.toFixed(2)}`,
      isMet: Number(one.messages.toFixed(2)) <= messagesMost,
    });
    goals.push({
      what: `overlaps while peers join at connectivity ${one.connectivity}`,
      figure: one.overlapping,
      goal: 0,
      isMet: one.overlapping === 0,
    });
  }
  const { most, left } = suspicion;
  goals.push({
    what: 'overlaps under false suspicion',
    figure: `${most}, in the end ${left}`,
    goal: 'none lasts',
    isMet: left === 0,
  });
  return goals;
}

function plot(measured) {
  const values = measured.flatMap(({ connectivity, branches }) => [
    { connectivity: String(connectivity), whose: 'ours', branches },
    { connectivity: String(connectivity), whose: 'reproduced', branches: reproduced.get(connectivity)[0] },
  ]);
  return {
    title: 'Branches of a ring of 10,000 peers',
    data: { values },
    mark: 'bar',
    encoding: {
      x: { field: 'connectivity', type: 'nominal', axis: { labelAngle: 0 } },
      xOffset: { field: 'whose' },
      y: { field: 'branches', type: 'quantitative' },
      color: { field: 'whose', type: 'nominal', title: null },
    },
  };
}
