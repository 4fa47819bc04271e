import type { Random } from '../../foundation/base/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { failpoints } from '../../store/cell/index.ts';
import type { Fault, FaultKind, PeerFault } from './fault.ts';
import type { FaultTarget } from './nemesis.ts';

/** Draws the details of a fault. Returns 'not now' if the fault is impossible or not allowed at the moment. */
type Adversity = (faultTarget: FaultTarget, random: Random) => Fault | 'not now';

function running(faultTarget: FaultTarget): readonly SimulatedHost[] {
  return faultTarget.hosts.filter((host) => host.isRunning);
}

/** A fault of one running peer. `say` adds the details. */
function onRunning(say: (peer: string, random: Random) => Fault): Adversity {
  return (faultTarget, random) => {
    const hosts = running(faultTarget);
    return hosts.length === 0 ? 'not now' : say(random.pick(hosts).name, random);
  };
}

function onPeer(kind: PeerFault): Adversity {
  return onRunning((peer) => ({ kind, peer }));
}

/**
 * Only one disk is damaged in a run, but it may be damaged repeatedly. Three members cannot tolerate two damaged disks.
 */
function onWeakDisk(kind: PeerFault): Adversity {
  return (faultTarget, random) =>
    faultTarget.diskDamageLimit.weak === undefined
      ? onPeer(kind)(faultTarget, random)
      : { kind, peer: faultTarget.diskDamageLimit.weak.name };
}

/** A fault of the link from one host to another, whether they run or not. */
function onPair(say: (from: string, to: string, random: Random) => Fault): Adversity {
  return (faultTarget, random) => {
    const [from, to] = random.shuffle(faultTarget.hosts);
    return from === undefined || to === undefined ? 'not now' : say(from.name, to.name, random);
  };
}

function namesOf(hosts: readonly SimulatedHost[]): string[] {
  return hosts.map(({ name }) => name);
}

function atFailpoint(_target: FaultTarget, random: Random): Fault {
  return { kind: 'failpoint', failpoint: random.pick(failpoints), backMs: random.between(1, 4_000) };
}

/** All faults by name. Their effects are described in `faultInjector.ts`. */
export const faultGenerators: Readonly<Record<FaultKind, Adversity>> = {
  crash: onPeer('crash'),
  kill: onPeer('kill'),
  stop: onPeer('stop'),
  stall: onPeer('stall'),
  sleep: onPeer('sleep'),
  fullDisk: onPeer('fullDisk'),
  failedSync: onPeer('failedSync'),
  corruptRecord: onWeakDisk('corruptRecord'),
  damageRow: onWeakDisk('damageRow'),
  wipe: onPeer('wipe'),
  leave: onPeer('leave'),
  flicker: onRunning((peer, random) => ({ kind: 'flicker', peer, backMs: random.between(1, 300) })),
  slowDisk: onRunning((peer, random) => ({ kind: 'slowDisk', peer, slowness: random.between(5, 100) })),
  drift: onRunning((peer, random) => ({ kind: 'drift', peer, msPerSecond: (random.fraction() - 0.5) * 4 })),
  jump: onRunning((peer, random) => {
    const byMs = random.between(-8000, 8000);
    // One jump in eight is of minutes, up to an hour, as if an operator had set the clock to a wrong time.
    return { kind: 'jump', peer, byMs: Math.abs(byMs) < 1_000 ? byMs * 3_600 : byMs };
  }),
  partition: (faultTarget, random) => {
    const names = namesOf(random.shuffle(faultTarget.hosts));
    const at = random.between(1, names.length - 1);
    return { kind: 'partition', left: names.slice(0, at), right: names.slice(at) };
  },
  bridge: (faultTarget, random) => {
    const [bridge, ...others] = namesOf(random.shuffle(faultTarget.hosts));
    if (bridge === undefined || others.length < 2) return 'not now';
    const at = random.between(1, others.length - 1);
    return { kind: 'bridge', left: others.slice(0, at), bridge, right: others.slice(at) };
  },
  outvote: () => ({ kind: 'outvote' }),
  oneWay: onPair((from, to) => ({ kind: 'oneWay', from, to })),
  clog: onPair((from, to, random) => ({ kind: 'clog', from, to, delayMs: random.between(20, 1500) })),
  storm: (_victim, random) => ({
    kind: 'storm',
    lossProbability: random.fraction() * 0.2,
    duplicateProbability: random.fraction() * 0.2,
    tailMs: random.fraction() * 50,
  }),
  slowDisks: (_victim, random) => ({ kind: 'slowDisks', slowness: random.between(20, 200) }),
  failpoint: atFailpoint,
  milestone: atFailpoint,
  join: () => ({ kind: 'join' }),
  heal: () => ({ kind: 'heal' }),
  blackout: (faultTarget, random) => {
    const peers = namesOf(running(faultTarget));
    const spoiled = random.chance(0.7) ? (faultTarget.diskDamageLimit.weak?.name ?? random.pick(peers)) : undefined;
    return { kind: 'blackout', peers, spoiled, backMs: undefined };
  },
};
