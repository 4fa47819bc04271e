import type { Host, Placement } from '../instance.ts';
import { MemoryLedger } from '../memory/ledger.ts';
import { byPriority } from '../memory/priority.ts';
import type { PlacedApp } from '../order.ts';
import { place } from '../placement.ts';

/** Returns the services, as `APP.NAME`, that would lose instances without a peer. It places them as the manager would. */
export function unplaceableWithout(peer: string, apps: readonly PlacedApp[], all: readonly Host[]): readonly string[] {
  const hosts = all.filter((host) => host.peer !== peer);
  const memory = new MemoryLedger(apps, hosts);
  const withEmptied = [...hosts, ...emptied(peer, all)];
  const unplaceable = new Set<string>();

  for (const { app, placed } of byPriority(apps)) {
    const moving = placed.instances.filter((one) => one.peer === peer && !one.isDone);
    if (moving.length === 0 || app.isStopped) continue;

    const staying = { ...placed, instances: placed.instances.filter((one) => !moving.includes(one)) };
    const snapshot = { ...undisturbed, app, placed: staying };
    const { instances } = place({ ...snapshot, hosts, memory });
    const unlimited = place({ ...snapshot, hosts: withEmptied, memory: new MemoryLedger([], withEmptied) });

    for (const { service } of moving) {
      const countIn = (some: readonly Placement[]): number => some.filter((one) => one.service === service).length;
      const needed = Math.min(countIn(placed.instances), countIn(unlimited.instances));
      if (countIn(instances) < needed) unplaceable.add(`${app.name}.${service}`);
    }
  }

  return [...unplaceable];
}

const undisturbed = {
  nowMs: 0,
  wallMs: 0,
  ageMs: () => 0,
  goneMs: () => Number.POSITIVE_INFINITY,
  hasFailed: () => false,
  mayBalance: false,
};

/** Returns the peer with room for everything. An instance that is not even placed there is not needed any more. */
function emptied(peer: string, hosts: readonly Host[]): readonly Host[] {
  const room = { instances: [], isLeaving: false, hasRoom: true, freeBytes: Number.POSITIVE_INFINITY };

  return hosts.filter((host) => host.peer === peer).map((host) => ({ ...host, ...room, machineMemory: undefined }));
}
