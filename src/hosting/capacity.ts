import { type App, memoryOf } from './app.ts';
import type { Host, HostReport } from './instance.ts';
import type { StoredService } from './service/index.ts';

/** Whether a peer can take an instance that needs this much memory. */
export function hasRoomFor({ isLeaving, hasRoom, freeBytes }: HostReport, memoryBytes: number): boolean {
  return !isLeaving && hasRoom && freeBytes >= memoryBytes;
}

/** The free memory of each machine. Peers on the same one report the same memory. */
export function freeBytesOn(hosts: readonly Host[]): readonly number[] {
  const free = new Map<string, number>();
  for (const { machine, peer, freeBytes } of hosts)
    free.set(machine || peer, Math.max(free.get(machine || peer) ?? 0, freeBytes));
  return [...free.values()];
}

/** How many instances of a service fit on all machines, with those that run. */
export function roomFor(app: App, service: StoredService, hosts: readonly Host[]): number {
  const bytes = Math.max(1, memoryOf(app, service));
  const run = hosts.flatMap(({ instances }) =>
    instances.filter((one) => one.app === app.name && one.service === service.name),
  );
  const free = freeBytesOn(hosts.filter((host) => hasRoomFor(host, bytes)));
  return free.reduce((sum, one) => sum + Math.floor(one / bytes), run.length);
}
