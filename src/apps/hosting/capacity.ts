import type { Host } from './instance.ts';
import { instancesMax } from './limits.ts';
import { MemoryLedger, machineOf } from './memory/ledger.ts';
import { claimedBytes, needOf } from './memory/need.ts';
import type { PlacedApp } from './order.ts';
import type { StoredService } from './service/index.ts';

/** The room for a service on all machines. */
export interface Capacity {
  /** How many instances fit, with those that run. */
  readonly instances: number;
  readonly instanceBytes: number;
  readonly freeBytes: number;
}

export function capacityFor(owner: PlacedApp, service: StoredService, hosts: readonly Host[]): Capacity {
  const memory = new MemoryLedger([owner], hosts);
  const need = needOf(owner, service);
  const machines = [
    ...new Map(hosts.filter((host) => !host.isLeaving).map((host) => [machineOf(host), host])).values(),
  ];
  const freeBytes = machines.reduce((sum, host) => sum + Math.max(0, memory.roomOn(host) ?? host.freeBytes), 0);
  const instanceBytes = hosts.some(({ machineMemory }) => machineMemory) ? claimedBytes(need) : need.limitBytes;

  const all = hosts.flatMap((host) => host.instances);
  let instances = all.filter((one) => one.app === owner.app.name && one.service === service.name).length;
  for (const host of machines)
    for (; instances < instancesMax && memory.canTake(host, need); instances++)
      memory.book(host, { ...need, expectedBytes: instanceBytes });

  return { instances, instanceBytes, freeBytes };
}
