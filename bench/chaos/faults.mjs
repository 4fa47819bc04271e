import { pause } from './cluster.mjs';
import { cutTail, damageMiddle, tearTail } from './journals.mjs';

/** The duration of a fault, in milliseconds. Sometimes it is long enough for an absent peer to count as dead. */
const lastsMs = [300, 6_000];
const longMs = [10_000, 20_000];
const longProbability = 0.15;
/**
 * How long the others continue without a peer before its journal is truncated. By then they have everything that it had
 * acknowledged.
 */
const aheadMs = 4_000;
const tailBytesMax = 20_000;
const fullMs = [2_000, 6_000];
const wholeMsMax = 240_000;
/** Limits for the number of peers as the system shrinks and grows, and for the number of cells. */
const peersMin = 5;
const peersMax = 7;
const cellsMax = 8;
const borders = 'dfhjmoqsu';

function lasting(random) {
  const [from, to] = random.chance(longProbability) ? longMs : lastsMs;
  return pause(random.between(from, to));
}

async function killed(cluster, random, peer) {
  await peer.end('SIGKILL');
  await lasting(random);
  await cluster.start(peer);
}

async function paused(random, peer) {
  peer.pause();
  await lasting(random);
  peer.resume();
}

/** Waits until the system is healthy again. Failure to recover is a violation. */
async function healed(cluster) {
  const ailment = await cluster.untilWhole(wholeMsMax);
  if (ailment !== undefined) throw new Error(`not well again within ${wholeMsMax / 1000} s: ${ailment}`);
}

async function spoilt(cluster, peer, spoil) {
  await peer.end('SIGKILL');
  await spoil(peer.disk.folder);
  await cluster.start(peer);
  await healed(cluster);
}

/**
 * Process faults. Each takes the cluster, a random generator, and peers that no other fault touches meanwhile. `ends`:
 * their processes exit.
 */
export const endings = [
  {
    name: 'kill -9',
    weight: 4,
    peers: 1,
    ends: true,
    inflict: ({ cluster, random, peers: [peer] }) => killed(cluster, random, peer),
  },
  { name: 'SIGSTOP', weight: 4, peers: 1, inflict: ({ random, peers: [peer] }) => paused(random, peer) },
  {
    name: 'SIGSTOP of two',
    weight: 2,
    peers: 2,
    inflict: ({ random, peers }) => Promise.all(peers.map((peer) => paused(random, peer))),
  },
  {
    name: 'kill -9 of two',
    weight: 1,
    peers: 2,
    ends: true,
    inflict: ({ cluster, random, peers }) => Promise.all(peers.map((peer) => killed(cluster, random, peer))),
  },
  {
    name: 'rolling restart',
    weight: 1,
    isAlone: true,
    async inflict({ cluster }) {
      for (const peer of cluster.mortal) {
        await peer.end('SIGTERM');
        await cluster.start(peer);
      }
    },
  },
  {
    name: 'kill -9 of all',
    weight: 1,
    isAlone: true,
    async inflict({ cluster }) {
      const all = cluster.mortal;
      await Promise.all(all.map((peer) => peer.end('SIGKILL')));
      await Promise.all(all.map((peer) => cluster.start(peer)));
    },
  },
];

function hostsOf(cluster, random) {
  return random.shuffle(cluster.peers.map(({ host }) => host));
}

async function cut(cluster, random, act) {
  act(cluster.network);
  await lasting(random);
  cluster.network.heal();
}

/** Link faults; they need network namespaces. */
export const links = [
  {
    name: 'one-way cut',
    weight: 3,
    inflict({ cluster, random }) {
      const [from, to] = hostsOf(cluster, random);
      return cut(cluster, random, (network) => network.cutOneWay(from, to));
    },
  },
  {
    name: 'two halves',
    weight: 3,
    inflict({ cluster, random }) {
      const hosts = hostsOf(cluster, random);
      const at = random.between(1, hosts.length - 1);
      return cut(cluster, random, (network) => network.cutGroups([hosts.slice(0, at), hosts.slice(at)]));
    },
  },
  {
    name: 'a bridge',
    weight: 2,
    inflict({ cluster, random }) {
      const [, ...hosts] = hostsOf(cluster, random);
      const at = random.between(1, hosts.length - 1);
      return cut(cluster, random, (network) => network.cutGroups([hosts.slice(0, at), hosts.slice(at)]));
    },
  },
  {
    name: 'deaf peer',
    weight: 2,
    inflict({ cluster, random }) {
      const [deaf, ...others] = hostsOf(cluster, random);
      return cut(cluster, random, (network) => {
        for (const other of others) network.cutOneWay(other, deaf);
      });
    },
  },
];

/** Faults that lose data on a disk, one disk at a time. */
export const disks = [
  {
    name: 'wiped disk',
    weight: 2,
    peers: 1,
    ends: true,
    async inflict({ cluster, peers: [peer] }) {
      await peer.end('SIGKILL');
      peer.disk.wipe();
      await cluster.start(peer);
      await healed(cluster);
    },
  },
  {
    name: 'damaged journal',
    weight: 2,
    peers: 1,
    ends: true,
    inflict: ({ cluster, peers: [peer] }) => spoilt(cluster, peer, damageMiddle),
  },
  {
    name: 'torn journal',
    weight: 2,
    peers: 1,
    ends: true,
    inflict: ({ cluster, random, peers: [peer] }) => spoilt(cluster, peer, (folder) => tearTail(folder, random)),
  },
  {
    name: 'journal without its end',
    weight: 2,
    peers: 1,
    ends: true,
    isAlone: true,
    async inflict({ cluster, random, peers: [peer] }) {
      await healed(cluster);
      await peer.end('SIGKILL');
      await pause(aheadMs);
      cutTail(peer.disk.folder, random.between(1, tailBytesMax));
      await cluster.start(peer);
      await healed(cluster);
    },
  },
];

/** Full disks need a file system for each peer. */
export const fullness = {
  name: 'full disk',
  weight: 3,
  peers: 1,
  async inflict({ random, peers: [peer] }) {
    peer.disk.fill();
    await pause(random.between(...fullMs));
    peer.disk.relieve();
  },
};

/** Changes requested from the system while everything else continues. */
export const changes = [
  {
    name: 'split',
    weight: 2,
    async inflict({ cluster, random }) {
      const report = await cluster.serving[0]?.status();
      if ((report?.cells.length ?? cellsMax) >= cellsMax) return false;
      const url = `http://${random.pick(cluster.serving).http}/split?key=${random.pick([...borders])}`;
      const response = await fetch(url, { method: 'POST' }).catch(() => undefined);
      return response?.ok === true;
    },
  },
  {
    name: 'join or leave',
    weight: 3,
    ends: true,
    inflict: (means) => (means.cluster.peers.length > peersMin ? leave(means) : join(means)),
  },
];

async function join({ cluster }) {
  if (cluster.peers.length < peersMax) await cluster.add();
}

async function leave({ cluster, random, claim }) {
  const [peer] = claim(1);
  if (peer === undefined || random.chance(0.2)) return join({ cluster });
  peer.isLeaving = true;
  const deadline = performance.now() + wholeMsMax;
  while (peer.isRunning) {
    await fetch(`http://${peer.http}/leave`, { method: 'POST' }).catch(() => undefined);
    if (performance.now() > deadline) throw new Error(`${peer.name} could not leave within ${wholeMsMax / 1000} s`);
    await pause(500);
  }
  cluster.forget(peer);
  peer.disk.remove();
}
