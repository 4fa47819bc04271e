import type { HostReport } from './instance.ts';
import type { RunnerReport } from './order.ts';

/** Returns the report of a peer for the others. Empty lists are left out. */
export function hostReportOf(peer: Pick<HostReport, 'peer' | 'life' | 'isLeaving'>, runner: RunnerReport): HostReport {
  const { ingress, relay, freeBytes, memory, hasRoom, instances, traffic, folders, cannotMount, containers } = runner;
  const { installed, pinned, volumes, databases, images, regressions, blockedPorts } = runner;
  const lists = Object.entries({ installed, pinned, volumes, databases, images, regressions, blockedPorts });

  return {
    ...peer,
    ingress,
    ...(runner.publicAddresses && { publicAddresses: runner.publicAddresses }),
    ...(runner.trustsProxies !== undefined && { trustsProxies: runner.trustsProxies }),
    relay,
    hasRoom,
    instances,
    ...Object.fromEntries(lists.filter(([, list]) => list?.length)),
    ...(runner.unpacked && { unpacked: runner.unpacked }),
    ...(folders && { folders }),
    ...(cannotMount && { cannotMount }),
    ...(runner.cannotJail && { cannotJail: true }),
    ...(containers && { containers }),
    ...(runner.appUse && { appUse: runner.appUse }),
    ...(runner.servedNames?.length && { servedNames: runner.servedNames }),
    ...(runner.layers && { layers: runner.layers }),
    ...(runner.lacksRoot && { lacksRoot: true }),
    freeBytes,
    traffic,
    memory,
    machineMemory: runner.machineMemory,
  };
}
