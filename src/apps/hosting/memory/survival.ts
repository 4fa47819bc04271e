import { canRunOn } from '../containers/requirements.ts';
import { dataNameOf } from '../data/dataOrder.ts';
import type { Host } from '../instance.ts';
import type { PlacedApp } from '../order.ts';
import { MemoryLedger, machineOf } from './ledger.ts';
import { doubleLossMachinesMin } from './limits.ts';
import { claimedBytes, needOf, serviceOfPlacement } from './need.ts';
import { byPriority } from './priority.ts';

/** The smallest loss after which an instance of a service would find no place. */
export interface Shortage {
  /** One peer of each lost machine. */
  readonly peers: readonly string[];
  readonly lacks: 'memory' | 'disk';
  /** The memory of that instance. */
  readonly bytes: number;
}

/** Tries the loss of each machine. Returns the services that would not fit on the others, by `APP.SERVICE`. */
export function shortagesIn(apps: readonly PlacedApp[], hosts: readonly Host[]): ReadonlyMap<string, Shortage> {
  const shortages = new Map<string, Shortage>();

  for (const lost of lossesToTry(apps, hosts))
    for (const [name, shortage] of shortagesAfter(lost, apps, hosts))
      if (!shortages.has(name)) shortages.set(name, shortage);

  return shortages;
}

/** Each loss is a list with one peer of each machine. A machine whose work fits on any other one needs no trial. */
function lossesToTry(apps: readonly PlacedApp[], hosts: readonly Host[]): readonly (readonly Host[])[] {
  const machines = [...new Map(hosts.toReversed().map((host) => [machineOf(host), host])).values()].reverse();
  if (machines.length < 2) return [];

  const memory = new MemoryLedger(apps, hosts);
  const loads = loadsByMachine(apps, hosts);
  const loadOf = (host: Host): number => loads.get(machineOf(host)) ?? 0;
  const roomOf = (host: Host): number => (host.hasRoom && !host.isLeaving ? (memory.roomOn(host) ?? 0) : 0);

  const roomiest = machines.toSorted((a, b) => roomOf(b) - roomOf(a)).slice(0, 3);
  const isRisky = (lost: readonly Host[]): boolean =>
    lost.reduce((sum, host) => sum + loadOf(host), 0) > roomOf(roomiest.find((host) => !lost.includes(host))!);

  const largest = machines.toSorted((a, b) => loadOf(b) + roomOf(b) - loadOf(a) - roomOf(a)).slice(0, 2);
  return [...machines.map((host) => [host]), ...(machines.length >= doubleLossMachinesMin ? [largest] : [])].filter(
    isRisky,
  );
}

function loadsByMachine(apps: readonly PlacedApp[], hosts: readonly Host[]): ReadonlyMap<string, number> {
  const machines = new Map(hosts.map((host) => [host.peer, machineOf(host)]));
  const loads = new Map<string, number>();

  for (const owner of apps)
    for (const { peer, need } of instancesOf(owner)) {
      const machine = machines.get(peer) ?? peer;
      loads.set(machine, (loads.get(machine) ?? 0) + claimedBytes(need));
    }

  return loads;
}

function instancesOf(owner: PlacedApp) {
  return owner.placed.instances.flatMap((placement) => {
    const service = serviceOfPlacement(owner, placement);
    const isLasting = service !== undefined && !placement.isDone;
    return isLasting ? { peer: placement.peer, service, need: needOf(owner, service) } : [];
  });
}

/** Each instance goes to the peer with the most room, in the order of the priorities. */
function* shortagesAfter(
  lost: readonly Host[],
  apps: readonly PlacedApp[],
  all: readonly Host[],
): Iterable<readonly [string, Shortage]> {
  const hosts = all.filter((host) => !lost.map(machineOf).includes(machineOf(host)));
  const lostPeers = all.filter((host) => !hosts.includes(host)).map(({ peer }) => peer);
  const memory = new MemoryLedger(apps, hosts);

  for (const owner of byPriority(apps))
    for (const { service, need } of instancesOf(owner).filter(({ peer }) => lostPeers.includes(peer))) {
      const able = hosts.filter((host) => !host.isLeaving && canRunOn(service, host));
      const fitting = able.filter((host) => memory.canTake(host, need));
      const [best] = fitting.sort((a, b) => (memory.roomOn(b) ?? 0) - (memory.roomOn(a) ?? 0));
      if (best !== undefined) memory.book(best, need);
      if (best !== undefined || able.length === 0) continue;

      const lacks = able.some(({ hasRoom }) => hasRoom) ? 'memory' : 'disk';
      const shortage = { peers: lost.map(({ peer }) => peer), lacks, bytes: claimedBytes(need) } as const;
      yield [dataNameOf(owner.app.name, service.name), shortage];
    }
}
