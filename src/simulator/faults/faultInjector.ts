import { assert, type Random, unreachable } from '../../foundation/base/index.ts';
import type { SimulatedHost } from '../../foundation/world/simulated/index.ts';
import { outvotedMs } from '../limits.ts';
import type { Fault, PeerFault } from './fault.ts';
import type { FaultTarget } from './nemesis.ts';

/** Undoes a fault. Undefined if the fault ends by itself, 'not now' if it did not happen. */
type Undo = (() => void) | undefined | 'not now';

/**
 * Injects a fault. Returns 'not now' if no system could tolerate the fault at the moment, or if the peer does not exist
 * or does not run. `random` draws what a fault leaves open until its end.
 */
export function injectFault(faultTarget: FaultTarget, fault: Fault, lastsMs: number, random: Random): Undo {
  if (!('peer' in fault)) return inflictOnAll(faultTarget, fault, random);
  const host = faultTarget.universe.hosts.get(fault.peer);
  if (host === undefined || !host.isRunning) return 'not now';
  switch (fault.kind) {
    case 'flicker':
      faultTarget.crash(host);
      faultTarget.universe.after(fault.backMs, startAgain(faultTarget, host));
      return undefined;
    case 'slowDisk':
      host.disk.slowness = fault.slowness;
      return () => {
        host.disk.slowness = 1;
      };
    case 'drift':
      host.clock.setDrift(fault.msPerSecond);
      return () => host.clock.setDrift(0);
    case 'jump':
      // A clock that is set back by the length of a sleep hides that sleep, and no other clock would show it.
      if (host.clock.hasSlept) return 'not now';
      host.clock.jump(fault.byMs);
      return () => host.clock.jump(-fault.byMs);
    default:
      return inflictOnPeer(faultTarget, fault.kind, host, lastsMs);
  }
}

function inflictOnPeer(faultTarget: FaultTarget, kind: PeerFault, host: SimulatedHost, lastsMs: number): Undo {
  const { disk } = host;
  switch (kind) {
    // Power loss: data that was not synced is gone, and the last write may be torn.
    case 'crash':
      faultTarget.crash(host);
      return startAgain(faultTarget, host);
    // kill -9: the process is gone, the disk is intact.
    case 'kill':
      faultTarget.kill(host);
      return startAgain(faultTarget, host);
    // The process stalls (SIGSTOP, a long garbage collection) and then handles everything that arrived.
    case 'stall':
      host.stall(lastsMs);
      return undefined;
    // The machine sleeps: its monotonic clock stops too.
    case 'sleep':
      if (host.clock.wasSet) return 'not now';
      host.stall(lastsMs, { isAsleep: true });
      return undefined;
    case 'stop':
      return faultTarget.stop(host) ? startAgain(faultTarget, host) : 'not now';
    case 'leave':
      return faultTarget.isWhole() && faultTarget.leave(host) ? undefined : 'not now';
    case 'fullDisk':
      disk.isFull = true;
      return () => {
        disk.isFull = false;
      };
    // A sync fails, and the peer stops by itself. It is started again when the disk works.
    case 'failedSync':
      disk.doSyncsFail = true;
      return () => {
        disk.doSyncsFail = false;
        startAgain(faultTarget, host)();
      };
    default:
      return corruptDisk(faultTarget, kind, host);
  }
}

/** Data on a disk may be destroyed only while the other members hold all of it. */
function corruptDisk(
  faultTarget: FaultTarget,
  kind: 'corruptRecord' | 'damageRow' | 'wipe',
  host: SimulatedHost,
): Undo {
  const mayHappen =
    kind === 'wipe' ? faultTarget.diskDamageLimit.mayWipe() : faultTarget.diskDamageLimit.mayDamage(host);
  if (!mayHappen) return 'not now';

  faultTarget.crash(host);
  if (!isSpoiled(kind, host)) {
    faultTarget.start(host);
    return 'not now';
  }

  if (kind !== 'wipe') faultTarget.diskDamageLimit.note(host);
  return startAgain(faultTarget, host);
}

function isSpoiled(kind: 'corruptRecord' | 'damageRow' | 'wipe', { disk }: SimulatedHost): boolean {
  // A journal record that was synced long ago becomes corrupt while the machine is down.
  if (kind === 'corruptRecord') return disk.corruptRecord();
  // A row of the storage engine becomes corrupt while the machine is down, in either slot.
  if (kind === 'damageRow') return disk.damageRow({ from: 'd', to: 'e' }) || disk.damageRow({ from: '~d', to: '~e' });
  // The disk is replaced by an empty one: the next start is a new peer.
  disk.wipe();
  return true;
}

function inflictOnAll(faultTarget: FaultTarget, fault: Exclude<Fault, { peer: string }>, random: Random): Undo {
  switch (fault.kind) {
    case 'storm': {
      const { network } = faultTarget.universe;
      const { kind: _, ...conditions } = fault;
      network.setConditions(conditions);
      return () => network.restoreConditions();
    }
    // All disks are slow at once, so that a power loss finds much data that is not synced.
    case 'slowDisks':
      for (const { disk } of faultTarget.hosts) disk.slowness = fault.slowness;
      return () => {
        for (const { disk } of faultTarget.hosts) disk.slowness = 1;
      };
    case 'outvote':
      return outvote(faultTarget);
    case 'join':
      return faultTarget.join() === undefined ? 'not now' : undefined;
    case 'failpoint': {
      const { universe } = faultTarget;
      return universe.atFailpoint(fault.failpoint, (host) => {
        faultTarget.crash(host);
        universe.after(fault.backMs, startAgain(faultTarget, host));
      });
    }
    case 'milestone':
      return inflictOnAll(faultTarget, { ...fault, kind: 'failpoint', failpoint: fault.milestone }, random);
    case 'heal':
      faultTarget.universe.network.heal();
      return undefined;
    case 'blackout':
      return blackout(faultTarget, fault, random);
    case 'oneWay':
    case 'clog':
      return inflictOnPath(faultTarget, fault);
    case 'partition':
    case 'bridge':
      return split(faultTarget, fault);
    default:
      return unreachable(fault);
  }
}

function split(faultTarget: FaultTarget, fault: Extract<Fault, { kind: 'partition' | 'bridge' }>): Undo {
  const { network } = faultTarget.universe;
  const left = hostsOf(faultTarget, fault.left);
  const right = hostsOf(faultTarget, fault.right);
  if (fault.kind === 'partition') {
    network.partition([left, right]);
  } else {
    const [bridge] = hostsOf(faultTarget, [fault.bridge]);
    if (bridge === undefined) return 'not now';
    network.partitionWithBridge(left, bridge, right);
  }

  return () => network.heal();
}

function inflictOnPath(faultTarget: FaultTarget, fault: Extract<Fault, { kind: 'oneWay' | 'clog' }>): Undo {
  const { network } = faultTarget.universe;
  const [from, to] = hostsOf(faultTarget, [fault.from, fault.to]);
  if (from === undefined || to === undefined) return 'not now';
  if (fault.kind === 'oneWay') network.cutOneWay(from, to);
  else network.clog(from, to, fault.delayMs);
  return () => network.healBetween(from, to);
}

/**
 * Leaves the leader with the peers that have no vote, and cuts it off from the voters. It considers the voters dead,
 * but must not continue with the others.
 */
function outvote(faultTarget: FaultTarget): Undo {
  const sides = faultTarget.leaderApart();
  if (sides === undefined || sides[0].length < 3) return 'not now';
  faultTarget.universe.network.partition(sides);
  faultTarget.universe.after(outvotedMs, () => faultTarget.universe.network.heal());
  return undefined;
}

/** All peers lose power at once. */
function blackout(faultTarget: FaultTarget, fault: Extract<Fault, { kind: 'blackout' }>, random: Random): Undo {
  const [spoiled] = hostsOf(faultTarget, fault.spoiled === undefined ? [] : [fault.spoiled]);
  const maySpoil = spoiled !== undefined && faultTarget.diskDamageLimit.mayDamage(spoiled);
  const hosts = hostsOf(faultTarget, fault.peers);
  for (const host of hosts) if (host.isRunning) faultTarget.crash(host);

  // The last records of one peer are not only torn but corrupt. The other members hold them.
  if (maySpoil) {
    spoiled.disk.corruptRecord(3);
    faultTarget.diskDamageLimit.note(spoiled);
  }

  // The peers come back one after the other: a majority continues before the last one is there.
  return () => {
    fault.backMs ??= hosts.map(() => random.between(0, 4_000));
    assert(fault.backMs.length >= hosts.length, 'a blackout needs one backMs for each peer');
    for (const [i, host] of hosts.entries())
      faultTarget.universe.after(fault.backMs[i]!, startAgain(faultTarget, host));
  };
}

function startAgain(faultTarget: FaultTarget, host: SimulatedHost): () => void {
  return () => {
    if (!host.isRunning) faultTarget.start(host);
  };
}

/** The hosts of these names. Unknown names are left out. */
function hostsOf(faultTarget: FaultTarget, names: readonly string[]): SimulatedHost[] {
  return names.map((name) => faultTarget.universe.hosts.get(name)).filter((host) => host !== undefined);
}
